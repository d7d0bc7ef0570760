import { ReplicationSettings } from '../settings';
import { numberIn, valueIn } from './directives';

/** Valkey's own default. */
const DATABASES = 16;
/** Directives that decide whether a dump loads, and how much memory its data takes. */
const FOR_DATA =
  /^(?:databases|maxmemory(?:-policy)?|\w+-max-(?:listpack|ziplist|intset)-\w+|list-compress-depth)$/;
/** The share of `maxmemory` that the buffers of all clients may take together. */
const CLIENTS_PERCENT = 20;
/** With the default memory, this equals Valkey's own soft limit for subscribers: 8 MiB for 60 s. */
const SOFT_LIMIT = { share: 1 / 64, seconds: 60 };
/** Valkey's own limits for the output buffer of a replica. */
const REPLICA_LIMIT = { hardMiB: 256, softMiB: 64, seconds: 60 };

/** Returns the default `maxmemory` in MiB. The rest is for buffers, and for the copy of a rewrite. */
export function dataMiBOf({ memoryMiB }: ReplicationSettings): number {
  return Math.floor(memoryMiB / 2);
}

/**
 * Renders the default limits of client buffers. These count against `maxmemory`, so a client that stops
 * reading would otherwise block all writes, or evict all keys. The user's `maxmemory-clients` replaces both.
 *
 * Valkey checks `maxmemory-clients` only between commands, so the hard limit ends a single huge reply. The
 * soft limit ends a stalled client that stays below both, but takes the last free memory.
 */
export function renderClientLimits(settings: ReplicationSettings): readonly string[] {
  const { directives } = settings;
  if (valueIn(directives, 'maxmemory-clients') !== undefined) return [];
  const total = `maxmemory-clients ${CLIENTS_PERCENT}%`;
  if (hasBufferLimit(settings, /\bnormal\b/i)) return [total];
  const bytes = resolveMaxmemory(settings);
  const [hard, soft] = [CLIENTS_PERCENT / 100, SOFT_LIMIT.share].map((share) => Math.floor(bytes * share));
  return [total, `client-output-buffer-limit normal ${hard} ${soft} ${SOFT_LIMIT.seconds}`];
}

/**
 * Renders the default limit of the buffer that holds the writes during a full sync, and that all replicas
 * share. It gets half of the memory beyond `maxmemory`, since the fork needs the rest. It is at most
 * `maxmemory`, and at least Valkey's own limits.
 */
export function renderReplicaLimit(settings: ReplicationSettings): readonly string[] {
  if (hasBufferLimit(settings, /\b(?:replica|slave)\b/i)) return [];
  const dataMiB = resolveMaxmemory(settings) / 2 ** 20 || dataMiBOf(settings);
  const bufferMiB = Math.floor(Math.min(dataMiB, (settings.memoryMiB - dataMiB) / 2));
  const { hardMiB, softMiB, seconds } = REPLICA_LIMIT;
  const [hard, soft] = [hardMiB, softMiB].map((least) => Math.max(least, bufferMiB));
  return [`client-output-buffer-limit replica ${hard}mb ${soft}mb ${seconds}`];
}

function hasBufferLimit({ directives }: ReplicationSettings, clientClass: RegExp): boolean {
  return directives.some(
    ({ name, value }) => name === 'client-output-buffer-limit' && clientClass.test(value),
  );
}

function resolveMaxmemory(settings: ReplicationSettings): number {
  return numberIn(settings.directives, 'maxmemory') ?? dataMiBOf(settings) * 2 ** 20;
}

/**
 * Renders the limits that a deploy checks against a running server's data: `maxmemory` in bytes, the number
 * of databases, and whether the code allows evicting keys above that `maxmemory`.
 */
export function renderLimits(settings: ReplicationSettings): string {
  const { directives } = settings;
  const given = numberIn(directives, 'maxmemory');
  const evicts = (valueIn(directives, 'maxmemory-policy') ?? 'noeviction') !== 'noeviction';
  const bytes = resolveMaxmemory(settings);
  const databases = numberIn(directives, 'databases') ?? DATABASES;
  return `${bytes} ${databases} ${evicts && given !== undefined ? 'yes' : 'no'}\n`;
}

/** Lists the user's lines that another replication needs to hold this one's data. */
export function linesForData({ directives }: ReplicationSettings): readonly string[] {
  return directives.filter(({ name }) => FOR_DATA.test(name)).map(({ name, value }) => `${name} ${value}`);
}
