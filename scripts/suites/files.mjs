// @ts-check
// Lists the end-to-end files with what the table says of each, in the order in which they run.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/paths.mjs';
import { FOLDERS, TABLE, UNNAMED } from './table.mjs';

/** @import { Stage, Suite } from './table.mjs' */
/**
 * @typedef {object} TestFile
 * @property {string} path
 * @property {Suite} suite
 * @property {boolean} alone
 * @property {boolean} together Shares its time alone with the suite's other such files.
 * @property {Stage} needs
 * @property {boolean} frugal Lets its brokers boot from an image that takes less processor time.
 * @property {readonly string[] | undefined} affectedBy
 * @property {number} seconds
 * @property {boolean} measured Tells whether `seconds` is from test/seconds.json, or a guess.
 */

/** Holds the seconds that each file took on two cores. */
export const TIMES = 'test/seconds.json';
/** Keeps two cores at work while one of the files waits. */
export const AT_A_TIME = 3;
/** @type {readonly Suite[]} */
export const SUITES = ['quick', 'ci', 'extended', 'scenario'];
const GUESSED_SECONDS = { alone: 180, together: 180, beside: 20 };

/** @param {Pick<TestFile, 'suite'>} file */
export const isInCi = ({ suite }) => suite === 'quick' || suite === 'ci';

/**
 * Lists the files by suite. The longest come first, since one that began late would run alone in the end.
 * A file of CI is listed even if it is gone, so that a rename fails and does not drop it from CI.
 * @returns {TestFile[]}
 */
export function testFiles(root = ROOT) {
  /** @type {Record<string, number>} */
  const times = JSON.parse(readFileSync(join(root, TIMES), 'utf8'));
  const found = FOLDERS.filter((folder) => existsSync(join(root, folder))).flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `${folder}/${name}`),
  );
  const paths = new Set([...found, ...TABLE.filter(isInCi).flatMap(({ files }) => files)]);
  return [...paths]
    .sort()
    .map((path) => described(path, times[path]))
    .sort(
      (one, other) =>
        SUITES.indexOf(one.suite) - SUITES.indexOf(other.suite) ||
        Number(one.alone) - Number(other.alone) ||
        other.seconds - one.seconds,
    );
}

/**
 * @param {string} path
 * @param {number | undefined} seconds
 * @returns {TestFile}
 */
function described(path, seconds) {
  const row = TABLE.find(({ files }) => files.includes(path)) ?? UNNAMED;
  const { suite, runs, needs = 'everything', affectedBy } = row;
  return {
    path,
    suite,
    alone: runs !== 'beside',
    together: runs === 'together',
    needs,
    frugal: suite !== 'scenario' && needs !== 'basic',
    affectedBy,
    seconds: seconds ?? GUESSED_SECONDS[runs],
    measured: seconds !== undefined,
  };
}
