import { expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { GuardedCluster, LOSE_DISK, LOSE_END, tableOf } from './guarded-cluster';
import { request, usersOf } from '../../test/e2e/rocketmq/servers';

const [PROVIDE_TOPIC, TOPIC, CONSUME, CONSUMED] = [17, 351, 15, 14];
const props = {
  hosts: 2,
  replication: 'sync',
  // Without this option, RocketMQ itself does not restore a master's offsets.
  slaveActingMaster: false,
  settings: { timerFlushIntervalMs: 3000, registerNameServerPeriod: 10_000 },
} as const;
const cluster = new GuardedCluster({
  prefix: 'e2e-rocket-fixed',
  subnet: '172.31.72.0/24',
  props,
  consumerGroups: { billing: {} },
});
const [MASTER, SLAVE] = cluster.brokers;
const NAME_SERVERS = [1, 2].map((host) => cluster.container(host, 'name-server'));
const QUEUE = { consumerGroup: 'billing', topic: 'orders', queueId: 0 };
const BY_HAND = {
  topic: 'by-hand',
  defaultTopic: 'TBW102',
  readQueueNums: 12,
  writeQueueNums: 12,
  perm: 6,
  topicFilterType: 'SINGLE_TAG',
  order: false,
};

it.for([
  ['master', MASTER],
  ['slave', SLAVE],
] as const)(
  'gives an empty %s messages, topics, users and offsets, without name servers',
  async ([, emptied]) => {
    const count = await cluster.fill();
    for (const broker of cluster.brokers) {
      expect((await request(broker, PROVIDE_TOPIC, BY_HAND))[0]).toMatchObject({ code: 0 });
      expect((await request(broker, CONSUME, { ...QUEUE, commitOffset: 40 }))[0]).toMatchObject({ code: 0 });
    }
    await must('docker', 'kill', ...NAME_SERVERS, emptied);
    await must('docker', 'stop', '--time=60', ...cluster.brokers);
    await cluster.onDisk(emptied, LOSE_DISK);
    await must('docker', 'start', emptied);
    await cluster.reason(emptied, 'start these hosts');
    await must('docker', 'start', ...cluster.brokers);
    await cluster.reason(emptied, '9876 does not answer');
    expect(await cluster.recover()).toEqual([]);
    await cluster.expectKept(count);
    expect(await tableOf(emptied, TOPIC, { topic: 'by-hand' })).toMatchObject({ writeQueueNums: 12 });
    expect(await usersOf(emptied, 'administrator')).toEqual(['administrator']);
    expect((await request(emptied, CONSUMED, QUEUE))[0].extFields).toMatchObject({ offset: '40' });
  },
);

it('completes the log of a master that seems to have stopped in order', async () => {
  const count = await cluster.fill();
  await must('docker', 'kill', ...cluster.brokers);
  await cluster.onDisk(MASTER, `${LOSE_END} && rm store/abort`);
  expect(await cluster.recover()).toEqual([]);
  await cluster.expectKept(count);
});

it('gives a new group the topics that were made by hand', async () => {
  const { code, output } = await cluster.deploy({
    props: { ...props, groups: 2 },
    topics: { 'by-hand': {} },
  });
  expect(code, output).toBe(0);
  for (const host of [1, 2]) {
    const topic = await tableOf(cluster.container(host, 'broker-b'), TOPIC, { topic: 'by-hand' });
    expect(topic).toMatchObject({ readQueueNums: 12, writeQueueNums: 12 });
  }
});

it('rejects controllers before any stop', async () => {
  const { code, output } = await cluster.deploy({
    props: { hosts: 3, groups: 2, replication: 'controllers' },
  });
  expect(output).toContain("keep replication 'sync' or 'async'");
  expect(output).not.toMatch(/restarting|: created/);
  expect(code).toBe(1);
});

it('starts no broker of a group that has lost all its disks', async () => {
  await must('docker', 'kill', ...cluster.brokers);
  for (const broker of cluster.brokers) await cluster.onDisk(broker, LOSE_DISK);
  await must('docker', 'start', ...cluster.brokers);
  for (const broker of cluster.brokers)
    expect(await cluster.reason(broker, 'does not start empty')).toContain('BROKERS_START_EMPTY=');
});
