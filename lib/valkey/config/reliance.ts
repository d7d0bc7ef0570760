import { Directive, numberIn, valueIn } from './directives';

const MIB = 2 ** 20;
/** Open files that a server keeps for itself: `CONFIG_MIN_RESERVED_FDS` of Valkey. */
const RESERVED_FILES = 32;
const ON_POWER_LOSS = 'a loss of power can lose acknowledged writes';
const ON_STOP = 'a primary that is stopped by hand can lose writes that no replica has yet';

/** Directives, the values that weaken a documented guarantee, and the consequence. */
const WEAKENING_DIRECTIVES: readonly (readonly [string, RegExp, string])[] = [
  ['appendfsync', /^(?:everysec|no)$/, ON_POWER_LOSS],
  ['no-appendfsync-on-rewrite', /^yes$/, ON_POWER_LOSS],
  ['aof-timestamp-enabled', /^no$/, 'a copied or repaired file can pass for the newest after a restart'],
  ['auto-aof-rewrite-percentage', /^0$/, 'the append-only file grows until the disk is full'],
  ['min-replicas-to-write', /^0$/, 'a primary that is cut off takes writes, which are all lost'],
  ['min-replicas-max-lag', /^(?![12]$)/, 'a primary whose replicas hang can lose more than 4 s of writes'],
  ['repl-diskless-sync-delay', /^(?!0$)/, 'a restarted primary rejects writes for that many more seconds'],
  ['replica-ignore-maxmemory', /^no$/, 'replicas can evict keys that the primary has'],
  ['replica-ignore-disk-write-errors', /^yes$/, 'a replica counts for WAIT although its disk fails'],
  ['shutdown-timeout', /^0$/, ON_STOP],
  ['shutdown-on-sigterm', /\bnow\b/, ON_STOP],
  ['acl-pubsub-default', /^allchannels$/, 'users without channels can control the sentinels'],
];

/** Warns about the `directives` that undo what a default or another option is for. */
export function relianceWarnings(
  directives: readonly Directive[],
  { memoryMiB, openFiles = Infinity }: { readonly memoryMiB: number; readonly openFiles: number | undefined },
): readonly string[] {
  const warnings = WEAKENING_DIRECTIVES.flatMap(([name, values, effect]) => {
    const value = valueIn(directives, name);
    return value !== undefined && values.test(value)
      ? [`${name} is ${value}, so ${effect}: leave it out to prevent that`]
      : [];
  });
  const limit = numberIn(directives, 'maxmemory') ?? 1;
  if (limit === 0 || limit > memoryMiB * MIB) {
    warnings.push(
      `maxmemory is ${valueIn(directives, 'maxmemory')}, so data can outgrow the ${memoryMiB} MiB that a server is given: set memoryMiB to twice the data`,
    );
  }
  const clients = numberIn(directives, 'maxclients') ?? 0;
  if (clients + RESERVED_FILES > openFiles) {
    warnings.push(
      `maxclients is ${clients}, which servers lower to fit ${openFiles} open files: set openFiles to ${clients + RESERVED_FILES} or more`,
    );
  }
  return warnings;
}
