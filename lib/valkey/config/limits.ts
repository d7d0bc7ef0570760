import { ReplicationSettings } from '../settings';
import { numberIn, valueIn } from './directives';

/** Valkey's own default. */
const DATABASES = 16;
/** Directives that decide whether a dump loads, and how much memory its data takes. */
const FOR_DATA =
  /^(?:databases|maxmemory(?:-policy)?|\w+-max-(?:listpack|ziplist|intset)-\w+|list-compress-depth)$/;

/** Returns the default `maxmemory` in MiB. The rest is for buffers, and for the copy of a rewrite. */
export function dataMiBOf({ memoryMiB }: ReplicationSettings): number {
  return Math.floor(memoryMiB / 2);
}

/**
 * Renders the limits that a deploy checks against a running server's data: `maxmemory` in bytes, the number
 * of databases, and whether the code allows evicting keys above that `maxmemory`.
 */
export function renderLimits(settings: ReplicationSettings): string {
  const { directives } = settings;
  const given = numberIn(directives, 'maxmemory');
  const evicts = (valueIn(directives, 'maxmemory-policy') ?? 'noeviction') !== 'noeviction';
  const bytes = given ?? dataMiBOf(settings) * 2 ** 20;
  const databases = numberIn(directives, 'databases') ?? DATABASES;
  return `${bytes} ${databases} ${evicts && given !== undefined ? 'yes' : 'no'}\n`;
}

/** Lists the user's lines that another replication needs to hold this one's data. */
export function linesForData({ directives }: ReplicationSettings): readonly string[] {
  return directives.filter(({ name }) => FOR_DATA.test(name)).map(({ name, value }) => `${name} ${value}`);
}
