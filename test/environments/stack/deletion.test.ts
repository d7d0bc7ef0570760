import { App } from 'cdktf';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { groupAgents } from '../../../lib/rollout/stack/stack-agents';
import { readProtection } from '../../core/terraform/guards/protection';
import { FEWEST, oneCluster } from '../../stacks/fewest-settings';
import { all, synthesised } from '../../stacks/synthesised';
import { writeStack } from '../../written-stack';

const SERVERS = { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], clients: ['10.0.0.0/16'] };
const OBJECTS = { usual: {}, retained: { removalPolicy: 'retain' }, temporary: { removalPolicy: 'delete' } };
const frontEnd = 'haproxy-keepalived';

function createStack(settings: object, app = new App()): EnvironmentStack {
  return new EnvironmentStack(app, 'prod', parseSettings('prod.yaml', settings));
}

/** Returns the files and commands that the hosts get, without quotes and spaces. */
function readDelivered(settings: object): string {
  const directory = writeStack((app) => createStack({ ...SERVERS, ...settings }, app));
  return JSON.stringify(groupAgents(directory)).replace(/\\n|[\\" ]/g, '');
}

it('an environment protects its machines, and keeps the disks of removed hosts', () => {
  expect(readProtection(createStack(FEWEST))).toEqual({
    types: expect.arrayContaining(['alicloud_ecs_disk', 'alicloud_instance', 'alicloud_vpc']) as unknown,
    guarded: ['machine', 'network load balancer'],
    keptDisks: [4, 5, 6, 7, 8, 9],
  });
});

it('deletionProtection: false ends the protection, and deleteDisks gives up only the named disk', () => {
  const stack = createStack({ ...FEWEST, deletionProtection: false, deleteDisks: ['prod-rabbitmq-5'] });
  expect(readProtection(stack)).toEqual({ types: [], guarded: [], keptDisks: [4, 6, 7, 8, 9] });
});

it.each([
  ['rabbitmq', 'queues'],
  ['kafka', 'topics'],
  ['rocketmq', 'topics'],
  ['rocketmq', 'consumerGroups'],
])('%s may delete only those %s that have removalPolicy: delete', (product, kind) => {
  const delivered = readDelivered({ clusters: { mq: { product, frontEnd, [kind]: OBJECTS } } });
  const marked = delivered.matchAll(/name:(\w+),(?:[^{}]|\{[^{}]*\})*removalPolicy:delete/g);
  expect([...new Set([...marked].map(([, name]) => name))]).toEqual(['temporary']);
});

it.each([
  [{}, {}, 28, 168],
  [{ keep: 3 }, { retentionHours: 12 }, 3, 12],
])('with %j and %j, hosts keep %i backups, and messages for %i hours', (backup, cluster, count, hours) => {
  const delivered = readDelivered({
    clusters: { mq: { product: 'rocketmq', frontEnd, ...cluster } },
    backup: { to: { kind: 'folder', path: '/mnt/backups' }, ...backup },
  });
  expect(/,keep:(\d+)/.exec(delivered)?.[1]).toBe(String(count));
  expect(/fileReservedTime=(\d+)/.exec(delivered)?.[1]).toBe(String(hours));
});

it.each([
  [{}, {}, 7, 30],
  [{ keepDays: 2 }, { retentionDays: 5 }, 2, 5],
])(
  'with %j and %j, snapshots stay for %i days, and metrics for %i',
  (snapshots, monitoring, days, metricDays) => {
    const backup = { to: { kind: 'oss', bucket: 'acme' }, snapshots };
    const stack = synthesised(
      createStack({
        ...FEWEST,
        registry: undefined,
        ...oneCluster('rabbitmq', { hosts: 1 }),
        backup,
        monitoring,
      }),
    );
    expect(all(stack, 'alicloud_ecs_auto_snapshot_policy')).toMatchObject([{ retention_days: days }]);
    expect(/-retentionPeriod=(\d+)d/.exec(JSON.stringify(stack))?.[1]).toBe(String(metricDays));
  },
);
