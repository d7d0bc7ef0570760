import { mkdirSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { roundTrip } from '../../test/e2e/traffic/kafka';
import { KafkaAdmin, kafkaTool } from '../../test/e2e/kafka/administration';
import { askNode, complaintOf, DayTwoCluster } from './day-two-cluster';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';

const PREFIX = 'e2e-kafka-room';
const IMAGE = `${PREFIX}:brief`;
const [BROKER, CONTROLLER] = [`${PREFIX}-kafka-1-broker`, `${PREFIX}-kafka-1-controller`];
const MIB = 1024 * 1024;
/** Each host has a small file system in memory, which its broker and its controller share. */
const disks = mkdtempSync(join(tmpdir(), 'brokers-disks-'));
const DISKS = [96, 32, 32].map((sizeMiB, index) => ({ sizeMiB, path: join(disks, String(index + 1)) }));
const DISK = join(disks, '1');
/** Starts a partition reassignment as a deploy does, throttled to 1,000 bytes a second. */
const SLOW_MOVE = `
import kafka_cluster, kafka_moves
kafka_moves.MIB = 1000
kafka_moves.throttle({("slow", 0): [1]}, {("slow", 0): [2]})
kafka_cluster.reassign(kafka_moves.broker(), {("slow", 0): [2]})`;
const topics = { orders: { partitions: 1 }, bulk: { partitions: 1 } };

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.11.0/24',
  images: { kafka: IMAGE },
  hosts: 1,
  disks,
  // By default, Kafka takes minutes to delete expired segments.
  settings: {
    ...FEW_PARTITIONS,
    'log.retention.check.interval.ms': 2000,
    'log.segment.delete.delay.ms': 1000,
  },
  topics,
});

const freeMiB = (): number => (statfsSync(DISK).bavail * statfsSync(DISK).bsize) / MIB;
const startsOf = (container: string) => must('docker', 'inspect', '--format={{.State.StartedAt}}', container);
const serves = (container: string) => complaintOf(container, /^$/);

/** Sends messages of 100 KiB at 5 MiB a second. */
async function send(user: 'app' | 'administrator', topic: string, mebibytes: number, ...more: string[]) {
  const amount = ['--num-records', String(mebibytes * 10), '--record-size', '104857', '--throughput', '50'];
  return kafkaTool(await cluster.login(user), 'ProducerPerformance', '--topic', topic, ...amount, ...more);
}

