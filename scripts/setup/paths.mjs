// The folders that setup writes to. All are under `.setup/`, which is never committed.
import { mkdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

export const ROOT = dirname(dirname(import.meta.dirname));
export const SETUP = join(ROOT, '.setup');
export const WORK = join(SETUP, 'work');
export const LOGS = join(SETUP, 'logs');
/** The programs that setup has installed. */
export const PROGRAMS = join(SETUP, 'bin');
/** The real `cdktf` command of this checkout. */
export const CDKTF = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');

/** Lets this process and its children find `PROGRAMS`. The user's own programs come first. */
export function addProgramsToPath() {
  const folders = process.env['PATH']?.split(delimiter) ?? [];
  if (!folders.includes(PROGRAMS)) process.env['PATH'] = [...folders, PROGRAMS].join(delimiter);
}

/** Creates `directory` and returns it. */
export function made(directory) {
  mkdirSync(directory, { recursive: true });
  return directory;
}
