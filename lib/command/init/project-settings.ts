import { existsSync } from 'node:fs';
import { readJsonFile } from '../../core/model/text/json-file';

/** Reads a value of a JSON file such as `package.json`. Returns undefined if either is missing. */
export function readSetting(file: string, keys: readonly string[]): unknown {
  if (!existsSync(file)) return undefined;
  return keys.reduce(
    (parent, key) => (parent as Record<string, unknown> | undefined)?.[key],
    readJsonFile(file),
  );
}
