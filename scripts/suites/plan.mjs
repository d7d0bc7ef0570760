// @ts-check
// Turns the options of `npm test` into the checks and files to run, and prints them.
import { testFiles } from './files.mjs';
import { UsageError, changesSince } from './git.mjs';
import { roughly, secondsFor } from './schedule.mjs';
import { DOCUMENTATION, LIFE_CYCLES, READS_DOCUMENTATION } from './table.mjs';

/** @import { TestFile } from './files.mjs' */
/** @import { Journal, Result } from './journal.mjs' */
/**
 * @typedef {object} Options
 * @property {boolean} [unit]
 * @property {boolean} [rest]
 * @property {boolean} [long]
 * @property {boolean} [all]
 * @property {boolean} [soak]
 * @property {string} [shard]
 * @property {boolean} [changed]
 * @property {string} [ref]
 * @property {string[]} [only]
 * @property {string} [step]
 * @property {boolean} [fresh]
 */
/** @typedef {'script types' | 'lint' | 'unit' | 'slow unit' | 'nightly unit'} Check */
/**
 * @typedef {object} Selection
 * @property {readonly Check[]} checks
 * @property {readonly TestFile[]} files
 * @property {{ since: string, paths: string[] }} [changes]
 */
/** @typedef {Selection & { earlier: readonly Result[] }} Plan Omits the passes listed in `earlier`. */

/** @type {readonly Check[]} */
const QUICK_CHECKS = ['script types', 'lint', 'unit'];
/** @type {readonly Check[]} */
const CHECKS = [...QUICK_CHECKS, 'slow unit', 'nightly unit'];
/** The smoke steps take about this share of a life cycle's time. */
const SMOKE_SHARE = 0.1;

/**
 * @param {Options} options
 * @returns {Selection}
 * @throws UsageError for a commit, a name or a shard that does not exist
 */
export function select({ unit, rest, long, all, soak, shard = '1/1', changed, ref, only, step }) {
  if (unit) return { checks: CHECKS, files: [] };
  const files = testFiles();
  const whole = files.filter(({ suite }) => suite !== 'soak');
  if (all || soak) {
    const [number, count] = parseShard(shard);
    // The files are sorted by their time, so the shards take about equally long.
    const own = files.filter(({ suite }) => (suite === 'soak') === (soak === true));
    return {
      checks: all && number === 1 ? CHECKS : [],
      files: own.filter((_, index) => index % count === number - 1),
    };
  }
  if (rest)
    return {
      checks: ['slow unit'],
      files: files
        .filter(({ suite }) => suite === 'ci')
        .map(smokeOf)
        .sort(longestFirst),
    };
  if (long) return { checks: [], files: whole.filter(({ path }) => LIFE_CYCLES.includes(path)) };
  if (only !== undefined)
    return { checks: [], files: named(files, only).map((file) => withStep(file, step)) };
  if (!changed) return { checks: QUICK_CHECKS, files: files.filter(({ suite }) => suite === 'quick') };
  const changes = changesSince(ref);
  const affected = whole.filter((file) => changes.paths.some((path) => affects(path, file)));
  return { checks: [], files: affected, changes };
}

/**
 * @param {TestFile} file
 * @returns {TestFile}
 */
function smokeOf(file) {
  const seconds = LIFE_CYCLES.includes(file.path) ? Math.round(file.seconds * SMOKE_SHARE) : file.seconds;
  return { ...file, seconds, variables: { BROKERS_TEST_SMOKE: '1' } };
}

/** @type {(one: TestFile, other: TestFile) => number} */
const longestFirst = (one, other) => other.seconds - one.seconds;

/**
 * @param {TestFile} file
 * @param {string | undefined} step
 * @returns {TestFile}
 */
function withStep(file, step) {
  if (step === undefined) return file;
  if (LIFE_CYCLES.includes(file.path)) return { ...file, variables: { BROKERS_TEST_STEP: step } };
  throw new UsageError(`${file.path} has no steps: use --step with e.g. --only life-cycle/kafka.`);
}

/**
 * A changed test affects only itself, and changed documentation only the tests that read it. Any other change
 * may affect every file.
 * @param {string} changed
 * @param {TestFile} file
 */
function affects(changed, { path }) {
  if (changed.endsWith('.test.ts')) return changed === path;
  return !DOCUMENTATION.test(changed) || READS_DOCUMENTATION.test(path);
}

/**
 * @param {string} text
 * @returns {[number, number]}
 */
function parseShard(text) {
  const [number = 0, count = 0] = /^(\d{1,2})\/(\d{1,2})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (number >= 1 && number <= count) return [number, count];
  throw new UsageError(`--shard must be N/COUNT, with N from 1 to COUNT, got "${text}": write e.g. 1/4.`);
}

/**
 * @param {readonly TestFile[]} files
 * @param {readonly string[]} names
 */
function named(files, names) {
  /** @type {(file: TestFile, name: string) => boolean} */
  const has = ({ path }, name) => path.includes(name.toLowerCase().replace(/^\.\//, ''));
  const unknown = names.find((name) => !files.some((file) => has(file, name)));
  if (unknown !== undefined)
    throw new UsageError(
      `No end-to-end file has "${unknown}" in its path: see them with npm test -- --all --list, or --soak --list.`,
    );
  return files.filter((file) => names.some((name) => has(file, name)));
}

/**
 * Removes the checks and files that already passed on this code, if the options allow resuming.
 * @param {Selection} selection
 * @param {Options} options
 * @param {Journal} journal
 * @returns {Plan}
 */
export function planOf(selection, { all, soak, changed, fresh }, journal) {
  if (fresh || !(all || soak || changed)) return { ...selection, earlier: [] };
  return {
    ...selection,
    checks: selection.checks.filter((name) => journal.passOf(name) === undefined),
    files: selection.files.filter(({ path }) => journal.passOf(path) === undefined),
    earlier: namesIn(selection).flatMap((name) => journal.passOf(name) ?? []),
  };
}

/**
 * Lists the journal's keys for the checks and the files.
 * @param {Selection} selection
 */
export const namesIn = ({ checks, files }) => [...checks, ...files.map(({ path }) => path)];

/**
 * Describes which files will run, and the estimated time.
 * @param {Plan} plan
 * @returns {string[]} lines
 */
export function describePlan({ checks, files, changes, earlier }) {
  const lines = [];
  if (changes !== undefined) {
    const affected =
      files.length + earlier.length === 0 ? 'no file' : counted(files.length + earlier.length, 'file');
    lines.push(
      `${counted(changes.paths.length, 'path')} changed since ${changes.since}: that affects ${affected}.`,
    );
  }
  if (earlier.length > 0)
    lines.push(`Skips ${earlier.length} that passed on this code before. Add --fresh to repeat them.`);
  if (checks.length > 0) lines.push(`Checks: ${checks.join(', ')}.`);
  if (files.length === 0) return lines;
  const rows = files.map(
    ({ path, load, seconds, measured }) =>
      `${`${measured ? '' : '~'}${seconds}`.padStart(7)}  ${load.padEnd(7)}  ${path}`,
  );
  const guesses = files.some(({ measured }) => !measured) ? ' A time with ~ is a guess.' : '';
  return [
    ...lines,
    'seconds  load     file',
    ...rows,
    `${counted(files.length, 'file')}, about ${roughly(secondsFor(files))} on two cores.${guesses}`,
  ];
}

/**
 * @param {number} count
 * @param {string} noun
 */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;
