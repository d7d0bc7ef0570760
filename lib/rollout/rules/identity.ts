/**
 * Decides which cluster the data on a group's hosts belongs to, and whether the group may start.
 * A cluster gets an id when it is first bootstrapped. The id is stored with the data, and each host keeps a
 * record of it outside the data. So empty disks of a known cluster are not taken for a new cluster.
 */
import { ClusterIdentity, DataState } from './control';

/** One service that stores data of its cluster. */
export interface DataFacts extends DataState {
  readonly host: string;
  /** See `IDataControl.replicaSet`. */
  readonly replicaSet: string | undefined;
}

/** What is known of a group apart from its disks. */
export interface IdentityContext {
  /** Whether the Terraform state has no record that this cluster was healthy. */
  readonly isNewInState: boolean;
  /** Whether the user has asked to start without the data that is gone. */
  readonly startsEmpty: boolean;
  /** Names the hosts that are unreachable. */
  readonly unreachable: readonly string[];
}

export type IdentityDecision =
  /** The data is that of `identity`. `restarted` names the replica sets that begin again without data. */
  | { readonly kind: 'known'; readonly identity: ClusterIdentity; readonly restarted: readonly string[] }
  /** The cluster needs an id. */
  | { readonly kind: 'unnamed'; readonly origin: ClusterIdentity['origin'] }
  /** No disk that can be read has data, and `hosts` cannot be read. */
  | { readonly kind: 'undecided'; readonly hosts: readonly string[] }
  /** No replica of `replicaSets` is left. `isWhole` says that this is all data of the cluster. */
  | { readonly kind: 'lost'; readonly replicaSets: readonly string[]; readonly isWhole: boolean }
  /** The hosts have the data of different clusters. */
  | { readonly kind: 'mixed'; readonly hostsById: ReadonlyMap<string, readonly string[]> };

/** Decides by the services that hold messages. A controller or a sentinel cannot bring those back. */
export function decideIdentity(all: readonly DataFacts[], context: IdentityContext): IdentityDecision {
  const replicas = all.filter(({ replicaSet }) => replicaSet !== undefined);
  if (replicas.length === 0) return decideForMetadata(all, context);
  const hostsById = hostsByIdOf(replicas);
  if (hostsById.size > 1) return { kind: 'mixed', hostsById };
  const unread = distinct([...context.unreachable, ...replicas.filter(isUnread).map(({ host }) => host)]);
  const recorded = all.flatMap(({ record }) => record ?? []);
  if (!replicas.some(hasData)) {
    if (unread.length > 0) return { kind: 'undecided', hosts: unread };
    const isKnown = !context.isNewInState || recorded.length > 0;
    if (isKnown && !context.startsEmpty)
      return { kind: 'lost', replicaSets: replicaSetsOf(replicas), isWhole: true };
    return { kind: 'unnamed', origin: 'bootstrapped' };
  }
  const stored = replicas.flatMap((each) => each.stored ?? []);
  const [identity = recorded[0]] = stored;
  if (identity === undefined) return { kind: 'unnamed', origin: 'upgraded' };
  // A replica set that no host has heard of is being added.
  const lost = replicaSetsOf(replicas).filter((name) => {
    const members = replicas.filter(({ replicaSet }) => replicaSet === name);
    const hasRun = [...stored, ...recorded].some(({ replicaSets }) => replicaSets.includes(name));
    return (
      hasRun && context.unreachable.length === 0 && !members.some((one) => hasData(one) || isUnread(one))
    );
  });
  if (lost.length > 0 && !context.startsEmpty) return { kind: 'lost', replicaSets: lost, isWhole: false };
  return { kind: 'known', identity, restarted: lost };
}

/**
 * Decides for a group without messages, such as Kafka's controllers on hosts of their own. It is never lost,
 * since the brokers have a copy of the metadata. Its records keep it from bootstrapping.
 */
function decideForMetadata(all: readonly DataFacts[], { startsEmpty }: IdentityContext): IdentityDecision {
  const recorded = startsEmpty ? [] : all.flatMap(({ record }) => record ?? []);
  const [identity] = [...all.flatMap(({ stored }) => stored ?? []), ...recorded];
  if (identity !== undefined) return { kind: 'known', identity, restarted: [] };
  return { kind: 'unnamed', origin: all.some(hasData) ? 'upgraded' : 'bootstrapped' };
}

/** Names the replica sets of `services`, each once. */
export function replicaSetsOf(services: readonly Pick<DataFacts, 'replicaSet'>[]): readonly string[] {
  return distinct(services.flatMap(({ replicaSet }) => replicaSet ?? []));
}

function hasData({ stored, hasOlderFiles }: DataFacts): boolean {
  return stored !== undefined || hasOlderFiles;
}

function isUnread({ folder }: DataFacts): boolean {
  return folder === 'unmounted' || folder === 'unknown';
}

function hostsByIdOf(replicas: readonly DataFacts[]): ReadonlyMap<string, readonly string[]> {
  const ids = distinct(replicas.flatMap(({ stored }) => stored?.id ?? []));
  const hostsWith = (id: string): readonly string[] =>
    distinct(replicas.filter(({ stored }) => stored?.id === id).map(({ host }) => host));
  return new Map(ids.map((id) => [id, hostsWith(id)]));
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)];
}
