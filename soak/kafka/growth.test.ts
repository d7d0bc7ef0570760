// Grows a cluster with data from one host to six in three zones, and checks what clients see at each size.
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, run } from '../../scripts/command';
import { backupsOf, Saved } from '../../test/e2e/backup/saved';
import { KafkaAdmin, kafkaTool, PartitionState } from '../../test/e2e/kafka/administration';
import { FAIL_OVER_SETTINGS, runJob } from '../../test/e2e/kafka/client-process';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';
import { commitOffsets, readOffsets } from '../../test/e2e/kafka/group-offsets';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { DayTwoCluster } from './day-two-cluster';

const PREFIX = 'e2e-kafka-growth';
const [IMAGE, GROUP] = [`${PREFIX}:brief`, `${PREFIX}-kafka`];
const ZONES = 3;
const OFFSETS = {
  'billing sales-eu': [4, 7, 2, 9],
  'audit sales-eu': [8, 1, 5, 3],
  'billing ledger': [6, 11],
};
const [SLOW_WRITES, SLOW_READS] = [30_000, 50_000];
const ALL = { topics: ['*'], groups: ['*'], operations: ['All'] } as const;

const backupTo = Saved.folder();
const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.143.0/24',
  images: { kafka: IMAGE },
  hosts: 1,
  zones: ZONES,
  backupTo,
  settings: { ...FEW_PARTITIONS, 'log.retention.hours': 72, 'log.retention.check.interval.ms': 2000 },
  props: {
    topics: 'made-by-clients',
    extraLines: ['# From the old server', 'num.partitions = 4', 'message.max.bytes=200000'],
  },
  topics: {
    orders: { partitions: 5 },
    ledger: { partitions: 2, config: { 'retention.ms': 7 * 86_400_000 } },
    recent: {},
    expired: {},
    single: { partitions: 2, replicationFactor: 1 },
  },
  users: {
    shop: {
      acls: [
        { topics: ['sales-*'], operations: ['Create', 'Read', 'Write'] },
        { topics: ['other'], operations: ['Write'] },
        { topics: ['sales-closed*'], operations: ['Write'], deny: true },
        { topics: ['sales-secret'], operations: ['Read'], deny: true },
        { groups: ['shop-*'], operations: ['Read'] },
        { groups: ['shop-old'], operations: ['Read'], deny: true },
      ],
    },
  },
});

const tool = async (name: string, line: string): Promise<string> =>
  kafkaTool(await cluster.login('administrator'), name, ...line.split(' '));
const offsets = async () => readOffsets(await cluster.login('administrator'), 'sales-eu', 'ledger');

async function runAsAdministrator(line: string): Promise<readonly string[]> {
  return runJob(await cluster.login('administrator'), line);
}

async function listPartitions(): Promise<readonly PartitionState[]> {
  const admin = new KafkaAdmin(await cluster.login('administrator'));
  return (await admin.state().finally(() => admin.close())).partitions;
}

/** Lists the records of a declared topic, of one that a client has made, and of one with a single replica. */
async function listRecords(): Promise<readonly string[]> {
  const records: string[] = [];
  for (const topic of ['ledger', 'sales-us', 'single'])
    records.push(...(await runAsAdministrator(`list ${topic}`)));
  return records.sort();
}

/** Deploys while clients write, and expects that all records and offsets stay. */
async function resize(hosts: number, rebalance = false): Promise<void> {
  const before = [await listRecords(), await offsets()];
  const traffic = await Traffic.start(kafkaClient(await cluster.login('app'), 'orders'));
  const output = await cluster.outputOf({ hosts, props: { ...cluster.settings.props, rebalance } });
  await expectNoLoss(`${hosts} hosts`, traffic);
  expect([await listRecords(), await offsets()]).toEqual(before);
  expect(output).not.toContain('To keep them available');
}

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
  await runAsAdministrator('fill ledger 200 10000 5 commit');
  await runAsAdministrator('fill sales-us 300 10000 0 plain');
  await runAsAdministrator('fill single 50 10000 0 plain');
  await roundTrip(await cluster.login('shop'), 'sales-eu', { count: 40 });
  await commitOffsets(await cluster.login('administrator'), OFFSETS);
  await cluster.succeeds('backup', 'now');
});

