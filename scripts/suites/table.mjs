// @ts-check
// Defines when and how each end-to-end test file runs. `npm test` and vitest.e2e.config.mts read this.

/** The folders of the tests that pack and install the package, start programs, or need a Docker engine. */
export const FOLDERS = ['test/e2e', 'test/parsers', 'test/node', 'test/package', 'simulator/test/e2e'];
/** The folder of the tests that only `npm run soak` runs. */
export const SOAK = 'soak';

/** @type {(folder: string, ...names: string[]) => string[]} */
const inFolder = (folder, ...names) => names.map((name) => `${folder}/${name}.test.ts`);

/** The end-to-end files that `npm test` runs. */
export const QUICK = inFolder('test/parsers', 'proxy-files', 'rabbitmq', 'rabbitmq-decisions');
/** CI runs the smoke steps of each product, and `--all` runs all steps. */
export const LIFE_CYCLES = inFolder(
  'test/e2e/life-cycle',
  ...['kafka', 'rabbitmq', 'rocketmq', 'servers', 'valkey', 'zookeeper'],
);
/** The files that CI runs after `npm test`. */
export const CI = [
  ...LIFE_CYCLES.filter((path) => !path.includes('/servers.')),
  ...inFolder('test/e2e', 'prod'),
  ...inFolder('test/package', 'api', 'package'),
  ...inFolder(
    'test/parsers',
    'kafka-mirror',
    'python-scripts',
    'rust-coreutils',
    'shell-scripts',
    'workflows',
  ),
];

/**
 * How much of the machine each file needs. The first pattern that matches its path applies.
 * - `alone` asserts a time limit, or deploys several clusters. Nothing else runs.
 * - `heavy` runs several Java servers. Only one such file runs at a time.
 * - `cluster` deploys one cluster, and is the default.
 * - `light` deploys no cluster, and starts last.
 * @type {readonly (readonly [RegExp, 'alone' | 'heavy' | 'cluster' | 'light'])[]}
 */
export const LOADS = [
  [/^soak\/(architectures|manual|timed)\/|rejected-plan|expired-certificates|company-network/, 'alone'],
  [/^(test\/(parsers|node|package)|simulator)\/|^test\/e2e\/(alicloud-|cdktn|scan|checker|pinned-)/, 'light'],
  [/kafka|rocketmq|guarded-products|first-boots|power-cut|without-roll-out/, 'heavy'],
];

/** Matches documentation. If only documentation changes, tests that do not read it still count as passed. */
export const DOCUMENTATION = /^(?!test\/).*\.md$|^docs\//;
/** Matches the checks and the files that read documentation. */
export const READS_DOCUMENTATION =
  /^(lint|(slow |nightly )?unit)$|^test\/package\/|\/(laptop|manual)\/|\/(alicloud-(changes|refusals)|rabbitmq-(link-backlogs|logins)|applications|cdktn|current-engine|installed|move|operations|pages?|kafka\/settings|ecs\/(rabbitmq|rocketmq)|several-groups|life-cycle\/\w+)\.test/;
