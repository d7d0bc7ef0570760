/** Reads the records of managed objects of all stacks. rabbitmq_owners.erl lists them. */
import { parseSharedRecord, SHARED_RECORD } from '../../migrations/shared-rabbitmq-record';
import { Entry, findName, keyOf, Kind, toEntry } from './entries';
import { decodeTerm } from './erlang-binary';
import { OtherStacks } from './request';

/** Begins the name of the record of a stack that uses the management API. Its id follows. */
export const STACK_RECORD_PREFIX = 'cdktf_brokers_managed_';
const CLUSTER_RECORD = 'cdktf_brokers_declared';

/** The values of a broker's global parameters, by name. */
export type GlobalParameters = ReadonlyMap<string, unknown>;

/** What one stack has declared. */
export interface StackRecord {
  /** Id of a stack that uses the management API. */
  readonly owner?: string;
  /** @default the record does not have the name of its stack */
  readonly stack?: string;
  /** Names the stack in messages. */
  readonly who: string;
  readonly entries: readonly Entry[];
}

/** Skips a record that cannot be read, as a broker does. */
export function parseRecords(parameters: GlobalParameters): readonly StackRecord[] {
  return [...parameters.keys()].flatMap((name) => tryParseRecord(name, parameters) ?? []);
}

/** Names a record that cannot be read. Its stack may declare any object. */
export function findUnreadable(parameters: GlobalParameters): string | undefined {
  return [...parameters.keys()].find((name) => tryParseRecord(name, parameters) === undefined);
}

function tryParseRecord(name: string, parameters: GlobalParameters): readonly StackRecord[] | undefined {
  try {
    return parseRecord(name, parameters);
  } catch {
    return undefined;
  }
}

/** Returns the records that the app's other stacks will have once they are deployed. */
export function parseOtherStacks(json = '{}'): readonly StackRecord[] {
  return Object.entries(JSON.parse(json) as OtherStacks).map(([stack, entries]) => ({
    stack,
    who: `stack ${stack}`,
    entries,
  }));
}

/**
 * Maps the key of each object that `records` declare to a stack that declares it. Includes the vhosts of
 * these objects, since deleting a vhost would delete them.
 */
export function mapOwners(records: readonly StackRecord[]): ReadonlyMap<string, string> {
  return new Map(
    records.flatMap(({ who, entries }) =>
      entries
        .filter(({ isRemoved }) => isRemoved !== true)
        .flatMap((entry) => [entry, { path: ['vhosts', findName(entry, 'vhost') ?? ''] }])
        .map((entry) => [keyOf(entry), who] as const),
    ),
  );
}

function parseRecord(name: string, parameters: GlobalParameters): readonly StackRecord[] {
  const value = parameters.get(name) as string;
  if (name === SHARED_RECORD) {
    return Object.entries(parseSharedRecord(value) as Record<string, Entry[]>)
      .filter(([owner]) => !parameters.has(STACK_RECORD_PREFIX + owner))
      .map(([owner, entries]) => ({ owner, who: `another stack (record ${name})`, entries }));
  }
  if (name.startsWith(STACK_RECORD_PREFIX)) {
    const { stack, entries = [] } = JSON.parse(value) as { stack: string; entries?: Entry[] };
    return [
      {
        owner: name.slice(STACK_RECORD_PREFIX.length),
        stack,
        who: `stack ${stack} (record ${name})`,
        entries,
      },
    ];
  }
  if (!name.startsWith(CLUSTER_RECORD)) return [];
  type StoredRecord = [cluster: string, ledger: Map<[Kind, Map<string, unknown>], unknown[]>, stack?: string];
  const [cluster, ledger, stack] = decodeTerm(Buffer.from(value, 'base64')) as StoredRecord;
  // An import of another cluster's export brings its record along.
  if (cluster !== (parameters.get('internal_cluster_id') ?? cluster)) return [];
  const entries = [...ledger]
    .filter(([, [, digest]]) => digest !== 'pending')
    .map(([[kind, names]]) => toEntry(kind, Object.fromEntries(names)));
  if (stack === undefined) return [{ who: "the cluster's stack", entries }];
  return [{ stack, who: `stack ${stack} (record ${name})`, entries }];
}
