// @ts-check
// Finds the jar lists of the images.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/paths.mjs';

/**
 * @typedef {object} JarList
 * @property {string} image
 * @property {string} release
 * @property {string} file relative to the project
 */

/** @returns {JarList[]} one for each series that names a list */
export function findLists() {
  return readdirSync(join(ROOT, 'images')).flatMap((image) => {
    /** @type {Record<string, { release: string, jars?: string }>} */
    const series = JSON.parse(readIfPresent(`images/${image}/series.json`) || '{}');
    return Object.values(series).flatMap(({ release, jars }) =>
      jars === undefined ? [] : { image, release, file: `images/${image}/${jars}` },
    );
  });
}

/**
 * The series of an image share `jars.yaml`, unless a list has a declaration of its own name beside it.
 * @param {JarList} list
 */
export async function readDeclaration({ image, release, file: list }) {
  // Imported late, so that --help works before the dependencies are installed.
  const { parseDeclaration } = await import('./declaration.mjs');
  const own = list.replace(/\.sha256$/, '.yaml');
  const file = existsSync(join(ROOT, own)) ? own : `images/${image}/jars.yaml`;
  return parseDeclaration(file, readIfPresent(file), release);
}

/** @param {string} file relative to the project */
export function readIfPresent(file) {
  return existsSync(join(ROOT, file)) ? readFileSync(join(ROOT, file), 'utf8') : '';
}
