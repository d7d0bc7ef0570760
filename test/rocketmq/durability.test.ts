import { sourceOf } from '../../lib/core/node/script';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { listDurability } from '../../lib/rocketmq/config/durability';
import { clusterOf, fileOf } from './cluster-fixture';

it.each<[Partial<RocketMqClusterProps>, object]>([
  [{ replication: 'sync' }, { brokerRole: 'SYNC_MASTER', inSyncReplicas: '2' }],
  [{ replication: 'async' }, { brokerRole: 'ASYNC_MASTER', inSyncReplicas: '1' }],
  [{ settings: { flushDiskType: 'SYNC_FLUSH' } }, { flushDiskType: 'SYNC_FLUSH' }],
  [{ extraLines: ['flushIntervalCommitLog=0100'] }, { flushIntervalCommitLog: '100' }],
  [{ extraLines: ['timerSkipUnknownError=FALSE'] }, { timerSkipUnknownError: 'false' }],
  [{ extraLines: ['flushIntervalCommitLog=100 # ms'] }, { flushIntervalCommitLog: null }],
])('with %j, the nodes expect the brokers to run with %j', (props, durability) => {
  const declared = fileOf(clusterOf(props), 'name-server', 'declared.json');
  expect(JSON.parse(declared ?? '')).toMatchObject({ durability });
});

it('tells the nodes each setting that they would otherwise revert to its default', () => {
  const names = sourceOf('rocketmq_durability.py').match(/(?<=^ {4}")\w+(?=": ")/gm) ?? [];
  expect(names).toContain('flushDiskType');
  expect(Object.keys(listDurability(names.map((name) => `${name}=1\n`).join('')))).toEqual(names);
});
