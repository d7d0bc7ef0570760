// `npm run check`: runs the fault checker against each architecture, for a chosen duration.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readArguments } from './setup/arguments.mjs';
import { run } from './setup/command.mjs';
import { aloneOnEngine } from './setup/lock.mjs';
import { ROOT } from './setup/paths.mjs';
import { runMain } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const TESTS = join(ROOT, 'soak/architectures');
/** Appears in the title of every test that runs the fault checker. The other tests in a file are skipped. */
const TITLE = 'under the checker';
const ARCHITECTURES = readdirSync(TESTS)
  .filter((name) => name.endsWith('.test.ts') && readFileSync(join(TESTS, name), 'utf8').includes(TITLE))
  .map((name) => name.replace('.test.ts', ''))
  .sort();
/** The title of the life cycles' step that `--recovery` runs. */
const RECOVERY_STEP = 'recovers after all hosts died';
const RECOVERIES = ['kafka', 'power-cut', 'rabbitmq', 'rocketmq', 'valkey', 'zookeeper'];
const HELP = `Usage: npm run check [-- OPTION]

Sets up what is missing on this machine, then deploys each architecture, publishes and consumes numbered messages while
one fault after the other is injected, and says what was lost, duplicated and reordered, and how long clients waited.

  --only NAME     check one architecture; may be given several times
                    ${ARCHITECTURES.join(', ')}
  --minutes N     inject faults for so long, each once at least (default 1)
  --seed N        repeat the schedule of a run that printed this seed (default 1)
  --json FILE     write all that was found into FILE; with one architecture only
  --write         put the row of each architecture into docs/figures.md
  --recovery      check recovery instead: hosts die in turn, a disk is emptied, and the advice of \`status\` is followed;
                  --only then takes ${RECOVERIES.join(', ')}
  --help          print this

Exit code: 0 all guarantees held, 1 one was violated, 2 wrong usage, 130 interrupted. What an interrupted run leaves on the
engine is removed by the next one.`;

const namesFor = (recovery) => (recovery ? RECOVERIES : ARCHITECTURES);

function chooseFolder(recovery, name) {
  if (!recovery) return 'soak/architectures';
  return name === 'power-cut' ? 'soak/recovery' : 'test/e2e/life-cycle';
}

async function check({ recovery, only = namesFor(recovery), minutes = '1', seed = '1', json, write }) {
  const environment = await setUp({ tests: true });
  const { code } = await run(
    process.execPath,
    [
      join(ROOT, 'node_modules/vitest/vitest.mjs'),
      'run',
      '--config',
      'vitest.e2e.config.mts',
      ...(recovery ? [] : ['--testNamePattern', TITLE]),
      '--disable-console-intercept',
      // Client wait times are measured, so the files must not compete for CPU.
      '--no-file-parallelism',
      ...only.map((name) => `${chooseFolder(recovery, name)}/${name}.test.ts`),
    ],
    {
      output: 'inherit',
      env: {
        ...environment,
        BROKERS_CHECK_SECONDS: String(60 * Number(minutes)),
        BROKERS_CHECK_SEED: seed,
        ...(json === undefined ? {} : { BROKERS_CHECK_JSON: json }),
        ...(recovery ? { BROKERS_TEST_STEP: RECOVERY_STEP } : {}),
        ...(write ? { BROKERS_CHECK_WRITE: '1' } : {}),
      },
    },
  );
  return code;
}

const chosen = readArguments(
  HELP,
  {
    only: { type: 'string', multiple: true },
    minutes: { type: 'string' },
    seed: { type: 'string' },
    json: { type: 'string' },
    write: { type: 'boolean' },
    recovery: { type: 'boolean' },
  },
  ({ recovery, only = namesFor(recovery), minutes = '1', seed = '1', json, write }) => {
    const names = namesFor(recovery);
    const unknown = only.find((name) => !names.includes(name));
    if (unknown !== undefined) {
      throw new Error(
        `There is no ${recovery ? 'recovery' : 'architecture'} ${unknown}: use ${names.join(', ')}.`,
      );
    }
    if (recovery && (json !== undefined || write))
      throw new Error('--recovery takes neither --json nor --write.');
    if (!(Number(minutes) > 0)) throw new Error(`--minutes must be more than 0, got ${minutes}.`);
    if (!Number.isInteger(Number(seed))) throw new Error(`--seed must be a whole number, got ${seed}.`);
    if (json !== undefined && only.length !== 1) {
      throw new Error('--json is for one architecture: add --only NAME.');
    }
  },
);
await runMain(() => aloneOnEngine(() => check(chosen)));
