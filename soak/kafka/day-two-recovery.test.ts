import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { KafkaAdmin, kafkaTool } from '../../test/e2e/kafka/administration';
import { askNode, changeDisk, complaintOf, DayTwoCluster, formatCommand, loseDisks } from './day-two-cluster';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';

const PREFIX = 'e2e-kafka-rescue';
const IMAGE = `${PREFIX}:brief`;
const broker = (host: number): string => `${PREFIX}-kafka-${host}-broker`;
const controller = (host: number): string => `${PREFIX}-kafka-${host}-controller`;
const BROKERS = [1, 2, 3].map(broker);
const CONTROLLERS = [1, 2, 3].map(controller);

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.10.0/24',
  images: { kafka: IMAGE },
  settings: FEW_PARTITIONS,
  topics: { orders: { partitions: 3 }, single: { partitions: 3, replicationFactor: 1 } },
});
let admin: KafkaAdmin;
let hosts: Hosts;

const whole = (): Promise<true> => eventually('a whole cluster', 120, () => admin.whole());
const startTraffic = async (): Promise<Traffic> =>
  Traffic.start(kafkaClient(await cluster.login('app'), 'orders'));

/**
 * Takes brokers down one by one, each after the previous one is fenced. Only the last two have all messages.
 */
async function takeDown(
  traffic: Traffic,
  [first, second, last]: readonly [number, number, number],
  how: string,
) {
  await must('docker', how, broker(first));
  await traffic.goesOn();
  await must('docker', how, broker(second));
  await eventually(
    'the last broker leads alone',
    60,
    async () => / 2 without leader/.test(await askNode(broker(last), 'describe')) || undefined,
  );
  const described = await askNode(broker(last), 'describe');
  await must('docker', how, broker(last));
  return described;
}

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
  admin = new KafkaAdmin(await cluster.login('administrator'));
  hosts = await Hosts.of(cluster.directory, `${PREFIX}-kafka`);
});

afterAll(async () => {
  await admin.close();
  await cluster.remove();
  await run('docker', ['rmi', IMAGE]);
});

it('gives up only what no other broker has, and names that first', async ({ onTestFinished }) => {
  await roundTrip(await cluster.login('app'), 'single', { count: 30 });
  const { partitions } = await admin.state();
  const own = partitions.find(({ topic, leader }) => topic === 'single' && leader === 1)?.partition;
  const client = kafkaClient(await cluster.login('app'), 'orders');
  onTestFinished(() => client.close());
  const traffic = await Traffic.start(client);
  expect
    .soft(await takeDown(traffic, [2, 3, 1], 'kill'))
    .toMatch(/GiB free, .*; cluster: \d+ under-replicated, \d+ under minimum, 2 without leader/);
  await changeDisk(IMAGE, broker(1), 'rm -r ../*');

  await must('docker', 'start', broker(1), broker(2));
  await complaintOf(broker(1), /broker 3 on \S+ may have the newest replica of its partitions/);
  await must('docker', 'start', broker(3));
  await complaintOf(broker(1), new RegExp(`would lose all messages of single-${own}: .* accept-loss$`));
  expect(await formatCommand(broker(1), 'accept-loss')).toBe(
    `loses all messages of single-${own}\nall its partitions have a leader`,
  );

  expect((await traffic.stop()).lost).toEqual([]);
  expect(await cluster.countsOf('single')).toEqual([0, 1, 2].map((each) => (each === own ? 0 : 10)));
  await whole();
  const replicasOf = (all: typeof partitions) =>
    all.map(({ topic, partition, replicas }) => `${topic}-${partition} ${replicas.join()}`).sort();
  expect(replicasOf((await admin.state()).partitions)).toEqual(replicasOf(partitions));
});

it('copies a partition again whose files are gone or empty on the last leader', async () => {
  const traffic = await startTraffic();
  await takeDown(traffic, [1, 2, 3], 'stop');
  await changeDisk(IMAGE, broker(3), 'rm -r orders-0 orders-1/*; truncate --size=0 orders-2/*.log');
  await must('docker', 'start', ...BROKERS);
  await hosts.recover(120);
  expect((await traffic.stop()).lost).toEqual([]);
  expect(await must('docker', 'logs', broker(3))).toMatch(/has lost orders-0, orders-1, orders-2 and waits/);
  await whole();
});

