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
  if (
    directives.some(({ name, value }) => name === 'client-output-buffer-limit' && /\bnormal\b/i.test(value))
  )
    return [total];
  const bytes = resolveMaxmemory(settings);
  const [hard, soft] = [CLIENTS_PERCENT / 100, SOFT_LIMIT.share].map((share) => Math.floor(bytes * share));
  return [total, `client-output-buffer-limit normal ${hard} ${soft} ${SOFT_LIMIT.seconds}`];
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
