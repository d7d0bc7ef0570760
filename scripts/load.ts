import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const above = dirname(__dirname);

/** The project root, whether this file runs from the sources or from dist/. */
export const ROOT = basename(above) === 'dist' ? dirname(above) : above;

/**
 * Imports a module of `scripts/setup`. These are plain JavaScript, since they run before anything is
 * installed.
 */
export function load<T>(name: string): Promise<T> {
  return import(
    /* @vite-ignore */ pathToFileURL(join(ROOT, 'scripts/setup', `${name}.mjs`)).href
  ) as Promise<T>;
}