it('recovers the quorum from a stale survivor, with what only the brokers know', async () => {
  const login = await cluster.login('administrator');
  const traffic = await startTraffic();
  await must('docker', 'kill', controller(3));
  await eventually('a later topic', 60, () =>
    kafkaTool(login, 'TopicCommand', '--create', '--if-not-exists', '--topic', 'later'),
  );
  await roundTrip(login, 'later', { count: 30 });
  await loseDisks(IMAGE, [controller(1)]);
  // A controller that has kept its ids but lost its log has lost as much as one with an empty disk.
  await must('docker', 'kill', controller(2));
  await changeDisk(IMAGE, controller(2), 'rm -r __cluster_metadata-0');
  await must('docker', 'start', ...CONTROLLERS);

  await complaintOf(controller(1), /2 of 3 controllers have lost their metadata: .* recover-quorum$/);
  await hosts.recover(120);
  expect(hosts.followed.splice(0).join()).toMatch(
    /newest metadata, from broker [^]*all 3 controllers vote again$/,
  );
  await whole();
  expect((await traffic.stop()).lost).toEqual([]);
  expect(await cluster.countsOf('later')).toEqual([10, 10, 10]);
});

it('recovers from the only host that has kept its disk', async () => {
  const counts = await cluster.countsOf('orders');
  await loseDisks(IMAGE, [controller(1), controller(2), broker(1), broker(2)]);
  await must('docker', 'kill', controller(3), broker(3));
  await must('docker', 'start', ...CONTROLLERS, ...BROKERS);
  await complaintOf(controller(1), /recover-quorum$/);
  expect(await formatCommand(controller(1), 'recover-quorum')).toMatch(/all 3 controllers vote again$/);
  for (const host of [1, 2]) {
    await complaintOf(broker(host), /accept-loss$/);
    expect(await formatCommand(broker(host), 'accept-loss')).toMatch(/^loses all messages of single-\d\n/);
  }
  await whole();
  expect(await cluster.countsOf('orders')).toEqual(counts);
});

it('does not bootstrap a new cluster when all controllers are empty, since brokers have the metadata', async () => {
  const counts = await cluster.countsOf('orders');
  await loseDisks(IMAGE, CONTROLLERS);
  await must('docker', 'start', ...CONTROLLERS);
  await complaintOf(controller(1), /3 of 3 controllers have lost their metadata/);
  await hosts.recover(120);
  await whole();
  expect(await cluster.countsOf('orders')).toEqual(counts);
  expect(await roundTrip(await cluster.login('app'), 'orders')).toEqual({ sent: 6, read: 6 });
});

describe('the last broker of three', () => {
  const [survivor, ...lost] = [1, 2, 3].map((host) => `${PREFIX}-kafka-${host}`) as [string, string, string];
  /** Twice the time after which an isolated broker is paused. */
  const UNPAUSED_MILLISECONDS = 20_000;

  /** Kills the other hosts. Returns a function that counts what a consumer reads from the survivor. */
  async function loseTwoHosts(topic: string): Promise<() => Promise<number>> {
    const login = await cluster.login('administrator');
    await kafkaTool(
      login,
      'TopicCommand',
      '--create',
      `--topic=${topic}`,
      '--replica-assignment=2:3:1,1:2:3',
    );
    await roundTrip(login, topic, { count: 15 });
    await hosts.kill(...lost);
    // While its network container runs, a host refuses connections, which is an answer.
    await must('docker', 'kill', ...lost);
    const words = [`--topic=${topic}`, '--partition=1', '--offset=earliest', '--timeout-ms=15000'];
    return async () =>
      (await kafkaTool(login, 'consumer.ConsoleConsumer', ...words)).match(/^\w+\.0\.\d+$/gm)?.length ?? 0;
  }

  async function expectReturn(topic: string): Promise<void> {
    await cluster.deployed();
    await whole();
    expect(await roundTrip(await cluster.login('administrator'), topic)).toEqual({ sent: 6, read: 6 });
    expect(await cluster.countsOf(topic)).toEqual([11, 10]);
  }

  it('is paused, and serves readers after recover', async () => {
    const countRead = await loseTwoHosts('paused');
    await complaintOf(broker(1), /is paused/);
    expect(await countRead()).toBe(0);
    const output = await cluster.succeeds('recover', survivor, '--yes');
    expect(output).toContain('serves readers');
    await setTimeout(UNPAUSED_MILLISECONDS);
    expect(await countRead()).toBe(7);
    await expectReturn('paused');
  });

  it('keeps serving readers with pauseWhenIsolated: false, which restarts nothing', async () => {
    const before = await containers([...BROKERS, ...CONTROLLERS]);
    await cluster.deployed({ props: { pauseWhenIsolated: false } });
    expect(await containers([...BROKERS, ...CONTROLLERS])).toEqual(before);
    const countRead = await loseTwoHosts('unpaused');
    await setTimeout(UNPAUSED_MILLISECONDS);
    expect(await countRead()).toBe(7);
    expect(await cluster.fails('status')).not.toContain('is paused');
    await expectReturn('unpaused');
  });
});
