// @ts-check
// Turns the options of `npm test` into the checks and files to run, and says so.
import { affectedBy } from './affected.mjs';
import { testFiles } from './files.mjs';
import { UsageError, changesSince } from './git.mjs';
import { roughly, secondsFor } from './schedule.mjs';
import { filesOfShard, parseShard } from './shards.mjs';

/** @import { TestFile } from './files.mjs' */
/** @import { Journal, Result } from './journal.mjs' */
/**
 * @typedef {object} Options
 * @property {boolean} [unit]
 * @property {boolean} [rest]
 * @property {boolean} [long]
 * @property {boolean} [all]
 * @property {string} [shard]
 * @property {boolean} [changed]
 * @property {string} [ref]
 * @property {string[]} [only]
 * @property {boolean} [fresh]
 */
/** @typedef {'script types' | 'lint' | 'unit'} Check */
/**
 * @typedef {object} Selection
 * @property {readonly Check[]} checks
 * @property {readonly TestFile[]} files
 * @property {{ since: string, paths: string[], causes: Map<TestFile, string[]> }} [changes]
 */
/** @typedef {Selection & { earlier: readonly Result[] }} Plan Leaves out what `earlier` holds. */

/** @type {readonly Check[]} */
const CHECKS = ['script types', 'lint', 'unit'];

/**
 * @param {Options} options
 * @returns {Selection}
 * @throws UsageError for a commit, a name or a shard that does not exist
 */
export function select({ unit, rest, long, all, shard = '1/1', changed, ref, only }) {
  if (unit) return { checks: CHECKS, files: [] };
  const files = testFiles();
  if (all) {
    const chosen = parseShard(shard);
    return { checks: chosen.number === 1 ? CHECKS : [], files: filesOfShard(files, chosen) };
  }
  if (rest) return { checks: [], files: files.filter(({ suite }) => suite === 'ci') };
  if (long) return { checks: [], files: files.filter(({ suite }) => suite === 'scenario') };
  if (only !== undefined) return { checks: [], files: named(files, only) };
  if (!changed) return { checks: CHECKS, files: files.filter(({ suite }) => suite === 'quick') };
  const { since, paths } = changesSince(ref);
  const causes = affectedBy(files, paths);
  return { checks: [], files: [...causes.keys()], changes: { since, paths, causes } };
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
      `No end-to-end file has "${unknown}" in its path: see them with npm test -- --all --list.`,
    );
  return files.filter((file) => names.some((name) => has(file, name)));
}

/**
 * Takes out what has passed on this code, if the options ask to resume.
 * @param {Selection} selection
 * @param {Options} options
 * @param {Journal} journal
 * @returns {Plan}
 */
export function planOf(selection, { all, changed, fresh }, journal) {
  if (fresh || !(all || changed)) return { ...selection, earlier: [] };
  return {
    ...selection,
    checks: selection.checks.filter((name) => journal.passOf(name) === undefined),
    files: selection.files.filter(({ path }) => journal.passOf(path) === undefined),
    earlier: namesIn(selection).flatMap((name) => journal.passOf(name) ?? []),
  };
}

/**
 * Lists the names under which the journal knows the checks and the files.
 * @param {Selection} selection
 */
export const namesIn = ({ checks, files }) => [...checks, ...files.map(({ path }) => path)];

/**
 * Says which files run, why, and about how long.
 * @param {Plan} plan
 * @returns {string[]} lines
 */
export function describePlan({ checks, files, changes, earlier }) {
  const lines = [];
  if (changes !== undefined) {
    const affected = changes.causes.size === 0 ? 'no file' : counted(changes.causes.size, 'file');
    lines.push(
      `${counted(changes.paths.length, 'path')} changed since ${changes.since}: that affects ${affected} outside of CI.`,
    );
  }
  if (earlier.length > 0)
    lines.push(`Skips ${earlier.length} that passed on this code before. Add --fresh to repeat them.`);
  if (checks.length > 0) lines.push(`Checks: ${checks.join(', ')}.`);
  if (files.length === 0) return lines;
  const width = Math.max(...files.map(({ path }) => path.length));
  const rows = files.map((file) => {
    const [cause, ...more] = changes?.causes.get(file) ?? [];
    const why =
      cause === undefined ? '' : `because of ${cause}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    const seconds = `${file.measured ? '' : '~'}${file.seconds}`.padStart(7);
    const how = `${file.suite.padEnd(8)}  ${file.alone ? 'alone ' : 'beside'}`;
    return `${seconds}  ${how}  ${file.path.padEnd(width)}  ${why}`.trimEnd();
  });
  const guesses = files.some(({ measured }) => !measured) ? ' A time with ~ is a guess.' : '';
  return [
    ...lines,
    'seconds  suite     runs    file',
    ...rows,
    `${counted(files.length, 'file')}, about ${roughly(secondsFor(files))} on two cores.${guesses}`,
  ];
}

/**
 * @param {number} count
 * @param {string} noun
 */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;
