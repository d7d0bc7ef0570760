import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { GuardedCluster, tableOf } from './guarded-cluster';
import { request, untilAllServe } from '../../test/e2e/rocketmq/servers';

const PREFIX = 'e2e-rocket-kept';
const [PROVIDE_TOPICS, TOPIC, PROVIDE_GROUP, GROUP, CONFIGURE, CONFIGURATION] = [18, 351, 200, 352, 25, 26];
const MIB = 1024 * 1024;
const brokerProperties = { mappedFileSizeCommitLog: 8 * MIB, timerFlushIntervalMs: 3000 };
/** The second host has the slave. A broker's databases reserve 160 MiB. */
const SMALL = [
  ['2-broker-a', 400] as const,
  ...[1, 2, 3].map((host) => [`${host}-name-server`, 100] as const),
];
const cluster = new GuardedCluster({
  prefix: PREFIX,
  subnet: '172.31.73.0/24',
  props: { settings: brokerProperties },
  smallVolumes: Object.fromEntries(SMALL.map(([name, size]) => [`${PREFIX}-mq-${name}-data`, size])),
});
const [MASTER, SLAVE] = cluster.brokers;

async function retentionOf(broker: string): Promise<number> {
  const [, settings] = await request(broker, CONFIGURATION, {});
  return Number(/^fileReservedTime=(\d+)/m.exec(settings)?.[1]);
}

async function percentOf(container: string): Promise<number> {
  return Number(/\d+/.exec(await cluster.onDisk(container, 'df --output=pcent .'))?.[0]);
}

it('changes of an existing topic or consumer group only what the code names', async () => {
  const topic = { readQueueNums: 16, writeQueueNums: 16, perm: 4, order: true };
  const attributes = { '+message.type': 'FIFO', '+reserve.time': '72' };
  const group = {
    retryMaxTimes: 99,
    consumeMessageOrderly: true,
    consumeEnable: false,
    consumeTimeoutMinute: 60,
  };
  for (const broker of cluster.brokers) {
    const topicConfigList = ['kept', 'opened', '%DLQ%kept'].map((topicName) => ({
      topicName,
      ...topic,
      attributes,
    }));
    await request(broker, PROVIDE_TOPICS, {}, JSON.stringify({ topicConfigList }));
    for (const groupName of ['kept', 'patient'])
      await request(broker, PROVIDE_GROUP, {}, JSON.stringify({ groupName, ...group }));
  }
  const { code, output } = await cluster.deploy({
    topics: { kept: {}, opened: { permission: 'read-write', queues: 4 }, fresh: { type: 'DELAY' } },
    consumerGroups: { kept: {}, patient: { retries: 100 }, fresh: {} },
  });
  expect(code, output).toBe(0);
  const kept = { ...topic, attributes: { 'message.type': 'FIFO', 'reserve.time': '72' } };
  for (const broker of cluster.brokers) {
    const topics = ['kept', '%DLQ%kept', 'opened', 'fresh'].map((name) =>
      tableOf(broker, TOPIC, { topic: name }),
    );
    expect(await Promise.all(topics)).toMatchObject([
      kept,
      kept,
      { ...kept, perm: 6, writeQueueNums: 4 },
      { writeQueueNums: 8, perm: 6, attributes: { 'message.type': 'DELAY' } },
    ]);
    const groups = ['kept', 'patient', 'fresh'].map((name) => tableOf(broker, GROUP, { group: name }));
    expect(await Promise.all(groups)).toMatchObject([
      group,
      { ...group, retryMaxTimes: 100 },
      { retryMaxTimes: 16, consumeEnable: true },
    ]);
  }
});

it('keeps a retention raised by hand, and rejects settings that would fail to start', async () => {
  await request(MASTER, CONFIGURE, {}, 'fileReservedTime=720');
  await pause(3000);
  await must('docker', 'kill', MASTER);
  await must('docker', 'start', MASTER);
  await untilAllServe(cluster.brokers, 120);
  expect(await retentionOf(MASTER)).toBe(720);

  const unrelated = await cluster.deploy({
    props: { settings: { ...brokerProperties, traceOn: false } },
  });
  expect(unrelated.code, unrelated.output).toBe(0);
  expect(unrelated.output).toContain('put this into the code: retentionHours: 720');
  expect(await retentionOf(MASTER)).toBe(720);
  const dropped = await cluster.deploy({ props: { retentionHours: 720 } });
  expect(dropped.output).toContain(`add mappedFileSizeCommitLog: ${8 * MIB} to settings`);
  expect(dropped.output).not.toContain('restarting');

  const named = await cluster.deploy({ props: { retentionHours: 48, settings: brokerProperties } });
  expect(named.code, named.output).toBe(0);
  expect(await retentionOf(MASTER)).toBe(48);
});

it('stops writes before the disk of a slave is full, says so, and heals by a shorter retention', async () => {
  // Keeps the small file systems mounted while their containers restart.
  const volumes = SMALL.map(([name]) => `--volume=${PREFIX}-mq-${name}-data:/${name}`);
  const options = ['--detach', `--name=${PREFIX}-holder`, '--network=none', '--entrypoint=sleep'];
  await must('docker', 'run', ...options, ...volumes, cluster.image, '1800');
  const [leading] = await cluster.roles();
  if (leading === SLAVE) {
    await must('docker', 'kill', SLAVE);
    await must('docker', 'start', SLAVE);
    await untilAllServe(cluster.brokers, 120);
  }
  let confirmed = 0;
  for (let sent = 4; sent === 4 && confirmed < 400; confirmed += sent) {
    sent = await cluster.send(MASTER, 4, MIB);
    await pause(200);
  }
  expect(await percentOf(SLAVE)).toBeLessThan(97);
  expect(await cluster.reason(SLAVE, '% full')).toContain('deploy a shorter retentionHours');
  const first = `test -e store/commitlog/${'0'.repeat(20)} && echo kept`;
  expect(await cluster.onDisk(SLAVE, first)).toContain('kept');

  // On a machine, a controller shares its disk with the brokers. The deploy needs the controllers to hold
  // elections even then.
  for (const host of [1, 2, 3]) {
    const fill = 'head -c $((92 - $(df -m --output=used . | tail -1)))M /dev/zero >filler';
    await cluster.onDisk(cluster.container(host, 'name-server'), fill);
  }
  for (const broker of cluster.brokers) await cluster.onDisk(broker, "touch -d '-5 hours' store/commitlog/*");
  const { code, output } = await cluster.deploy({ props: { retentionHours: 4, settings: brokerProperties } });
  expect(code, output).toBe(0);
  await untilAllServe(cluster.brokers, 180);
  expect(await percentOf(SLAVE)).toBeLessThan(86);
  await cluster.expectKept(confirmed);
});