afterAll(async () => {
  await cluster.remove();
  rmSync(backupTo, { recursive: true });
  await run('docker', ['rmi', IMAGE]);
});

describe('one host that grows to three', () => {
  beforeAll(() => resize(3));

  it('has three replicas of all topics but the one that declares a single replica', async () => {
    const counts = (await listPartitions()).map(({ topic, inSync }) => `${topic} ${inSync.length}`);
    const replicated = ['__consumer_offsets', '__transaction_state', 'expired', 'ledger', 'orders', 'recent'];
    expect([...new Set(counts)].sort()).toEqual([
      ...[...replicated, 'sales-eu', 'sales-us'].map((topic) => `${topic} 3`),
      'single 1',
    ]);
    expect(await offsets()).toEqual(OFFSETS);
    expect(await listRecords()).toHaveLength(550);
  });

  it('serves groups and transactions without its first host', async () => {
    const [hosts, first] = [await Hosts.of(cluster.directory, GROUP), `${GROUP}-1`];
    await hosts.kill(first);
    await eventually('new leaders', 60, async () => {
      return (await listPartitions()).every(({ leader }) => leader !== 1) || undefined;
    });
    await runAsAdministrator('fill ledger 20 100 0 commit');
    expect(await runAsAdministrator('list ledger')).toHaveLength(220);
    expect(await offsets()).toEqual(OFFSETS);
    await hosts.start([first]);
    await hosts.recover(180);
  });

  it('lets a user with Create make a topic by using it, with the partitions of extraLines', async () => {
    const shop = await cluster.login('shop');
    expect(await roundTrip(shop, 'sales-new', { group: 'shop-new' })).toEqual({ sent: 6, read: 6 });
    const impatient = { ...shop, settings: { 'max.block.ms': '10000' } };
    expect((await roundTrip(impatient, 'other')).error).toContain('TopicAuthorizationException');
    const made = (await listPartitions()).filter(({ topic }) => ['sales-new', 'other'].includes(topic));
    expect(made.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3, 3]);
  });

  it.each([
    ['sales-closed-2025', 'shop-new', 0, 'TopicAuthorizationException'],
    ['sales-secret', 'shop-new', 6, 'TopicAuthorizationException'],
    ['sales-new', 'shop-old', 6, 'GroupAuthorizationException'],
  ])('denies what a wider rule allows: topic %s, group %s', async (topic, group, sent, error) => {
    const result = await roundTrip(await cluster.login('shop'), topic, { group });
    expect(result).toEqual({ sent, read: 0, error: expect.stringContaining(error) as string });
  });

  it('limits the size of a message as extraLines says', async () => {
    await runAsAdministrator('fill sales-new 1 190000 0 plain');
    await expect(runAsAdministrator('fill sales-new 1 210000 0 plain')).rejects.toThrow(
      'RecordTooLargeException',
    );
  });

  it('deletes what is older than the default retention, unless the topic has its own', async () => {
    await runAsAdministrator('fill recent 30 100 2 plain');
    await runAsAdministrator('fill expired 30 100 4 plain');
    await expect
      .poll(() => runAsAdministrator('list expired'), { timeout: 120_000, interval: 3000 })
      .toEqual([]);
    expect(await runAsAdministrator('list recent')).toHaveLength(30);
    expect((await runAsAdministrator('list ledger')).length).toBeGreaterThanOrEqual(200);
  });

  it("restores the single host's backup, and skips no message of a deleted topic", async () => {
    const id = (await backupsOf(cluster)).find(({ reason }) => reason === 'command')?.id ?? '';
    await commitOffsets(await cluster.login('administrator'), { 'billing ledger': [30, 2] });
    await tool('TopicCommand', '--delete --topic sales-eu');
    const output = await cluster.succeeds('restore', GROUP, '--at', id, '--yes');
    expect(output).toContain('group billing on topic ledger: by 24, and gets those messages again');
    expect(output).toContain('group billing on topic ledger: by 9, and skips those messages');
    const empty = [0, 0, 0, 0];
    expect(await offsets()).toEqual({ ...OFFSETS, 'billing sales-eu': empty, 'audit sales-eu': empty });
    expect(await roundTrip(await cluster.login('shop'), 'sales-eu')).toEqual({ sent: 6, read: 6 });
    const restored = (await listPartitions()).filter(({ topic }) => topic === 'sales-eu');
    expect(restored.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3, 3]);
  });

  it('slows a user to its own quota, and to the default for the limits that it leaves out', async () => {
    const { props, users } = cluster.settings;
    await cluster.deployed({
      props: { ...props, defaultQuota: { producerBytesPerSecond: SLOW_WRITES, requestPercentage: 200 } },
      topics: { ...cluster.settings.topics, bulk: { partitions: 3 } },
      users: {
        ...users,
        reports: { quota: { consumerBytesPerSecond: SLOW_READS }, acls: [ALL] },
        loader: { quota: { producerBytesPerSecond: 100_000_000 }, acls: [ALL] },
      },
    });
    /** Returns the longest time for which a broker has told the client to wait. */
    const measureThrottle = async (user: string, name: string, line: string): Promise<number> => {
      const login = { ...(await cluster.login(user)), settings: FAIL_OVER_SETTINGS };
      const output = await kafkaTool(login, name, '--topic=bulk', '--print-metrics', ...line.split(' '));
      expect(output).toMatch(/record-error-total:\S+\s+: 0\.0|records-consumed-total:\S+\s+: \d{4}/);
      return Number(/throttle-time-max:\S+\s+: ([\d.]+)/.exec(output)?.[1]);
    };
    const write = (user: string) =>
      measureThrottle(user, 'ProducerPerformance', '--num-records=2000 --record-size=1000 --throughput=-1');
    const read = (user: string) =>
      measureThrottle(user, 'ConsumerPerformance', '--num-records=4000 --timeout=60000');
    expect(await write('loader')).toBe(0);
    expect(await write('reports')).toBeGreaterThan(0);
    expect(await read('loader')).toBe(0);
    expect(await read('reports')).toBeGreaterThan(0);
  });
});

