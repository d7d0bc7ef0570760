import { existsSync, readFileSync } from 'node:fs';

/** Reads a value of a JSON file such as `package.json`. Returns undefined if either is missing. */
export function readSetting(file: string, keys: readonly string[]): unknown {
  if (!existsSync(file)) return undefined;
  try {
    const tree: unknown = JSON.parse(new TextDecoder().decode(readFileSync(file)));
    return keys.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], tree);
  } catch (error) {
    throw new Error(`${file} must be JSON: ${(error as Error).message}`, { cause: error });
  }
}
