import { Images } from '../../lib/core/images';
import { sourceOf } from '../../lib/core/node/script';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { listDurability } from '../../lib/rocketmq/config/durability';
import { stack } from '../docker/fixture';
import { clusterOf, fileOf } from './cluster-fixture';

function readDurability(cluster: RocketMqCluster): Readonly<Record<string, string | null>> {
  return listDurability(fileOf(cluster, 'broker-a', 'broker.conf') ?? '');
}

/** Lists the hosts of each broker group. */
function listHosts(props: Partial<RocketMqClusterProps>): Record<string, string[]> {
  const text = fileOf(clusterOf(props), 'name-server', 'cluster.json') ?? '';
  const { groups } = JSON.parse(text) as { groups: Record<string, object> };
  return Object.fromEntries(Object.entries(groups).map(([group, own]) => [group, Object.keys(own)]));
}

it.each<[Partial<RocketMqClusterProps>, object]>([
  [{ replication: 'sync' }, { brokerRole: 'SYNC_MASTER', inSyncReplicas: '2' }],
  [{ replication: 'async' }, { brokerRole: 'ASYNC_MASTER', inSyncReplicas: '1' }],
  [{}, { flushDiskType: 'SYNC_FLUSH', minInSyncReplicas: '2' }],
  [{ extraLines: ['flushIntervalCommitLog=0100'] }, { flushIntervalCommitLog: '100' }],
  [{ extraLines: ['timerSkipUnknownError=FALSE'] }, { timerSkipUnknownError: 'false' }],
  [{ extraLines: ['flushIntervalCommitLog=100 # ms'] }, { flushIntervalCommitLog: null }],
])('with %j, the nodes expect the brokers to run with %j', (props, durability) => {
  const declared = fileOf(clusterOf(props), 'name-server', 'declared.json');
  expect(JSON.parse(declared ?? '')).toMatchObject({ durability });
});

it.each<[Partial<RocketMqClusterProps>, copies: number, minimum: string | undefined]>([
  [{}, 3, '2'],
  [{ hosts: 5 }, 3, '2'],
  [{ groups: 1 }, 3, '2'],
  [{ copies: 2 }, 2, '1'],
  [{ hosts: 5, copies: 5 }, 5, '2'],
  [{ settings: { minInSyncReplicas: 1 } }, 3, '1'],
  [{ replication: 'sync' }, 2, undefined],
  [{ hosts: 1, replication: 'async' }, 1, undefined],
])('with %j, a group has %i brokers, and needs %s in sync', (props, copies, minimum) => {
  expect(listHosts(props)['broker-a']).toHaveLength(copies);
  expect(readDurability(clusterOf(props))['minInSyncReplicas']).toBe(minimum);
});

it.each([3, 4, 7])('keeps every broker of %i hosts with two copies where it is', (hosts) => {
  const kept = Object.entries(listHosts({ hosts })).map(([group, own]) => [group, own.slice(0, 2)]);
  expect(Object.fromEntries(kept)).toEqual(listHosts({ hosts, copies: 2 }));
});

it.each<[zones: string, Partial<RocketMqClusterProps>, string | undefined]>([
  ['', {}, 'SYNC_FLUSH'],
  ['aaa', {}, 'SYNC_FLUSH'],
  ['abc', {}, undefined],
  ['abc', { replication: 'sync' }, undefined],
  ['abb', { copies: 2 }, 'SYNC_FLUSH'],
  ['abc', { copies: 1 }, 'SYNC_FLUSH'],
  ['abc', { replication: 'async' }, 'SYNC_FLUSH'],
  ['abc', { settings: { flushDiskType: 'SYNC_FLUSH' } }, 'SYNC_FLUSH'],
  ['', { settings: { flushDiskType: 'ASYNC_FLUSH' } }, 'ASYNC_FLUSH'],
])('in the zones "%s" and with %j, flushDiskType is %s', (zones, props, type) => {
  const scope = stack();
  const images = Images.onEngine({ rocketmq: 'rocketmq:test' });
  const addresses = ['172.29.0.21', '172.29.0.22', '172.29.0.23'];
  const platform = Object.assign(new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images }), {
    zoneOf: (address: string) => zones[addresses.indexOf(address)],
  });
  const cluster = new RocketMqCluster(scope, 'mq', { platform, addresses, ...props });
  expect(readDurability(cluster)['flushDiskType']).toBe(type);
});

it('tells the nodes each setting that they would otherwise revert to its default', () => {
  const names = sourceOf('rocketmq_durability.py').match(/(?<=^ {4}")\w+(?=": ")/gm) ?? [];
  expect(names).toContain('flushDiskType');
  expect(Object.keys(listDurability(names.map((name) => `${name}=1\n`).join('')))).toEqual(names);
});
