/** An entry of `keyCopied` is `PATH@ID`. The id is the start of the key's SHA-256 digest. */
import { createHash } from 'node:crypto';
import { CONFIRMATION_VARIABLES } from './confirmation';

export const KEY_ID_LENGTH = 8;

/** Returns the entry that confirms a copy of `key`. */
export function formatKeyEntry(path: string, key: string): string {
  return `${path}@${createHash('sha256').update(key).digest('hex').slice(0, KEY_ID_LENGTH)}`;
}

export function parseKeyEntry(entry: string): { readonly path: string; readonly id: string } {
  const at = entry.lastIndexOf('@');
  return { path: entry.slice(0, at), id: entry.slice(at + 1) };
}

/** Says what to do about an entry for `path` that has the id of another key. */
export function describeStaleEntry(path: string): string {
  return (
    `The backup key ${path} is not the one whose copy you have confirmed. Remove its entry from keyCopied, ` +
    `or from ${CONFIRMATION_VARIABLES.keyCopied}, and repeat.`
  );
}
