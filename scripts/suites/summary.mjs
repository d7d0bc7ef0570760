// @ts-check
// Formats the summary of a run: the slowest files, the failures, the total time and the counts.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { slowest, total } from '../setup/test-results.mjs';

/** @import { Result } from './journal.mjs' */
/** @typedef {{ results: readonly Result[], seconds: number }} Tally */

/**
 * Adds a run to those stored in `file`, and returns the combined tally. This gives CI's two commands one
 * summary.
 * @param {Tally} own
 * @param {string | undefined} file
 * @returns {Tally}
 */
export function tallied(own, file) {
  if (!file) return own;
  /** @type {Tally} */
  const before = JSON.parse((existsSync(file) && readFileSync(file, 'utf8')) || '{"results":[],"seconds":0}');
  // Both commands compile the project. Count that check only once.
  const others = before.results.filter(({ name }) => !own.results.some((result) => result.name === name));
  const all = { results: [...others, ...own.results], seconds: before.seconds + own.seconds };
  writeFileSync(file, JSON.stringify(all));
  return all;
}

/**
 * @param {Tally} tally
 * @returns {string[]} lines, the last of which is "N passed, N failed"
 */
export function summaryOf({ results, seconds }) {
  const files = results.filter(({ name }) => name.endsWith('.test.ts'));
  const kinds = [
    ...results.filter((result) => !files.includes(result)),
    ...(files.length > 0 ? [{ name: 'end-to-end', ...total(files) }] : []),
  ];
  const slow = slowest(results);
  const failed = results
    .filter((result) => result.failed > 0)
    .flatMap(({ name, reasons = [] }) => [`  ${name}`, ...reasons.map((reason) => `    ${reason}`)]);
  const whole = Math.round(seconds);
  return [
    ...(slow.length > 0 ? ['', 'seconds  the slowest files', ...slow] : []),
    ...(failed.length > 0 ? ['', 'failures', ...failed] : []),
    '',
    ...kinds.map((kind) => `${kind.name.padEnd(14)}${numbers(kind)}`),
    `${'total time'.padEnd(14)}${Math.floor(whole / 60)} min ${whole % 60} s`,
    numbers(total(results)),
  ];
}

/** @param {{ passed: number, failed: number }} counts */
const numbers = ({ passed, failed }) => `${passed} passed, ${failed} failed`;
