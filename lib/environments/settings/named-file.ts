import { statSync } from 'node:fs';
import { ValidationError } from '../../core/model/errors';
import { readTextFile } from '../../core/model/text/text-file';

/** Reads the text file that a setting names. */
export function readNamedFile(setting: string, path: string): string {
  return readTextFile(existingFile(setting, path));
}

/** Returns `path`. @throws ValidationError unless it names a file */
export function existingFile(setting: string, path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
  throw new ValidationError(setting, `must name a file, got ${path}: write its path relative to cdktf.json`);
}
