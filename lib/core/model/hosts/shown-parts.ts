/** Divides files into the named parts that a diff shows, so that one change takes one line. */
import { isUnresolved } from '../options/unresolved';
import { shortDigest } from '../text/digest';
import { FileSpec } from './service';

const SETTING = /^([^\s=#]+)\s*=?\s*(.*)$/gm;

/** Puts a JSON value on one line without quotes, such as `pattern ^a, definition (max-length 9)`. */
export function describeJson(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return value.map(describeMember).join(', ');
  const members = Object.entries(value).flatMap(([name, member]) => {
    const text = member === undefined ? '' : describeMember(member);
    if (text === '' || text === '()') return [];
    return member === true ? name : `${name} ${text}`;
  });
  return members.join(', ');
}

function describeMember(value: unknown): string {
  return typeof value === 'object' && value !== null ? `(${describeJson(value)})` : String(value);
}

/** Describes a declared object by its options. */
export function describeOptions(options: object): string {
  return describeJson(options) || 'no options';
}

/**
 * Shows each line of `file` as a setting. Their order is not shown, so it must not restart a server.
 * @param line captures the name and the value. @default they are separated by `=` or a space
 */
export function shownBySetting(file: FileSpec, line = SETTING): FileSpec {
  const settings = Map.groupBy(file.text.matchAll(line), ([, name = '']) => name);
  const values = [...settings].map(
    ([name, all]) => [name, all.map(([, , value]) => value).join('; ')] as const,
  );
  return { ...file, shownAs: Object.fromEntries(values) };
}

/**
 * Shows a JSON object by its members, and a list such as `topics` by the names of its items.
 * @param repeated the members that the diff shows with another file
 */
export function shownByItem(file: FileSpec, repeated: readonly string[]): FileSpec {
  const parts = Object.entries(JSON.parse(file.text) as object).flatMap(
    ([key, member]: [string, unknown]) => {
      if (repeated.includes(key)) return [];
      if (!Array.isArray(member)) return [[`declared ${key}`, describeJson(member)] as const];
      const kind = key.replace(/s$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
      return (member as { name: string; secret?: string }[]).map(
        ({ name, secret: _, ...options }) => [`${kind} ${name}`, describeOptions(options)] as const,
      );
    },
  );
  return { ...file, shownAs: Object.fromEntries(parts) };
}

/** Shows only that a file changes, if it follows from other values of the diff, or from this library. */
export function shownByChecksum(file: FileSpec): FileSpec {
  if (isUnresolved(file.text)) return file;
  return { ...file, shownAs: { [`checksum of ${file.path}`]: shortDigest(file.text) } };
}
