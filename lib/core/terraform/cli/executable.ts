import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** Returns the path of the program `name`, which is a path itself or is on the PATH. */
export function findExecutable(name: string, variables = process.env): string | undefined {
  const folders = name.includes('/') ? ['.'] : (variables['PATH'] ?? '').split(delimiter);
  return folders.map((folder) => resolve(folder, name)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
