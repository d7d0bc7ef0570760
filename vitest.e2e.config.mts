import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { expectedSeconds } from './test/progress-reporter.mts';

/**
 * Which files run: `quick`, those of `npm test`; `rest`, what CI runs besides; `all`, both; `background`, what runs beside these two;
 * `long`, the scenarios. Otherwise all may run, e.g. one by its name.
 */
const CHOSEN = process.env['BROKERS_TESTS'] ?? '';
/** What somebody wants to know before a commit: that the programs read our files, and that a cluster serves and changes. */
const QUICK = [
  'test/parsers/proxy-files.test.ts',
  'test/parsers/rabbitmq.test.ts',
  'test/e2e/one-cluster.test.ts',
];
/** Long scenarios: they take about an hour together, and show whole what other tests show in parts. */
const SCENARIOS = [
  'test/e2e/operations.test.ts',
  'test/e2e/roll-out.test.ts',
  'test/e2e/fetched-secrets.test.ts',
  'test/e2e/machines.test.ts',
  'test/e2e/half-way.test.ts',
  'test/e2e/earlier-machines.test.ts',
  'test/e2e/services-docker.test.ts',
  'test/e2e/rocketmq/hosts.test.ts',
  'test/e2e/rocketmq/machines.test.ts',
  'test/e2e/rocketmq/message-types.test.ts',
  'test/e2e/rocketmq/one-host.test.ts',
  // `npm run check` has them all, for as long as one likes.
  ...[
    'federation',
    'mirrored',
    'ordinary',
    'ram-nodes',
    'rocketmq',
    'rocketmq-2m-2s',
    'shovel',
    'single',
    'warren',
    'warren-moving-store',
  ].map((name) => `test/e2e/architectures/${name}.test.ts`),
];
/** They hold times of the order of a second against bounds, which other tests on the same cores would use up. */
const TIMED = ['test/e2e/cluster.test.ts', 'test/parsers/proxy-scripts.test.ts'];
/** It takes a core for itself, also when nothing is sent: beside other brokers, these would take their time-outs for failures. */
const ROCKETMQ = ['test/e2e/rocketmq/rocketmq.test.ts'];
/** They start no broker and wait for nothing: they work beside the others, with what these leave of the processor. */
const BACKGROUND = [
  'test/e2e/alicloud-*.test.ts',
  'test/e2e/scan.test.ts',
  'test/node/**/*.test.ts',
  'test/package/**/*.test.ts',
];

const missing = [...QUICK, ...SCENARIOS, ...TIMED, ...ROCKETMQ].filter(
  (file) => !existsSync(join(import.meta.dirname, file)),
);
if (missing.length > 0) throw new Error(`there is no ${missing.join(', ')}`);

/** In the order of what is written down, whatever this machine remembers: a long one begun late would run alone in the end. */
class LongestFirst extends BaseSequencer {
  public override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const expected = expectedSeconds();
    const seconds = ({ moduleId }: TestSpecification): number =>
      expected[relative(this.ctx.config.root, moduleId)] ?? 0;
    return Promise.resolve(
      [...files].sort(
        (one, other) => seconds(other) - seconds(one) || (one.moduleId < other.moduleId ? -1 : 1),
      ),
    );
  }
}

/** Against what hangs for ever: waits have limits of their own, and a busy machine needs three times as long for a deploy. */
const shared = {
  globals: true,
  // Terraform and the docker command end within seconds: they may collect less garbage.
  env: { GOGC: '400' },
  testTimeout: 900_000,
  hookTimeout: 900_000,
  // A test that only waits says with a matcher what it waits for.
  expect: { requireAssertions: true },
  // What a deploy printed tells why a test failed.
  chaiConfig: { truncateThreshold: 0 },
};

const ONE_SELECTION: Readonly<Record<string, readonly string[]>> = {
  quick: QUICK,
  long: SCENARIOS,
  background: [],
};
const LEFT_OUT: Readonly<Record<string, readonly string[]>> = {
  rest: [...SCENARIOS, ...QUICK],
  all: SCENARIOS,
};
const chosen = (files: readonly string[]): string[] => (CHOSEN in ONE_SELECTION ? [] : [...files]);

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          ...shared,
          name: 'together',
          include: [
            ...(ONE_SELECTION[CHOSEN] ?? [
              ...['parsers', 'e2e'].map((folder) => `test/${folder}/**/*.test.ts`),
              'simulator/test/e2e/**/*.test.ts',
            ]),
          ],
          exclude: [...TIMED, ...ROCKETMQ, ...BACKGROUND, ...(LEFT_OUT[CHOSEN] ?? [])],
          // One engine serves them all: each has names and subnets of its own. Three at a time on two cores keep brokers from booting
          // within any limit, and scenarios hold times against bounds.
          maxWorkers: ['quick', 'rest', 'all'].includes(CHOSEN) ? 2 : 1,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...shared,
          name: 'timed',
          include: chosen(TIMED),
          // Both wait more than they work.
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...shared,
          name: 'rocketmq',
          include: chosen(ROCKETMQ),
          maxWorkers: 2,
          // Comes first: it waits much, and the background uses that time.
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          ...shared,
          name: 'background',
          include: CHOSEN === 'background' ? BACKGROUND : CHOSEN in LEFT_OUT ? [] : chosen(BACKGROUND),
          setupFiles: ['test/low-priority.ts'],
          // A low priority does not count against containers, which are in other control groups.
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