describe('a cluster in three zones', () => {
  /** Expects a replica in each zone. Returns the number of these replicas on each broker. */
  async function countSpreadReplicas(hosts: number): Promise<readonly number[]> {
    const replicated = (await listPartitions()).filter(({ replicas }) => replicas.length > 1);
    const zonesOf = (brokers: readonly number[]): number => new Set(brokers.map((id) => id % ZONES)).size;
    expect(replicated.filter(({ inSync }) => zonesOf(inSync) < ZONES)).toEqual([]);
    const all = replicated.flatMap(({ replicas }) => replicas);
    expect(Math.max(...all)).toBe(hosts);
    return Array.from({ length: hosts }, (_, index) => all.filter((id) => id === index + 1).length);
  }

  it('evens out the replicas on six hosts with rebalance, and keeps one in each zone', async () => {
    await resize(6, true);
    const counts = await countSpreadReplicas(6);
    // The topic with a single replica is not counted here, but it is by the deploy.
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(3);
  });

  it('keeps one in each zone when it shrinks to four hosts', async () => {
    await resize(4, true);
    const [first = 0, second, third, fourth = 0] = await countSpreadReplicas(4);
    expect([second, third]).toEqual([first + fourth, first + fourth]);
    expect(await cluster.succeeds('status')).toContain('healthy');
  });
});
