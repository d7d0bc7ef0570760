import { NamedCluster } from '../settings/named-clusters';

/** Identifies one cluster and its front end. */
export interface SiteNames {
  /** Prefix of the names of the front end and of the secrets. */
  readonly name: string;
  /** Name of the brokers, whose hosts have a number after it. */
  readonly brokersName: string;
  /** Prefix of the names of its outputs, e.g. `near_`. @default none */
  readonly idPrefix?: string;
  /** Name of the front end in private DNS. @default the product's */
  readonly alias?: string;
  /** A user whose password is the secret `USER-password`, which belongs to the stack. @default none */
  readonly plainUser?: string;
}

/** Returns the names of a cluster in `network`. States and KMS store them, so they must never change. */
export function nameCluster(
  network: Pick<SiteNames, 'name' | 'idPrefix'>,
  { name, own }: NamedCluster,
): SiteNames {
  const brokersName = `${network.name}-${name}`;
  if (own.plainNames !== true) return { name: brokersName, brokersName, idPrefix: `${name}_`, alias: name };
  return { ...network, brokersName, ...(own.product !== 'rabbitmq' && { plainUser: 'app' }) };
}
