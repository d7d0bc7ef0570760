// Computes the counts and times of a test run.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { ROOT } from './paths.mjs';

/**
 * Maximum length of a failure reason. The end of a deploy's output explains its failure, and several of these
 * fit on a screen.
 */
const REASON_LENGTH = 500;

/**
 * Counts the tests in a report of vitest's JSON reporter. `code` is vitest's exit code. Anything but a passed
 * test counts as failed: a skipped test, a file that could not be loaded, an error outside of tests, and a
 * run without any test.
 *
 * Resolves to `{ passed, failed, reasons }`, with one reason for each failed file and each skipped test. Only
 * a file's first failure is given: its tests share a deployment, so the first often causes the others.
 */
export function countResults(json, code) {
  const reasons = [];
  const files = parse(json)?.testResults;
  if (files === undefined) return { passed: 0, failed: 1, reasons: ['the tests ended without a result'] };
  let [passed, failed] = [0, 0];
  for (const { name, status, message, assertionResults } of files) {
    const skipped = assertionResults.filter((test) => test.status !== 'passed' && test.status !== 'failed');
    const broken = assertionResults.filter((test) => test.status === 'failed');
    passed += assertionResults.filter((test) => test.status === 'passed').length;
    failed += skipped.length + broken.length;
    const [first] = broken;
    if (first !== undefined) {
      const others = broken.length > 1 ? ` (and ${broken.length - 1} more there)` : '';
      reasons.push(`${first.fullName}${others}: ${ending(first.failureMessages[0])}`);
    }
    for (const test of skipped) reasons.push(`${name}: ${test.fullName} was not run`);
    if (status === 'failed' && skipped.length + broken.length === 0) {
      failed += 1;
      reasons.push(`${name}: ${firstLine(message)}`);
    }
  }
  if (passed + failed === 0) {
    failed = 1;
    reasons.push('no test was found');
  } else if (code !== 0 && failed === 0) {
    failed = 1;
    reasons.push('an error happened outside of the tests');
  }
  return { passed, failed, reasons };
}

/** Adds up the counts of all results. */
export function total(results) {
  const sum = (key) => results.reduce((so, result) => so + result[key], 0);
  return { passed: sum('passed'), failed: sum('failed') };
}

/** Returns table rows for the slowest files. Each result has `seconds` by file. */
export function slowest(results, most = 10) {
  return Object.entries(secondsOf(results))
    .filter(([, seconds]) => seconds >= 1)
    .sort(([, one], [, other]) => other - one)
    .slice(0, most)
    .map(([file, seconds]) => `${seconds.toFixed(0).padStart(7)}  ${file}`);
}

/**
 * Updates `json`, which holds seconds by file, with the times in `results`. Omits times that round to zero.
 */
export function withTimes(json, results) {
  const times = Object.entries({ ...JSON.parse(json), ...secondsOf(results) })
    .map(([file, seconds]) => [file, Math.round(seconds)])
    .filter(([file, seconds]) => seconds > 0 && existsSync(join(ROOT, file)))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return `${JSON.stringify(Object.fromEntries(times), null, 2)}\n`;
}

const secondsOf = (results) => Object.assign({}, ...results.map(({ seconds }) => seconds));

function parse(json) {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** The end of an error's message, without its stack, on one line. */
function ending(message = 'without a message') {
  const text = stripVTControlCharacters(message)
    .replace(/(\n +at .*)+$/, '')
    .replace(/\s+/g, ' ');
  return text.length > REASON_LENGTH ? `…${text.slice(-REASON_LENGTH)}` : text;
}

function firstLine(message) {
  return (message ?? '').split('\n').find((line) => line.trim() !== '') ?? 'failed outside of its tests';
}
