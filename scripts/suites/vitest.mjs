// @ts-check
// Runs vitest once, and counts its tests.
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { run } from '../setup/command.mjs';
import { ROOT } from '../setup/paths.mjs';
import { say, secondsSince } from '../setup/report.mjs';
import { countResults } from '../setup/test-results.mjs';
import { findUnrunnableTests } from './unit-tools.mjs';

/** @import { TestFile } from './files.mjs' */
/** @import { Result } from './journal.mjs' */
/** @import { Environment } from './test-setup.mjs' */

/** Timeouts for a run, so that a test that hangs does not keep the others from running. */
const LIMITS = { unitSeconds: 1800, seconds: 900, timesUsual: 5, unmeasuredSeconds: 3600 };

/**
 * @param {string} name
 * @param {readonly string[]} filters vitest's arguments that select the files
 * @returns {Promise<Result>}
 */
export async function runUnitTests(name, filters) {
  say(`\n== ${name} tests`);
  const times = scratchFile();
  const reporters = ['--reporter=minimal', '--reporter=./test/progress-reporter.mts'];
  const excluded = (await findUnrunnableTests()).map((path) => `--exclude=${path}`);
  const args = ['--config', 'vitest.config.mts', ...filters, ...excluded, ...reporters];
  const counts = await vitest(`${name} tests`, args, { BROKERS_TEST_TIMES: times }, LIMITS.unitSeconds);
  return { name, ...counts, seconds: JSON.parse(textOf(times) || '{}') };
}

/**
 * Runs the file in its own process, so that it has its own result and can use its own images.
 * @param {TestFile} file
 * @param {Environment} environment
 * @returns {Promise<Result>}
 */
export async function runFile({ path, suite, load, seconds, measured, variables }, environment) {
  say(`\n== ${path}`);
  const started = performance.now();
  const args = [
    '--config',
    'vitest.e2e.config.mts',
    `--reporter=${suite === 'quick' ? 'minimal' : 'verbose'}`,
    path,
  ];
  // Timed tests use the regular images that users run, not the low-CPU test image.
  const env = { ...environment, ...variables, ...(load === 'alone' && { BROKERS_FRUGAL_IMAGE: undefined }) };
  const limit = measured ? Math.max(LIMITS.seconds, LIMITS.timesUsual * seconds) : LIMITS.unmeasuredSeconds;
  const counts = await vitest(path, args, env, limit);
  return { name: path, ...counts, seconds: { [path]: (performance.now() - started) / 1000 } };
}

/**
 * @param {string} title
 * @param {readonly string[]} args
 * @param {Environment} env
 * @param {number} timeoutSeconds
 * @returns {Promise<{ passed: number, failed: number, reasons: string[] }>}
 */
async function vitest(title, args, env, timeoutSeconds) {
  const started = performance.now();
  const report = scratchFile();
  const { code, timedOut } = await run(
    process.execPath,
    [
      join(ROOT, 'scripts/suites/start-vitest.mjs'),
      'run',
      '--reporter=json',
      `--outputFile.json=${report}`,
      ...args,
    ],
    {
      // Other tasks print their progress in the meantime.
      onLine: (/** @type {string} */ line) => line.startsWith('JSON report written') || say(line),
      env: { ...env, ...(process.stdout.isTTY ? { FORCE_COLOR: '1' } : {}) },
      timeoutSeconds,
    },
  );
  if (timedOut) say(`${title}: timed out after ${timeoutSeconds} s`);
  const { passed, failed, reasons } = countResults(textOf(report), code);
  say(`${title}: ${passed} passed, ${failed} failed (${secondsSince(started)})`);
  for (const reason of reasons) say(`  ${reason}`);
  return { passed, failed, reasons };
}

/** Returns a new file path in the run's temporary folder. */
const scratchFile = () => join(mkdtempSync(join(tmpdir(), 'vitest-')), 'output.json');

/** @param {string} file */
const textOf = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
