// @ts-check
// Sets up what a plan needs, and runs its checks and files.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { clearInterval, setInterval } from 'node:timers';
import { run } from '../setup/command.mjs';
import { say } from '../setup/report.mjs';
import { setUp } from '../setup/setup.mjs';
import { onCleanEngine, removeAll } from './engine-leftovers.mjs';
import { namesIn } from './plan.mjs';
import { roughly, runAll, secondsFor } from './schedule.mjs';
import { NIGHTLY_UNIT, SLOW_UNIT } from './slow-unit-tests.mjs';
import { setUpFor } from './test-setup.mjs';
import { runFile, runUnitTests } from './vitest.mjs';

/** @import { TestFile } from './files.mjs' */
/** @import { Journal, Result } from './journal.mjs' */
/** @import { Check, Plan } from './plan.mjs' */

const PROGRESS_SECONDS = 60;
const COMPILER = 'node_modules/@typescript/native/bin/tsc';

/** @type {Readonly<Record<Check, () => Promise<Result>>>} */
const CHECKS = {
  'script types': () => check('script types', process.execPath, COMPILER, '-p', 'tsconfig.scripts.json'),
  lint: () => check('lint', 'npm', 'run', '--silent', 'lint'),
  unit: () =>
    runUnitTests(
      'unit',
      [...SLOW_UNIT, ...NIGHTLY_UNIT].map((path) => `--exclude=${path}`),
    ),
  'slow unit': () => runUnitTests('slow unit', SLOW_UNIT),
  'nightly unit': () => runUnitTests('nightly unit', NIGHTLY_UNIT),
};

/**
 * Records each result in the journal as soon as it is known.
 * @param {Plan} plan
 * @param {Journal} journal
 * @returns {Promise<Result[]>}
 */
export async function runPlan(plan, journal) {
  // Each synth in a test leaves a temporary folder. A shared parent folder makes them easy to remove.
  const temporary = mkdtempSync(join(tmpdir(), 'brokers-tests-'));
  process.once('exit', () => rmSync(temporary, { recursive: true, force: true, maxRetries: 10 }));
  process.env['TMPDIR'] = temporary;
  journal.forget(namesIn(plan));
  await setUp({ engine: false, compile: false });
  // Some unit tests run Terraform. If it cannot be installed, only those fail.
  if (plan.checks.length > 0)
    await setUp({ engine: false, terraform: true, compile: false }).catch((/** @type {unknown} */ error) =>
      say(String(error)),
    );
  const compiled = await check('types', process.execPath, 'scripts/build.mjs');
  const results = [compiled];
  /** @type {(result: Result, isWhole?: boolean) => void} */
  const note = (result, isWhole = true) => {
    results.push(result);
    // After a failed build, dist/ is stale, so the results are not recorded.
    if (compiled.failed === 0 && isWhole) journal.note(result);
  };
  const checked = (async () => {
    for (const name of plan.checks) note(await CHECKS[name]());
  })();
  if (plan.files.length > 0 && compiled.failed > 0)
    say('\nEnd-to-end tests do not run: correct the types first.');
  else if (plan.files.length > 0) results.push(...(await runFiles(plan.files, checked, note)));
  await checked;
  return results;
}

/**
 * @param {readonly TestFile[]} files
 * @param {Promise<void>} checked resolves when lint and unit tests have ended
 * @param {(result: Result, isWhole: boolean) => void} note
 * @returns {Promise<Result[]>} failures that belong to no file
 */
async function runFiles(files, checked, note) {
  // Only the light files of `npm test` and their set-up share the cores with lint and unit tests.
  if (files.some(({ suite }) => suite !== 'quick')) await checked;
  const environment = await setUpFor(files);
  if (environment === undefined) {
    say('End-to-end tests cannot run without the set-up: counted as one failure');
    return [failure('set-up')];
  }
  const progress = progressOf(files);
  /** @param {TestFile} file */
  const runOne = async (file) => {
    progress.begin(file);
    note(await runFile(file, environment), file.variables === undefined);
    progress.end(file);
  };
  const volumes = await onCleanEngine(async () => {
    await runAll(files, runOne, removeAll);
    await removeAll();
  }).finally(progress.stop);
  if (volumes === 0) return [];
  say(`${volumes} volumes without a name are left: a test removes its containers without --volumes`);
  // Fail only in CI. On a developer's machine, the volumes may belong to something else.
  return process.env['CI'] ? [failure('volumes')] : [];
}

/**
 * Prints every minute how many files have finished, and the estimated time remaining.
 * @param {readonly TestFile[]} files
 */
function progressOf(files) {
  const open = new Set(files);
  /** @type {Map<TestFile, number>} */
  const running = new Map();
  const timer = setInterval(() => {
    if (running.size === 0) return;
    const now = performance.now();
    const rests = [...open].map((file) => ({
      ...file,
      seconds: Math.max(file.seconds - (now - (running.get(file) ?? now)) / 1000, 0),
    }));
    const seconds = secondsFor(rests);
    const left = seconds < 1 ? 'the last ones take longer than usual' : `about ${roughly(seconds)} left`;
    const names = [...running.keys()].map(({ path }) => path).join(', ');
    say(`... ${files.length - open.size} of ${files.length} end-to-end files, ${left}; now ${names}`);
  }, PROGRESS_SECONDS * 1000);
  return {
    begin: (/** @type {TestFile} */ file) => running.set(file, performance.now()),
    end: (/** @type {TestFile} */ file) => running.delete(file) && open.delete(file),
    stop: () => clearInterval(timer),
  };
}

/**
 * Counts a program's exit code as one test.
 * @param {string} name
 * @param {string} program
 * @param {string[]} args
 * @returns {Promise<Result>}
 */
async function check(name, program, ...args) {
  const { code, stdout, stderr } = await run(program, args);
  say(`\n== ${name}`);
  if (code !== 0) say(`${stdout}${stderr}`.trimEnd());
  say(`${name}: ${code === 0 ? 'passed' : 'failed'}`);
  return { name, passed: Number(code === 0), failed: Number(code !== 0), seconds: {} };
}

/**
 * @param {string} name
 * @returns {Result}
 */
const failure = (name) => ({ name, passed: 0, failed: 1, seconds: {} });
