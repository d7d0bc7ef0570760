import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { anotherBuild } from '../../test/e2e/support/another-build';
import { containers } from '../../test/e2e/support/containers';
import { provideImages, provideSeries } from '../../test/e2e/support/test-images';
import { KafkaAdmin, kafkaTool } from '../../test/e2e/kafka/administration';
import { askNode, DayTwoCluster, holdBackDiskReport, loseDisks } from './day-two-cluster';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';
import { kafkaClient, roundTrip } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';

const PREFIX = 'e2e-kafka-days';
const [OLD, NEW] = [`${PREFIX}:4.3`, `${PREFIX}:4.4`];
const HOSTS = [1, 2, 3];
const container = (host: number, role: 'broker' | 'controller'): string => `${PREFIX}-kafka-${host}-${role}`;
const SERVERS = HOSTS.flatMap((host) => [container(host, 'controller'), container(host, 'broker')]);
const topics = { orders: { partitions: 8 } };

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.26.30.0/24',
  images: { kafka: OLD },
  version: '4.3',
  settings: FEW_PARTITIONS,
  topics,
});
let admin: KafkaAdmin;
let traffic: Traffic;

const says = (name: string, text: string): Promise<true> =>
  eventually(
    `${name} says ${text}`,
    300,
    async () => (await askNode(name, 'ready')).includes(text) || undefined,
  );

beforeAll(async () => {
  await provideImages();
  await buildFrugalImage(NEW);
  await anotherBuild(
    await provideSeries('4.3', 'kafka'),
    OLD,
    'ENV JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1',
  );
  await cluster.deployed();
  admin = new KafkaAdmin(await cluster.login('administrator'));
  traffic = await Traffic.start(kafkaClient(await cluster.login('app'), 'orders', 1));
});

afterAll(async () => {
  await cluster.remove();
  await run('docker', ['rmi', OLD, NEW]);
});

describe('a Kafka cluster under traffic', () => {
  afterAll(() => admin.close());

  it('rejects a property that Kafka would not start with, before a server stops', async () => {
    const before = await containers(SERVERS);
    const brokerProperties = { ...FEW_PARTITIONS, 'log.retention.hours': 'three' };
    expect(await cluster.refused({ settings: brokerProperties })).toContain(
      'Kafka rejects the properties: Invalid value three for configuration log.retention.hours',
    );
    cluster.change({ settings: FEW_PARTITIONS });
    expect(await containers(SERVERS)).toEqual(before);
  });

  it('takes a new series host by host, the active controller last, and keeps its metadata', async () => {
    const active = (await admin.state()).voters.find(({ leads }) => leads)?.id ?? 0;
    const output = await cluster.deployed({ images: { kafka: NEW }, version: '4.4' });
    const order = [...output.matchAll(/kafka-(\d), controller: replaced/g)].map(([, host]) => Number(host));
    expect(order).toHaveLength(3);
    expect(order.at(-1)).toBe(active - 100);
    expect(output).toContain('finish the upgrade with metadataVersion 4.4');
    expect(await askNode(container(1, 'broker'), 'describe')).toMatch(
      /^Kafka 4\.4\.\d+, broker 1, .* 0 out of sync$/,
    );
  });

  it('upgrades its features in a deploy of their own, and then rejects the previous series', async () => {
    const before = await containers(SERVERS);
    expect(await cluster.deployed({ metadataVersion: '4.4' })).toContain('upgraded the features to 4.4');
    const back = { images: { kafka: OLD }, version: '4.3', metadataVersion: '4.3' };
    expect(await cluster.refused(back)).toContain('Kafka 4.3 cannot read the metadata of 4.4');
    cluster.change({ images: { kafka: NEW }, version: '4.4', metadataVersion: '4.4' });
    expect(await containers(SERVERS)).toEqual(before);
  });

  it('rejects shrinking to one host, and moves nothing', async () => {
    expect(await cluster.refused({ hosts: 1 })).toContain(
      '1 of 3 controllers would be left, which is not a majority',
    );
    await cluster.deployed({ hosts: 3 });
    await expect(eventually('a whole cluster', 120, () => admin.whole())).resolves.toBe(true);
  });

  it('creates and removes a user with its quota, a config, partitions and a replica', async () => {
    const login = await cluster.login('administrator');
    const users = () => kafkaTool(login, 'ConfigCommand', '--describe', '--entity-type', 'users');
    const audit = { partitions: 1, replicationFactor: 2, config: { 'retention.ms': 3_600_000 } };
    await cluster.deployed({ topics: { ...topics, audit }, guest: { producerBytesPerSecond: 1000 } });
    expect(await users()).toMatch(/'guest' are producer_byte_rate=1000/);
    await cluster.deployed({
      topics: { ...topics, audit: { partitions: 2, replicationFactor: 3 } },
      guest: undefined,
    });
    expect(await users()).not.toContain('guest');
    const described = await kafkaTool(login, 'TopicCommand', '--describe', '--topic', 'audit');
    expect(described).toMatch(/PartitionCount: 2\s+ReplicationFactor: 3/);
    expect(described).not.toContain('retention.ms');
    expect(await cluster.refused({ topics: { ...topics, audit } })).toContain('topic audit has 2 partitions');
    cluster.change({ topics });
  });

  it('replaces one host with its disks and another without them', async () => {
    await must('docker', 'rm', '--force', container(1, 'controller'), container(1, 'broker'));
    expect(await cluster.deployed()).not.toContain('formats its disk');
    const lost = [container(2, 'controller'), container(2, 'broker')];
    await loseDisks(NEW, lost);
    await must('docker', 'rm', ...lost);
    await cluster.deployed();
    await expect(eventually('a whole cluster', 120, () => admin.whole())).resolves.toBe(true);
  });

  it('has lost nothing in all that', async () => {
    const { acknowledged, lost } = await traffic.stop();
    expect(acknowledged).toBeGreaterThan(100);
    expect(lost).toEqual([]);
  });
});

describe('an empty disk that should hold data', () => {
  it('keeps a broker waiting that had the only replica, until somebody accepts the loss', async () => {
    await cluster.deployed({ topics: { ...topics, single: { replicationFactor: 1 } } });
    const broker = container(3, 'broker');
    await loseDisks(NEW, [broker]);
    await must('docker', 'start', broker);
    await eventually('the wait', 300, async () => {
      return /would lose all messages of single-\d: attach/.test(await askNode(broker, 'ready')) || undefined;
    });
    const release = await holdBackDiskReport(`${PREFIX}-kafka-3`);
    const accepted = run('docker', ['exec', broker, '/opt/brokers/bin/kafka-format', 'accept-loss']);
    await eventually('the broker', 600, async () => (await askNode(broker, 'ready')) === '' || undefined);
    await release();
    expect((await accepted).output).toContain('all its partitions have a leader');
    expect(await roundTrip(await cluster.login('app'), 'single', { count: 30 })).toEqual({
      sent: 30,
      read: 30,
    });
  });

  it('lets no majority of empty controllers found another cluster', async () => {
    const lost = [container(1, 'controller'), container(2, 'controller')];
    await must('docker', 'kill', container(3, 'controller'));
    await loseDisks(NEW, lost);
    await must('docker', 'start', ...lost);
    for (const name of lost)
      await expect(
        says(name, `no controller is active, and ${PREFIX}-kafka-3 may have metadata`),
      ).resolves.toBe(true);
  });
});
