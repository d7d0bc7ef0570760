import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ValidationError } from '../errors';
import { LIMITS } from '../input-limits';

/**
 * Reads a text file that a user supplies, and drops a byte order mark.
 * @param name of the file in messages
 * @throws ValidationError for a file that is missing, too large or not in UTF-8
 */
export function readTextFile(path: string, maxBytes: number = LIMITS.textFileBytes, name = path): string {
  const absolute = resolve(path);
  const status = statSync(absolute, { throwIfNoEntry: false });
  if (status?.isFile() !== true)
    throw new ValidationError(name, `must name a file, but there is no file "${absolute}"`);
  if (status.size > maxBytes) {
    throw new ValidationError(
      name,
      `the file must have at most ${maxBytes} bytes, got ${status.size}: check that it is the right file`,
    );
  }
  const text = decode(readFileSync(absolute));
  // UTF-16 without a byte order mark is valid UTF-8, with zero bytes.
  if (text !== undefined && !text.includes('\0')) return text;
  throw new ValidationError(
    name,
    'the file must be text in UTF-8, got another encoding such as GBK or UTF-16: save it as UTF-8',
  );
}

function decode(bytes: Buffer): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
