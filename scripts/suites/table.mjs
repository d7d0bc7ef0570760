// @ts-check
// Says of the end-to-end files when and how they run. `npm test` and vitest.e2e.config.mts read this.

/** Lists the folders of the tests that pack and install, start programs, or need an engine. */
export const FOLDERS = ['test/e2e', 'test/parsers', 'test/node', 'test/package', 'simulator/test/e2e'];
/** Holds the tests that only `npm run soak` runs. */
export const SOAK = 'soak';

/** @type {(folder: string, ...names: string[]) => string[]} */
const inFolder = (folder, ...names) => names.map((name) => `${folder}/${name}.test.ts`);

/** Run in `npm test`. */
export const QUICK = inFolder('test/parsers', 'proxy-files', 'rabbitmq');
/** CI runs the smoke steps of each product, and `--all` runs all steps. */
export const LIFE_CYCLES = inFolder(
  'test/e2e/life-cycle',
  ...['kafka', 'rabbitmq', 'rocketmq', 'servers', 'valkey', 'zookeeper'],
);
/** Run in CI, after `npm test`. */
export const CI = [
  ...LIFE_CYCLES.filter((path) => !path.includes('/servers.')),
  ...inFolder('test/e2e', 'prod'),
  ...inFolder('test/package', 'api', 'package'),
  ...inFolder('test/parsers', 'python-scripts', 'shell-scripts', 'workflows'),
];

/**
 * Says how much of the machine a file takes. The first pattern that matches its path counts.
 * - `alone` holds a time against a bound, or has the names of a life cycle. Nothing runs beside it.
 * - `heavy` runs several servers on Java. One such file runs at a time.
 * - `cluster` deploys one, and is the default.
 * - `light` deploys none, and starts last.
 * @type {readonly (readonly [RegExp, 'alone' | 'heavy' | 'cluster' | 'light'])[]}
 */
export const LOADS = [
  [/^soak\/(architectures|more-steps|timed)\//, 'alone'],
  [/^(test\/(parsers|node|package)|simulator)\/|^test\/e2e\/(alicloud-|cdktn|scan|checker)/, 'light'],
  [
    /kafka|rocketmq|first-boots|newcomer|takeover|power-cut|dead-machine|pages|several-clusters|shop|\/tls\./,
    'heavy',
  ],
];

/** Matches the documentation. A change to it alone keeps the passes of the tests that do not read it. */
export const DOCUMENTATION = /^(?!test\/).*\.md$|^docs\//;
/** Matches the checks and the files that read documentation. */
export const READS_DOCUMENTATION =
  /^(lint|unit)$|^test\/package\/|\/laptop\/|\/(cdktn|current-engine|installed|move|operations|pages?|kafka\/settings)\.test/;
