import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import expected from './test/seconds.json' with { type: 'json' };

/**
 * Which files run: `quick`, those of `npm test`; `rest`, what CI runs besides; `all`, both; `long`, the scenarios.
 * Otherwise all may run, e.g. one by its name.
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
  'test/e2e/many-users.test.ts',
  'test/e2e/move.test.ts',
  'test/e2e/tls-cluster.test.ts',
  'test/e2e/tls-machines.test.ts',
  'test/e2e/earlier-machines.test.ts',
  'test/e2e/services-docker.test.ts',
  'test/e2e/valkey-clients.test.ts',
  'test/e2e/valkey-machines.test.ts',
  'test/e2e/zookeeper-machines.test.ts',
  'test/e2e/kafka/day-two.test.ts',
  'test/e2e/kafka/day-two-tls.test.ts',
  'test/e2e/kafka/machines.test.ts',
  'test/e2e/zookeeper/day-two.test.ts',
  'test/e2e/rocketmq/hosts.test.ts',
  'test/e2e/rocketmq/machines.test.ts',
  'test/e2e/rocketmq/message-types.test.ts',
  'test/e2e/rocketmq/moved.test.ts',
  'test/e2e/rocketmq/one-host.test.ts',
  'test/e2e/valkey/day-two.test.ts',
  'test/e2e/valkey/restarts.test.ts',
  // `npm run check` has them all, for as long as one likes.
  ...[
    'federation',
    'kafka',
    'mirrored',
    'ordinary',
    'ram-nodes',
    'rocketmq',
    'rocketmq-2m-2s',
    'shovel',
    'single',
    'valkey',
    'warren',
    'warren-moving-store',
    'zookeeper',
  ].map((name) => `test/e2e/architectures/${name}.test.ts`),
];
/** They hold times of the order of a second against bounds, which other tests on the same cores would use up. */
const TIMED = ['test/e2e/cluster.test.ts', 'test/parsers/proxy-scripts.test.ts'];
/** Its servers take more than a core. Beside other brokers its roll-out takes three times as long, and so do theirs. */
const ROCKETMQ = 'test/e2e/rocketmq/rocketmq.test.ts';
/** Six Java processes start on both cores, and a broker that waits 2.5 s for one is fenced. So it runs alone. */
const KAFKA = 'test/e2e/kafka/kafka.test.ts';
/** They start no broker that would wait for the processor, so they run beside RocketMQ. */
const WITHOUT_BROKERS = ['test/e2e/alicloud-*.test.ts', 'test/e2e/scan.test.ts', 'test/package/*.test.ts'];

const missing = [...QUICK, ...SCENARIOS, ...TIMED, ROCKETMQ, KAFKA].filter(
  (file) => !existsSync(join(import.meta.dirname, file)),
);
if (missing.length > 0) throw new Error(`there is no ${missing.join(', ')}`);

/** Orders the other files by the times that are written down: a long one begun late would run alone in the end. */
class LongestFirst extends BaseSequencer {
  public override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const times: Readonly<Record<string, number>> = expected;
    const path = ({ moduleId }: TestSpecification): string => relative(this.ctx.config.root, moduleId);
    const seconds = (file: TestSpecification): number => times[path(file)] ?? 0;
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
  setupFiles: ['test/property-seed.ts', 'test/without-creation-stacks.ts'],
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
};
const LEFT_OUT: Readonly<Record<string, readonly string[]>> = {
  rest: [...SCENARIOS, ...QUICK],
  all: SCENARIOS,
};

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          ...shared,
          name: 'rocketmq',
          include: CHOSEN in ONE_SELECTION ? [] : [ROCKETMQ, ...WITHOUT_BROKERS],
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          ...shared,
          name: 'together',
          include: [
            ...(ONE_SELECTION[CHOSEN] ?? [
              ...['parsers', 'e2e', 'node'].map((folder) => `test/${folder}/**/*.test.ts`),
              'simulator/test/e2e/**/*.test.ts',
            ]),
          ],
          exclude: [...TIMED, ROCKETMQ, KAFKA, ...WITHOUT_BROKERS, ...(LEFT_OUT[CHOSEN] ?? [])],
          // One engine serves them all: each has names and subnets of its own. Three at a time keep two cores at work while one
          // of them waits. Scenarios run alone, since they hold times against bounds.
          maxWorkers: ['quick', 'rest', 'all'].includes(CHOSEN) ? 3 : 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          ...shared,
          name: 'timed',
          include: CHOSEN in ONE_SELECTION ? [] : TIMED,
          // Both wait more than they work.
          maxWorkers: 2,
          sequence: { groupOrder: 3 },
        },
      },
      {
        test: {
          ...shared,
          name: 'kafka',
          include: CHOSEN in ONE_SELECTION ? [] : [KAFKA],
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
});
