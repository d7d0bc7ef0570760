// @ts-check
// Says of each end-to-end file when it runs, how, and what can affect it. `npm test` and vitest.e2e.config.mts read this.

/**
 * `quick` runs in `npm test`, and `ci` after it in CI. `extended` and `scenario` run with `--changed` and `--all`.
 * @typedef {'quick' | 'ci' | 'extended' | 'scenario'} Suite
 */
/**
 * Names a stage of the set-up. `basic` has the demo's images. `images` adds those of the other products, of their
 * clients and of the simulator. `everything` adds older series of RabbitMQ, and checkov.
 * @typedef {'basic' | 'images' | 'everything'} Stage
 */
/**
 * @typedef {object} Row
 * @property {Suite} suite
 * @property {'alone' | 'beside' | 'together'} runs `alone` is for files that hold a time against a bound, or that fill
 *   the cores. Files that fill them `together` run beside each other only.
 * @property {Stage} [needs] Defaults to `everything`.
 * @property {readonly string[]} [affectedBy] Lists how the paths begin that concern these files. Defaults to all paths.
 *   A path that no row lists, such as the core's, affects every file.
 * @property {readonly string[]} files
 */

/** Lists the folders of the tests that pack and install, start programs, or need an engine. */
export const FOLDERS = ['test/e2e', 'test/parsers', 'test/node', 'test/package', 'simulator/test/e2e'];

/**
 * Holds for a file that no row names: no other test disturbs it, it gets the users' images, and any change runs it.
 * @type {Omit<Row, 'files'>}
 */
export const UNNAMED = { suite: 'scenario', runs: 'alone' };

/** Lists how the paths begin that only CI's files read. The same holds for any page that no row lists. */
export const WITHOUT_EFFECT = [
  ...['.ci/', '.github/', '.editorconfig', '.gitignore', '.oxfmtrc.json', '.oxlintrc.json', 'LICENSE'],
  ...['ruff.toml', 'tsconfig.scripts.json', 'vitest.config.mts'],
  ...['docs/', 'lib/diagram/', 'test/golden/', 'test/seconds.json', 'test/progress-reporter.mts'],
  ...['scripts/api.mjs', 'scripts/bench.mjs', 'scripts/diagram.mjs', 'scripts/lint-'],
  ...['scripts/suites/', 'scripts/test.mjs'],
];

/** @param {string} name */
const product = (name) => [`lib/${name}/`, `images/${name}/`, `lib/environments/${name}-`];
const RABBITMQ = [
  ...product('rabbitmq'),
  'lib/environments/architectures/',
  'stacks/federation',
  'stacks/shovel',
];
const ROCKETMQ = [...product('rocketmq'), 'stacks/rocketmq'];
const KAFKA = [...product('kafka'), 'images/mirror/', 'stacks/kafka'];
const ZOOKEEPER = [...product('zookeeper'), 'stacks/zookeeper'];
const VALKEY = [...product('valkey'), 'stacks/valkey'];
const MONITORING = [...product('monitoring'), 'images/exporter/'];
const BACKUP = product('backup');
const PRODUCTS = [...RABBITMQ, ...ROCKETMQ, ...KAFKA, ...ZOOKEEPER, ...VALKEY];
const DOCKER = ['lib/docker/'];
const ECS = [
  'lib/alicloud/',
  'lib/machine/',
  'providers/',
  'simulator/',
  'stacks/prod',
  'lib/environments/ecs-site',
  'lib/environments/ecs-props',
];
const SSH = ['lib/ssh/', 'lib/machine/', 'simulator/'];

/** @type {(folder: string) => (...names: string[]) => string[]} */
const inFolder =
  (folder) =>
  (...names) =>
    names.map((name) => `${folder}/${name}.test.ts`);
const e2e = inFolder('test/e2e');
const architectures = inFolder('test/e2e/architectures');
const servers = inFolder('test/e2e/servers');
const parsers = inFolder('test/parsers');
const node = inFolder('test/node');
const packaged = inFolder('test/package');

