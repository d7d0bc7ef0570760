// @ts-check
// Lists the end-to-end test files with their settings from table.mjs, the slowest first.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/paths.mjs';
import { CI, FOLDERS, LOADS, QUICK, SOAK } from './table.mjs';

/**
 * @typedef {object} TestFile
 * @property {string} path
 * @property {'quick' | 'ci' | 'all' | 'soak'} suite The smallest suite that includes the file.
 * @property {'alone' | 'heavy' | 'cluster' | 'light'} load
 * @property {number} seconds
 * @property {boolean} measured Whether `seconds` is from test/seconds.json rather than an estimate.
 * @property {Record<string, string>} [variables] Environment variables that select life cycle steps.
 */

/** The seconds that each file took on two cores, while other files were running. */
export const TIMES = 'test/seconds.json';
const GUESSED_SECONDS = 180;

/**
 * A file in the CI list is returned even if it does not exist, so that renaming it causes a failure instead
 * of silently dropping it from CI.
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
