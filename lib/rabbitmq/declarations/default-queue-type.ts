import { PolicyDefinition, QueueDefinition, VhostDefinition } from '../config/definitions';
import { settingsOf } from '../config/extra-conf';
import { DefinitionsBuilderOptions } from './builder-options';

/** The parts of the declarations that decide the default queue type. */
interface TypeSource {
  readonly options: DefinitionsBuilderOptions;
  readonly imported: ReadonlySet<object>;
  policyList(): readonly PolicyDefinition[];
  queueList(): readonly QueueDefinition[];
}

/**
 * Fills in the type of the queues that clients declare without one. The setting `default_queue_type` goes
 * into the vhosts too, because that is where a deploy checks a change of the default.
 */
export function withDefaultQueueType(
  vhosts: readonly VhostDefinition[],
  source: TypeSource,
): readonly VhostDefinition[] {
  const { defaultQueueType, extraLines = [] } = source.options;
  const chosen = defaultQueueType ?? settingsOf(extraLines).get('default_queue_type');
  const classic = new Set(listClassicItems(source).map(({ vhost }) => vhost));
  return vhosts.map((vhost) => {
    const { metadata } = vhost;
    const type = metadata.default_queue_type ?? chosen ?? (classic.has(vhost.name) ? 'classic' : 'quorum');
    return { ...vhost, metadata: { ...metadata, default_queue_type: type } };
  });
}

/**
 * Lists what needs classic queues as the default. A broker ignores a policy that mirrors for quorum queues,
 * and the clients of an imported classic queue could no longer declare it.
 */
function listClassicItems(source: TypeSource): readonly { readonly vhost: string }[] {
  const isLastingClassic = (queue: QueueDefinition): boolean =>
    queue.arguments['x-queue-type'] === 'classic' && queue.durable && !queue.auto_delete;
  return [
    ...source.policyList().filter(({ definition }) => definition['ha-mode'] !== undefined),
    ...source.queueList().filter((queue) => source.imported.has(queue) && isLastingClassic(queue)),
  ];
}