/** @type {readonly Row[]} */
export const TABLE = [
  { suite: 'quick', runs: 'beside', needs: 'basic', files: parsers('proxy-files', 'rabbitmq') },
  { suite: 'quick', runs: 'alone', needs: 'basic', files: e2e('one-cluster') },

  {
    suite: 'ci',
    runs: 'beside',
    needs: 'basic',
    files: [...packaged('alicloud', 'api', 'package'), ...parsers('python-scripts', 'workflows')],
  },
  {
    suite: 'ci',
    runs: 'beside',
    needs: 'images',
    files: [...e2e('laptop/readme', 'prod'), ...servers('contract'), ...parsers('shell-scripts')],
  },
  { suite: 'ci', runs: 'together', needs: 'images', files: e2e('contract', 'contract-second-lane') },

  {
    suite: 'extended',
    runs: 'beside',
    needs: 'basic',
    affectedBy: [...DOCKER, ...ECS],
    files: e2e('cdktn'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    needs: 'basic',
    affectedBy: ['README.md', 'docs/commands.md'],
    files: e2e('laptop/provider-mirrors', 'laptop/versions'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    needs: 'images',
    affectedBy: [...RABBITMQ, ...DOCKER, ...ECS, 'README.md'],
    files: e2e('current-engine'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [],
    files: [...e2e('checker/fault'), ...node('script'), ...parsers('proxy-names')],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: DOCKER,
    files: [
      ...e2e('deletion-protection', 'proxies', 'proxy-hosts'),
      ...parsers('certificate-check', 'docker-service'),
    ],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...RABBITMQ, ...DOCKER],
    files: [
      ...e2e('clients', 'existing', 'failure', 'open-files', 'ownership', 'plugins', 'publish', 'telemetry'),
      ...parsers('broker-scripts', 'cluster-scripts', 'community-plugins'),
      ...parsers('configuration-check', 'entry-point', 'install-files', 'leftovers', 'links'),
      ...parsers('network-waits', 'proxy-protocol', 'rabbitmq-backup', 'rabbitmq-node', 'upgrade-check'),
    ],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...RABBITMQ, ...DOCKER, 'scripts/demo'],
    files: e2e('demo'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...RABBITMQ, ...DOCKER, ...ECS, 'README.md'],
    files: e2e('installed'),
  },
  { suite: 'extended', runs: 'beside', affectedBy: [...DOCKER, ...ECS], files: e2e('engine-restart') },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...VALKEY, ...DOCKER, ...ECS],
    files: e2e('current-engine-services'),
  },
  { suite: 'extended', runs: 'beside', affectedBy: [...PRODUCTS, ...DOCKER], files: e2e('images') },
  { suite: 'extended', runs: 'beside', affectedBy: [...VALKEY, ...ECS], files: e2e('image-bucket') },
  {
    suite: 'extended',
    runs: 'beside',
    needs: 'images',
    affectedBy: [...DOCKER, ...ECS, ...SSH],
    files: e2e('image-stores'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: ECS,
    files: [
      ...e2e('alicloud-provider', 'data-disk', 'machines-at-work', 'services'),
      ...parsers('docker-install'),
      'simulator/test/e2e/load-balancers.test.ts',
    ],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...RABBITMQ, ...ECS],
    files: [
      ...e2e('alicloud-changes', 'alicloud-existing', 'alicloud-front-ends', 'alicloud-peering'),
      ...e2e('alicloud-imports', 'alicloud-protection', 'alicloud-refusals', 'first-boot', 'scan'),
      ...parsers('machine-files'),
    ],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...PRODUCTS, ...ECS],
    files: [
      ...e2e('alicloud-payment', 'alicloud-topology', 'alicloud-ways-in'),
      ...node('host/fetch-secrets', 'host/pull-image'),
    ],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: ROCKETMQ,
    files: parsers('rocketmq-properties', 'unpack'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...ZOOKEEPER, ...DOCKER],
    files: e2e('zookeeper/ensemble'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...VALKEY, ...DOCKER],
    files: [...e2e('contract-valkey', 'valkey/valkey'), ...parsers('valkey-backup')],
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...MONITORING, ...PRODUCTS],
    files: parsers('alert-rules', 'exported-monitoring'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    affectedBy: [...MONITORING, ...DOCKER],
    files: e2e('monitoring/receivers'),
  },
  { suite: 'extended', runs: 'alone', affectedBy: [], files: parsers('proxy-scripts') },
  {
    suite: 'extended',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...DOCKER],
    files: [
      ...e2e('change', 'cluster', 'definitions', 'earlier-release', 'earlier-version', 'roll-out-traffic'),
      ...architectures('quorum'),
    ],
  },
  { suite: 'extended', runs: 'alone', affectedBy: [...ROCKETMQ, ...DOCKER], files: e2e('rocketmq/rocketmq') },
  { suite: 'extended', runs: 'alone', affectedBy: [...KAFKA, ...DOCKER], files: e2e('kafka/kafka') },

  { suite: 'scenario', runs: 'alone', affectedBy: MONITORING, files: e2e('monitoring/alerting') },
  ...Object.entries({
    rabbitmq: RABBITMQ,
    rocketmq: ROCKETMQ,
    kafka: KAFKA,
    zookeeper: ZOOKEEPER,
    valkey: VALKEY,
  }).map(
    /** @returns {Row} */
    ([kind, paths]) => ({
      suite: 'scenario',
      runs: 'alone',
      affectedBy: [...BACKUP, ...paths, ...DOCKER],
      files: e2e(`backup/${kind}`),
    }),
  ),
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...BACKUP, ...VALKEY, ...ECS],
    files: e2e('backup/machines'),
  },
  { suite: 'extended', runs: 'beside', affectedBy: BACKUP, files: e2e('backup/sidecar') },
  { suite: 'scenario', runs: 'alone', affectedBy: [...RABBITMQ, ...ECS], files: e2e('backup/snapshots') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...BACKUP, ...VALKEY, ...DOCKER, 'docs/backup.md'],
    files: e2e('backup/page', 'backup/upgrade'),
  },
  { suite: 'scenario', runs: 'alone', affectedBy: DOCKER, files: e2e('services-docker') },
  { suite: 'scenario', runs: 'alone', needs: 'images', files: e2e('previous-release') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...RABBITMQ, ...DOCKER],
    files: e2e('monitoring/hosts'),
  },
  { suite: 'scenario', runs: 'alone', affectedBy: [...DOCKER, ...ECS], files: e2e('changing-services') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...PRODUCTS, ...DOCKER],
    files: e2e('newcomer', 'recovery/power-cut', 'takeover', 'tls'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...PRODUCTS, ...ECS],
    files: e2e('newcomer-machines', 'several-clusters'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...KAFKA, ...VALKEY, ...DOCKER, 'stacks/shop'],
    files: e2e('shop'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...DOCKER],
    files: [
      ...e2e('roll-out', 'tls-cluster', 'recovery/rabbitmq', 'removal/rabbitmq'),
      ...e2e('rabbitmq/declared', 'rabbitmq/full-disk', 'rabbitmq/lost-disks', 'rabbitmq/tls-clients'),
      ...architectures('federation', 'mirrored', 'ordinary', 'ram-nodes', 'shovel', 'single'),
      ...architectures('warren', 'warren-moving-store'),
    ],
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...DOCKER, 'docs/moving.md'],
    files: e2e('move'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...ECS],
    files: e2e('earlier-machines', 'ecs', 'fetched-secrets', 'half-way', 'machines', 'tls-machines'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...DOCKER, ...ECS],
    files: e2e('many-users'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...RABBITMQ, ...ECS, 'docs/operations.md'],
    files: e2e('operations'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...ROCKETMQ, ...DOCKER],
    files: [
      ...e2e('rocketmq/hosts', 'rocketmq/message-types', 'rocketmq/moved', 'rocketmq/one-host'),
      ...e2e('recovery/rocketmq', 'rocketmq/fixed-masters', 'rocketmq/kept-data', 'rocketmq/lost-disks'),
      ...e2e('rocketmq/applications', 'rocketmq/large-messages', 'removal/rocketmq'),
      ...architectures('rocketmq', 'rocketmq-2m-2s'),
    ],
  },
  { suite: 'scenario', runs: 'alone', affectedBy: [...ROCKETMQ, ...ECS], files: e2e('rocketmq/machines') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...KAFKA, ...DOCKER],
    files: [
      ...e2e(
        'kafka/behind-a-pair',
        'kafka/day-two',
        'kafka/day-two-recovery',
        'kafka/day-two-room',
        'kafka/day-two-tls',
        'kafka/mirror',
        'kafka/moved-ports',
        'kafka/settings',
        'kafka/timeouts',
        'recovery/kafka',
        'removal/kafka',
      ),
      ...architectures('kafka'),
    ],
  },
  { suite: 'scenario', runs: 'alone', affectedBy: [...KAFKA, ...ECS], files: e2e('kafka/machines') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...ZOOKEEPER, ...DOCKER],
    files: [
      ...e2e('zookeeper/day-two', 'zookeeper/disks', 'zookeeper/limits', 'recovery/zookeeper'),
      ...architectures('zookeeper'),
    ],
  },
  { suite: 'scenario', runs: 'alone', affectedBy: [...ZOOKEEPER, ...ECS], files: e2e('zookeeper-machines') },
  { suite: 'scenario', runs: 'alone', affectedBy: [...MONITORING, ...KAFKA], files: e2e('monitoring/kafka') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...ZOOKEEPER],
    files: e2e('monitoring/zookeeper'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...ROCKETMQ],
    files: e2e('monitoring/rocketmq'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...VALKEY, ...DOCKER],
    files: [
      ...e2e('valkey-clients', 'valkey/day-two', 'valkey/restarts', 'valkey/series', 'recovery/valkey'),
      ...e2e('valkey/disks', 'valkey/programs', 'valkey/settings', 'removal/valkey'),
      ...architectures('valkey'),
    ],
  },
  { suite: 'scenario', runs: 'alone', affectedBy: [...VALKEY, ...ECS], files: e2e('valkey-machines') },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...RABBITMQ],
    files: e2e('monitoring/rabbitmq'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...VALKEY],
    files: e2e('monitoring/valkey'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    affectedBy: [...MONITORING, ...ECS],
    files: e2e('monitoring/machines'),
  },
  {
    suite: 'extended',
    runs: 'beside',
    needs: 'images',
    affectedBy: SSH,
    files: [...servers('check', 'connection', 'login-shells'), 'simulator/test/e2e/servers.test.ts'],
  },
  {
    suite: 'scenario',
    runs: 'alone',
    needs: 'images',
    affectedBy: [...RABBITMQ, ...VALKEY, ...SSH],
    files: servers('data-disk', 'day-two', 'faults', 'neighbours', 'newcomer', 'untidy'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    needs: 'images',
    affectedBy: [...VALKEY, ...BACKUP, ...SSH],
    files: servers('renames'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    needs: 'images',
    affectedBy: [...PRODUCTS, ...MONITORING, ...BACKUP, ...SSH],
    files: servers('products', 'watched'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    needs: 'images',
    affectedBy: [...PRODUCTS, ...SSH, 'docs/servers.md', 'docs/environments.md'],
    files: servers('pages'),
  },
  {
    suite: 'scenario',
    runs: 'alone',
    needs: 'images',
    affectedBy: [...PRODUCTS, ...ECS],
    files: e2e('shared-instances', 'shared-machines'),
  },
];