beforeAll(async () => {
  for (const { sizeMiB, path } of DISKS) {
    mkdirSync(path);
    await must('mount', '-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'tmpfs', path);
    for (const role of ['broker', 'controller']) mkdirSync(join(path, role));
  }
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
});

afterAll(async () => {
  await cluster.remove();
  for (const { path } of DISKS) await run('umount', [path]);
  rmSync(disks, { recursive: true });
  await run('docker', ['rmi', IMAGE]);
});

describe('a disk that fills', () => {
  it('stops producers before it is full, and status reports the free space', async () => {
    const started = [await startsOf(BROKER), await startsOf(CONTROLLER)];
    await send('app', 'bulk', 70);
    await complaintOf(BROKER, /^stops all producers, since its disk has \d+ MiB free and needs 40 MiB/);
    expect(freeMiB()).toBeGreaterThan(8);
    expect(await askNode(BROKER, 'describe')).toMatch(/ \d+ MiB free, .*producers stopped for a full disk$/);
    expect((await roundTrip(await cluster.login('app'), 'orders')).error).toMatch(
      /(Cluster|Topic)Authorization/,
    );
    const read = ['--topic', 'bulk', '--num-records', '100', '--group', 'reader'];
    expect(await kafkaTool(await cluster.login('app'), 'ConsumerPerformance', ...read)).toMatch(
      /, [1-9]\d\d, /,
    );
    expect([await startsOf(BROKER), await startsOf(CONTROLLER)]).toEqual(started);
  });

  it('slows the administrator, whom no rule stops', async () => {
    const before = freeMiB();
    const hurry = ['request.timeout.ms=3000', 'delivery.timeout.ms=5000', 'max.block.ms=5000'];
    await send('administrator', 'bulk', 25, '--command-property', ...hurry);
    expect(before - freeMiB()).toBeLessThan(3);
  });

  it('heals by a deploy that only shortens the retention, with no restart', async () => {
    const started = await startsOf(BROKER);
    const bulk = { partitions: 1, config: { 'retention.ms': 1000 } };
    await cluster.deployed({ topics: { ...topics, bulk } });
    await serves(BROKER);
    const login = await cluster.login('app');
    await eventually(
      'a round trip',
      60,
      async () => (await roundTrip(login, 'orders')).read === 6 || undefined,
    );
    expect(await startsOf(BROKER)).toBe(started);
    await cluster.deployed({ topics: { ...topics, bulk: { ...bulk, config: { 'retention.ms': -1 } } } });
    await send('app', 'bulk', 70);
    await complaintOf(BROKER, /^stops all producers/);
  });

  it('keeps the controller running when something else takes the rest, and the broker comes back', async () => {
    const started = await startsOf(CONTROLLER);
    const take = () =>
      run('dd', [
        'if=/dev/zero',
        `of=${DISK}/other`,
        'bs=64K',
        'oflag=append',
        'conv=notrunc',
        `count=${Math.floor((freeMiB() - 3.8) * 16)}`,
      ]);
    await take();
    await eventually('the reserve is free', 120, () => Promise.resolve(freeMiB() > 8 || undefined));
    await take();
    await complaintOf(BROKER, /^has a full disk and waits: only \d MiB are free/);
    await serves(CONTROLLER);
    expect(await startsOf(CONTROLLER)).toBe(started);
  });

  it('heals from that by a deploy with a shorter retention and a lower limit', async () => {
    const bulk = { partitions: 1, config: { 'retention.ms': 1000 } };
    await cluster.deployed({ topics: { ...topics, bulk }, diskFreeLimitMiB: 16 });
    await serves(BROKER);
    for (const user of ['app', 'administrator'] as const) {
      const login = await cluster.login(user);
      await eventually(
        'a round trip',
        60,
        async () => (await roundTrip(login, 'orders')).read === 6 || undefined,
      );
    }
    const users = ['--describe', '--entity-type', 'users', '--entity-type', 'clients'];
    expect(await kafkaTool(await cluster.login('administrator'), 'ConfigCommand', ...users)).not.toContain(
      'rate',
    );
    rmSync(`${DISK}/other`);
  });
});

describe('a single host that grows to three', () => {
  const configsOf = async (...what: string[]) =>
    kafkaTool(await cluster.login('administrator'), 'ConfigCommand', '--describe', '--entity-type', ...what);

  it('moves nothing to disks that it would fill', async () => {
    const login = await cluster.login('administrator');
    await kafkaTool(login, 'TopicCommand', '--create', '--topic', 'undeclared', '--partitions', '1');
    await send('app', 'orders', 20, '--transactional-id', 'app-1');
    expect(await cluster.refused({ hosts: 3, moveMiBPerSecond: 1 })).toMatch(
      /the moves need 20 MiB on the disk of broker 2 on \S+, which has \d+ MiB free and keeps 16 MiB/,
    );
    expect(await askNode(BROKER, 'describe')).toMatch(/cluster: \d+ with a single replica$/);
    expect(await roundTrip(await cluster.login('app'), 'orders')).toEqual({ sent: 6, read: 6 });
  });

  it('gives every topic three replicas at the declared rate, and then a minimum of two', async () => {
    for (const { path } of DISKS) await must('mount', '-o', 'remount,size=96m', path);
    const rate = 'follower.replication.throttled.rate';
    const own = [
      '--alter',
      '--entity-type',
      'brokers',
      '--entity-name',
      '1',
      '--add-config',
      `${rate}=7000000`,
    ];
    await kafkaTool(await cluster.login('administrator'), 'ConfigCommand', ...own);
    const began = Date.now();
    const output = await cluster.deployed();
    expect.soft(Date.now() - began).toBeGreaterThan(20_000);
    expect(output).toMatch(/moved undeclared to broker 2, 3[^]*set min.insync.replicas to 2/);
    const admin = new KafkaAdmin(await cluster.login('administrator'));
    const { partitions } = await admin.state().finally(() => admin.close());
    expect(partitions.filter(({ inSync }) => inSync.length !== 3)).toEqual([]);
    const ofTopics = await configsOf('topics');
    expect(ofTopics).toMatch(/__transaction_state[^]* min.insync.replicas=2/);
    expect(ofTopics).not.toMatch(/throttled|^ *min.insync.replicas=1/m);
    expect((await configsOf('brokers')).match(/(?<=^ *)\S+throttled\S+/gm)).toEqual([`${rate}=7000000`]);
  });

  it('goes on without a broker whose disk something else has filled', async ({ onTestFinished }) => {
    const [full, file] = [`${PREFIX}-kafka-3-broker`, join(disks, '3/other')];
    onTestFinished(() => {
      rmSync(file, { force: true });
    });
    await run('dd', ['if=/dev/zero', `of=${file}`, 'bs=1M', 'count=100']);
    await complaintOf(full, /^has a full disk and waits: .* deploy a shorter retention$/);
    expect(await roundTrip(await cluster.login('app'), 'orders')).toEqual({ sent: 6, read: 6 });
    rmSync(file);
    await serves(full);
  });

  it('reports a slow move that a killed deploy has left, and does not wait for its end', async () => {
    const creation = ['--create', '--topic', 'slow', '--replica-assignment', '1'];
    await kafkaTool(await cluster.login('administrator'), 'TopicCommand', ...creation);
    await send('administrator', 'slow', 15);
    await must('docker', 'exec', '--workdir=/opt/brokers/bin', BROKER, 'python3', '-c', SLOW_MOVE);
    const { output } = await run('docker', ['exec', BROKER, '/opt/brokers/bin/kafka-replicas', 'place']);
    expect(output).toMatch(/^slow-0 must finish an earlier move, with \d+ MiB to copy/);
  });
});
