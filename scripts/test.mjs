// `npm test`: what somebody wants to know before a commit, and by its options all that is tested, with one line of numbers to close.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { readArguments } from './setup/arguments.mjs';
import { run } from './setup/command.mjs';
import { engineImages } from './setup/images.mjs';
import { aloneOnEngine, exclusively } from './setup/lock.mjs';
import { ROOT, SETUP, WORK, made } from './setup/paths.mjs';
import { provideCheckov } from './setup/python-tools.mjs';
import { SetupError, runMain, say, secondsSince, step } from './setup/report.mjs';
import { resourcesOf, summary } from './setup/resources.mjs';
import { setUp } from './setup/setup.mjs';
import { removeLeftovers, removePushNames } from './setup/leftovers.mjs';
import { provideFrugalBroker } from './setup/test-images.mjs';
import { countResults, slowest, total, withTimes } from './setup/test-results.mjs';

/** What an interrupted run of the end-to-end tests left is recognised by this file and by the names. */
const MARKER = join(SETUP, 'testing');
const TEST_PREFIX = 'e2e-';
/** Seconds by file, from which the order of the files and the time left are derived. */
const TIMES = join(ROOT, 'test/seconds.json');
/**
 * Selections of the tests against real programs, as `vitest.e2e.config.mts` knows them. `seconds`: all together; a test that hangs must
 * not keep the others' results from being printed. `basic`: they need the images of the demo alone.
 * `frugal`: most of their brokers boot from an image that takes less processor time.
 */
const SELECTIONS = {
  quick: { name: 'one cluster', seconds: 900, basic: true },
  rest: { name: 'end-to-end', seconds: 4800, frugal: true },
  all: { name: 'end-to-end', seconds: 4800, frugal: true },
  long: { name: 'long end-to-end', seconds: 10_800 },
  some: { name: 'end-to-end', seconds: 10_800, frugal: true },
};
const UNIT_SECONDS = 900;
const HELP = `Usage: npm test [-- OPTION]

Sets up what is missing on this machine, then runs lint, types, unit tests, the programs that read our files, and one
cluster of RabbitMQ from its deploy to its end: about 4 minutes, 7 on a new machine. Ends with the slowest files and
the line "N passed, N failed"; a skipped test counts as failed.

  --unit    no engine: lint, types and unit tests only
  --all     all that CI runs: every platform, broker and operation, in 30 to 55 minutes on two cores
  --rest    of --all what npm test itself leaves out
  --long    instead of all that the long scenarios, which CI does not run: about an hour
  --only NAME
            instead of all that the end-to-end tests with NAME in the path of their file, e.g. operations;
            may be given several times
  --write-times
            write to test/seconds.json how long each file took
  --clean   remove what an interrupted run left on the engine
  --help    print this

Exit code: 0 all passed, 1 something failed, 2 wrong usage, 130 interrupted.`;

async function test({ unit, all, rest, long, only = [], 'write-times': writeTimes }) {
  const selection = only.length > 0 ? 'some' : long ? 'long' : all ? 'all' : rest ? 'rest' : 'quick';
  const temporary = mkdtempSync(join(tmpdir(), 'brokers-tests-'));
  process.once('exit', () => rmSync(temporary, { recursive: true, force: true, maxRetries: 10 }));
  // Synthesising in a test leaves a folder each time; together they are easily removed.
  process.env.TMPDIR = temporary;
  const engine = unit ? undefined : engineFor(SELECTIONS[selection]);
  // Whether it could be had is told when it is needed.
  engine?.catch(() => undefined);
  await setUp({ engine: false, compile: false });
  const results = [check('types', await run(process.execPath, ['scripts/build.mjs']))];
  if (unit) results.push(...(await withoutEngine()));
  else if (selection === 'quick') {
    // One cluster waits for much of its time, which lint and unit tests fill.
    results.push(...(await Promise.all([withoutEngine(), endToEnd(selection, engine, only)])).flat());
  } else {
    if (selection === 'all') results.push(...(await withoutEngine()));
    results.push(await endToEnd(selection, engine, only));
  }
  if (selection === 'quick' && !unit) say('\nAll that CI runs: npm test -- --all.');
  if (selection === 'all') say('\nLong scenarios are left to npm test -- --long.');
  if (writeTimes) writeFileSync(TIMES, withTimes(readFileSync(TIMES, 'utf8'), results));
  return conclude(results);
}

async function withoutEngine() {
  const lint = check('lint', await run('npm', ['run', '--silent', 'lint']));
  return [lint, await tests('unit', 'vitest.config.mts', { seconds: UNIT_SECONDS, brief: true })];
}

/** Sets up what tests against real programs need. Resolves to their environment. */
async function engineFor({ basic, frugal }) {
  if (basic) return setUp({ compile: false });
  const [environment] = await Promise.all([
    setUp({ compile: false, tests: true }),
    // Its own test tells why it could not be had.
    step('checkov', () =>
      provideCheckov().then(
        () => 'there',
        () => 'missing',
      ),
    ),
  ]);
  if (!frugal) return environment;
  return { ...environment, BROKERS_FRUGAL_IMAGE: await provideFrugalBroker(engineImages().rabbitmq) };
}

