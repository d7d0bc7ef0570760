/** The names of what the links between sites declare. */
import { DEFAULT_VHOST } from '../../../../rabbitmq/declarations/vhost';
import { RabbitMqClusterSettings } from '../schema';

/** The user that the links log in as. */
export const LINK_USER = 'link';
/** Topic exchange of a federation, whose messages reach all sites, and the queue that gets them. */
export const FEDERATED_EXCHANGE = 'events';

/** Lists the exchanges and queues that `siteLinks` declares in the default vhost of each site. */
export function listLinkedNames({
  siteLinks,
}: RabbitMqClusterSettings): Readonly<Record<'exchanges' | 'queues', readonly string[]>> {
  const exchanges = siteLinks?.type === 'federation' ? [FEDERATED_EXCHANGE] : [];
  return { exchanges, queues: [...exchanges, ...(siteLinks?.queues ?? [])] };
}

/** Lists the declarations of an entry that repeat those of its `siteLinks`. */
export function listLinkedNameProblems(own: RabbitMqClusterSettings): readonly string[] {
  const linked = listLinkedNames(own);
  return (['exchanges', 'queues'] as const).flatMap((kind) =>
    Object.entries<{ readonly name?: string | undefined; readonly vhost?: string | undefined }>(
      own[kind] ?? {},
    )
      .filter(
        ([key, { name = key, vhost = DEFAULT_VHOST }]) =>
          vhost === DEFAULT_VHOST && linked[kind].includes(name),
      )
      .map(([key]) => `${kind}.${key}: is already declared by siteLinks: remove it`),
  );
}
