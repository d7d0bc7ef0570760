// @ts-check
// Lists the end-to-end files with what the table says of each, the longest first.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/paths.mjs';
import { CI, FOLDERS, LOADS, QUICK, SOAK } from './table.mjs';

/**
 * @typedef {object} TestFile
 * @property {string} path
 * @property {'quick' | 'ci' | 'all' | 'soak'} suite Names the shortest run that has the file.
 * @property {'alone' | 'heavy' | 'cluster' | 'light'} load
 * @property {number} seconds
 * @property {boolean} measured Tells whether `seconds` is from test/seconds.json, or a guess.
 * @property {Record<string, string>} [variables] Choose among the steps of a life cycle.
 */

/** Holds the seconds that each file took on two cores, beside other files. */
export const TIMES = 'test/seconds.json';
const GUESSED_SECONDS = 180;

/**
 * A file of CI is listed even if it is gone, so that a rename fails and does not drop it from CI.
 * @returns {TestFile[]}
 */
export function testFiles(root = ROOT) {
  /** @type {Record<string, number>} */
  const times = JSON.parse(readFileSync(join(root, TIMES), 'utf8'));
  const found = [...FOLDERS, SOAK]
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.test.ts'))
        .map((name) => `${folder}/${name}`),
    );
  return [...new Set([...found, ...QUICK, ...CI])]
    .sort()
    .map((path) => ({
      path,
      suite: suiteOf(path),
      load: LOADS.find(([pattern]) => pattern.test(path))?.[1] ?? /** @type {const} */ ('cluster'),
      seconds: times[path] ?? GUESSED_SECONDS,
      measured: path in times,
    }))
    .sort((one, other) => other.seconds - one.seconds);
}

/**
 * @param {string} path
 * @returns {TestFile['suite']}
 */
function suiteOf(path) {
  if (QUICK.includes(path)) return 'quick';
  if (CI.includes(path)) return 'ci';
  return path.startsWith(`${SOAK}/`) ? 'soak' : 'all';
}