async function endToEnd(selection, engine, files) {
  const { name, seconds, basic } = SELECTIONS[selection];
  let environment;
  try {
    environment = await engine;
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    say(`\n${error.message}\n${name} tests could not run without the set-up: counted as one failure`);
    return { name, passed: 0, failed: 1, seconds: {} };
  }
  return aloneOnEngine(async () => {
    await removeAll(); // a run that was killed may have been of another checkout
    writeFileSync(MARKER, '');
    const before = await unnamedVolumes();
    const env = { ...environment, BROKERS_TESTS: selection };
    const result = await tests(name, 'vitest.e2e.config.mts', { env, seconds, files, brief: basic });
    await removeAll();
    const left = (await unnamedVolumes()).filter((volume) => !before.includes(volume));
    if (left.length === 0) return result;
    say(`  ${left.length} volumes without a name are left: a test removes its containers without --volumes`);
    // On a machine that people use they may be of others.
    return process.env.CI ? { ...result, failed: result.failed + 1 } : result;
  });
}

/** Volumes that containers had for themselves, and that no container has any more. */
async function unnamedVolumes() {
  const { stdout } = await run('docker', ['volume', 'ls', '--quiet', '--filter', 'dangling=true']);
  return stdout.split('\n').filter((name) => /^[0-9a-f]{64}$/.test(name));
}

function check(name, { code, stdout, stderr }) {
  say(`\n== ${name}`);
  if (code !== 0) say(`${stdout}${stderr}`.trimEnd());
  say(`${name}: ${code === 0 ? 'passed' : 'failed'}`);
  return { name, passed: Number(code === 0), failed: Number(code !== 0), seconds: {} };
}

/** Runs the tests of a configuration. `brief`: a passed test is not worth a line. */
async function tests(name, config, { env = {}, seconds, files = [], brief }) {
  const started = performance.now();
  const [report, times] = ['results', 'seconds'].map((what) => {
    const file = join(made(WORK), `${name}-${what}.json`);
    rmSync(file, { force: true });
    return file;
  });
  say(`\n== ${name} tests`);
  const { code, timedOut } = await run(
    process.execPath,
    [
      join(ROOT, 'node_modules/vitest/vitest.mjs'),
      'run',
      '--config',
      config,
      `--reporter=${brief ? 'minimal' : 'verbose'}`,
      '--reporter=./test/progress-reporter.mts',
      '--reporter=json',
      `--outputFile.json=${report}`,
      ...files,
    ],
    {
      // Others tell of their progress meanwhile.
      onLine: say,
      env: { ...env, BROKERS_TEST_TIMES: times, ...(process.stdout.isTTY ? { FORCE_COLOR: '1' } : {}) },
      timeoutSeconds: seconds,
    },
  );
  if (timedOut) say(`${name} tests: stopped, no end after ${seconds} s`);
  const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const counts = countResults(read(report), code);
  say(`${name} tests: ${counts.passed} passed, ${counts.failed} failed (${secondsSince(started)})`);
  for (const reason of counts.reasons) say(`  ${reason}`);
  return { name, ...counts, seconds: JSON.parse(read(times) || '{}') };
}

/** Only where the marker says that tests of this checkout began and didn't end. */
async function clean() {
  if (!existsSync(MARKER)) return;
  await aloneOnEngine(removeAll);
}

/** By name, so nobody else's tests may run. */
async function removeAll() {
  const left = (await resourcesOf({})).filter(({ name }) => name.startsWith(TEST_PREFIX));
  if (left.length > 0) {
    await step(`removing what tests left: ${summary(left)}`, async () => {
      await removeLeftovers(left);
    });
  }
  await removePushNames(TEST_PREFIX);
  rmSync(MARKER, { force: true });
}

function conclude(results) {
  const rows = slowest(results);
  if (rows.length > 0) say(`\nseconds  the slowest files\n${rows.join('\n')}`);
  say('');
  for (const { name, passed, failed } of results) say(`${name.padEnd(12)}${passed} passed, ${failed} failed`);
  const { passed, failed } = total(results);
  say(`${passed} passed, ${failed} failed`);
  return failed === 0 && passed > 0 ? 0 : 1;
}

/** Those that say which tests run: one at a time. */
const WHICH = ['unit', 'all', 'rest', 'long', 'only'];
const chosen = readArguments(
  HELP,
  {
    ...Object.fromEntries(WHICH.map((name) => [name, { type: 'boolean' }])),
    only: { type: 'string', multiple: true },
    'write-times': { type: 'boolean' },
    clean: { type: 'boolean' },
  },
  (options) => {
    const said = WHICH.filter((name) => options[name]).map((name) => `--${name}`);
    if (said.length > 1) throw new Error(`${said.join(' and ')} exclude each other: use one of them.`);
  },
);
await runMain(() => exclusively('test', () => (chosen.clean ? clean() : test(chosen))));
