import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { brokerLines, clusterOf, fileOf, warningsOf } from './cluster-fixture';

type Props = Partial<RocketMqClusterProps>;

/** A file with RocketMQ 4 setting names, as found in installation guides. */
const OLD_FILE = `
brokerClusterName=rocketmq-cluster
brokerName=broker-a
brokerId=0
namesrvAddr=rocketmq-nameserver1:9876;rocketmq-nameserver2:9876
defaultTopicQueueNums=4
autoCreateTopicEnable=true
listenPort=10911
deleteWhen=04
fileReservedTime=120
mapedFileSizeCommitLog=1073741824
diskMaxUsedSpaceRatio=88
storePathRootDir=/data/store
storePathIndex=/data/store/index
maxMessageSize=65536
brokerRole=SYNC_MASTER
flushDiskType=SYNC_FLUSH
slaveReadEnable=true`.split('\n');

describe('a real broker.conf', () => {
  it('passes, with a warning about names that RocketMQ no longer reads', () => {
    expect(warningsOf(clusterOf({ extraLines: OLD_FILE }))).toContain(
      'RocketMQ 5.5 ignores these settings: mapedFileSizeCommitLog (mappedFileSizeCommitLog?), ' +
        'storePathIndex: correct or remove them',
    );
  });

  it('gets one error with the errors of all kinds', () => {
    const bad = [
      'sendMessageThreadPoolNums=many',
      'transientStorePoolEnable=true',
      'flushCommitLogLeastPages=4',
      'cleanFileForciblyEnable=true',
      'metricsPromExporterPort=5558',
      'no property',
    ];
    const props = { extraLines: [...OLD_FILE, ...bad], proxyProperties: { grpcServerPort: 1 } };
    for (const part of ['7 problems', 'grpcServerPort=1', ...bad])
      expect(() => clusterOf(props)).toThrow(part);
  });
});

it('warns about a property that only the other server reads', () => {
  const props = { settings: { maxDelayTimeMills: 1 }, proxyProperties: { timerMaxDelaySec: 1 } };
  expect(warningsOf(clusterOf(props))).toEqual([
    expect.stringContaining('these settings: maxDelayTimeMills (one of proxyProperties)'),
    expect.stringContaining('these proxyProperties: timerMaxDelaySec (one of settings)'),
  ]);
});

it.each([
  ['timerWheelEnable=false', 'must not stop the timer'],
  ['timerWheelEnable=true # needed', 'must not stop the timer'],
  ['timerStopDequeue=true', 'must not stop the timer'],
  ['brokerTopicEnable=false', 'by which the proxies find the brokers'],
  ['clusterTopicEnable=false', 'by which the proxies find the brokers'],
  ['flushDiskType=sync_flush', 'treats as ASYNC_FLUSH'],
  ['flushDiskType=SYNC_FLUSH # safe', 'treats as ASYNC_FLUSH'],
  ['maxMessageSize=4M', 'must be a whole number below 2147483648, without a unit'],
  ['maxMessageSize=4294967296', 'must be a whole number below 2147483648'],
  ['traceOn=yes', 'must be true or false'],
  ['minInSyncReplicas=4', 'must not exceed the 3 copies'],
  ['asyncLearner=true', 'keep all slaves out of sync'],
  ['syncFromLastFile=true', 'without older messages'],
  ['duplicationEnable=true', 'from registering'],
  ['haMasterAddress=10.0.0.1:10912', 'one master for all slaves'],
  ['bindAddress=10.0.0.1', 'to one address'],
  ['brokerPermission=4', 'use the permission of addTopic'],
  ['configBlackList=brokerPermission', 'must not lock a setting'],
  ['brokerHeartbeatInterval=10000', 'must be below controllerHeartBeatTimeoutMills'],
  ['controllerHeartBeatTimeoutMills=1000', 'got 1000 and 1000'],
  ['haSendHeartbeatInterval=15000', 'must be below haMaxTimeSlaveNotCatchup'],
  ['transientStorePoolEnable=true', 'a pool of 5120 MiB, since a broker has 230 MiB'],
])('rejects %s', (line, message) => {
  expect(() => clusterOf({ extraLines: [line] })).toThrow(message);
});

it.each<[string, Props]>([
  ['minInSyncReplicas=2', { copies: 3 }],
  ['timerWheelEnable=TRUE', {}],
  ['brokerPermission=6', {}],
  ['transientStorePoolEnable=true', { memoryMiB: { broker: 20_000 } }],
  ['haSendHeartbeatInterval=60000', { hosts: 1, replication: 'async' }],
])('accepts %s with %j', (line, props) => {
  expect(brokerLines(clusterOf({ ...props, extraLines: [line] }))).toContain(line);
});

it.each([
  ['maxMessageSize=67108864', 'close a connection at a request of 16777216 bytes'],
  ['timerRollWindowSlot=604800', 'may be deleted before it is due'],
  ['timerEnableRetryUntilSuccess=false', 'lets a broker drop delayed and unacknowledged messages'],
  ['timerSkipUnknownError=TRUE', 'lets a broker drop delayed and unacknowledged messages'],
  ['timerRocksDBEnable=true', 'lets a broker drop delayed and unacknowledged messages'],
  ['enableScheduleAsyncDeliver=true', 'lets a broker drop retries and messages with a delay level'],
  ['skipWhenCKRePutReachMaxTimes=true', 'lets a broker drop unacknowledged messages'],
  ['popConsumerKVServiceEnable=true', 'lets a broker drop unacknowledged messages'],
])('warns of %s', (line, warning) => {
  expect(warningsOf(clusterOf({ extraLines: [line] }))).toEqual([expect.stringContaining(warning)]);
});

it.each<[Props, boolean]>([
  [{}, true],
  [{ settings: { timerEnableRetryUntilSuccess: true, timerSkipUnknownError: false } }, true],
  [{ settings: { timerEnableRetryUntilSuccess: false } }, false],
])('with %j, whether the timer retries until it has written a message is %s', (props, retries) => {
  const cluster = clusterOf(props);
  expect(brokerLines(cluster)?.filter((line) => line.startsWith('timerEnableRetry'))).toEqual([
    `timerEnableRetryUntilSuccess=${retries}`,
  ]);
  expect(warningsOf(cluster)).toHaveLength(retries ? 0 : 1);
});

it('rejects at synth the topics that a broker would reject after the restarts', () => {
  const cluster = clusterOf({ settings: { enableMixedMessageType: false } });
  expect(() => {
    cluster.addTopic('old', { type: 'MIXED' });
  }).toThrow('got MIXED beside "enableMixedMessageType=false"');
  expect(() => {
    cluster.addTopic('RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC');
  }).toThrow('a name that RocketMQ reserves');
});

it.each<[Props, string | undefined]>([
  [{}, undefined],
  [{ retentionHours: 48 }, '48\n'],
  [{ extraLines: ['fileReservedTime=24'] }, '24\n'],
])('tells a broker with %j whether the code names its retention', (props, text) => {
  const cluster = clusterOf(props);
  expect(fileOf(cluster, 'broker-a', 'retention-hours')).toBe(text);
});
