// Follows "Kafka with ZooKeeper" of docs/moving.md.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { MirroredSettings } from '../../test/e2e/apps/mirrored-kafka';
import { Deployment } from '../../test/e2e/support/deployment';
import { provideImages } from '../../test/e2e/support/test-images';
import { roundTrip } from '../../test/e2e/traffic/kafka';
import { kafkaTool } from '../../test/e2e/kafka/administration';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { ZooKeeperMode } from './zookeeper-mode';

const PREFIX = 'e2e-kmi';
/** Gives the old broker an address that containers reach. */
const OLD_NETWORK = 'e2e-old-kafka';
const [OLD, CONTROLLER, ZOOKEEPER_PORT] = ['172.29.188.1:19092', '127.0.0.1:19093', 12_181];
const ZOOKEEPER = `zookeeper.connect=127.0.0.1:${ZOOKEEPER_PORT}`;
const BROKER = [
  `listeners=PLAINTEXT://${OLD}`,
  'offsets.topic.replication.factor=1',
  'offsets.topic.num.partitions=1',
];
const ZOOKEEPER_BROKER = [...BROKER, 'broker.id=1', ZOOKEEPER, 'inter.broker.protocol.version=3.9'];
const GROUPS = 'consumer.group.ConsumerGroupCommand';
const WITHOUT_LOGIN: KafkaLogin = {
  servers: OLD,
  user: '',
  password: '',
  settings: { 'security.protocol': 'PLAINTEXT' },
};

const old = new ZooKeeperMode();
const deployment = new Deployment<MirroredSettings>(
  { prefix: PREFIX, subnet: '172.29.187.0/24' },
  'mirrored-kafka',
);

const tool = (login: KafkaLogin, name: string, words: string): Promise<string> =>
  kafkaTool(login, name, ...words.split(' '));

/** Waits until `billing` has this offset in `orders`, which ends at `end`. */
async function expectOffsets(login: KafkaLogin, offset: number, end: number): Promise<void> {
  await eventually(`offset ${offset} of ${end}`, 180, async () => {
    expect(await tool(login, GROUPS, '--describe --group billing')).toMatch(
      new RegExp(`orders +0 +${offset} +${end} `),
    );
    return true;
  });
}

const consumeUpTo = (login: KafkaLogin, offset: number): Promise<string> =>
  tool(login, GROUPS, `--reset-offsets --group billing --topic orders --to-offset ${offset} --execute`);
const logins = (): Promise<Record<'new' | 'far', KafkaLogin>> => deployment.outputs();

beforeAll(async () => {
  await provideImages();
  await must('docker', 'network', 'rm', '--force', OLD_NETWORK);
  await must('docker', 'network', 'create', '--subnet=172.29.188.0/24', OLD_NETWORK);
  await old.install();
  await old.startZooKeeper(ZOOKEEPER_PORT);
  await old.startKafka('broker', ZOOKEEPER_BROKER);
  await tool(WITHOUT_LOGIN, 'TopicCommand', '--create --topic orders --partitions 1');
  expect(await roundTrip(WITHOUT_LOGIN, 'orders')).toEqual({ sent: 6, read: 6 });
  await consumeUpTo(WITHOUT_LOGIN, 6);
});

afterAll(async () => {
  await Promise.all([old.remove(), deployment.remove()]);
  await must('docker', 'network', 'rm', OLD_NETWORK);
});

describe('a mirror', () => {
  it('reports a source that rejects its credentials', async () => {
    expect(await deployment.errorOf({ old: OLD, hasLogin: true })).toContain(
      `the source ${OLD} cannot be read`,
    );
  });

  it('copies records and offsets of a cluster with ZooKeeper, and writes nothing there', async () => {
    await deployment.outputOf({ hasLogin: false });
    await expectOffsets((await logins()).new, 6, 6);
    expect(await tool(WITHOUT_LOGIN, 'TopicCommand', '--list --exclude-internal')).toBe('orders');
    expect((await deployment.command('status')).code).toBe(0);
  });

  it('goes on after a restart, without a duplicate', async () => {
    expect((await deployment.brokers('restart', `${PREFIX}-new-mirror-old`)).code).toBe(0);
    await roundTrip(WITHOUT_LOGIN, 'orders');
    await consumeUpTo(WITHOUT_LOGIN, 12);
    await expectOffsets((await logins()).new, 12, 12);
  });

  it('leaves with its user, and another one fills a second cluster of the stack', async () => {
    await deployment.outputOf({ old: undefined, hasSecond: true });
    const { new: near, far } = await logins();
    await expectOffsets(far, 12, 12);
    expect(await tool(near, 'AclCommand', '--list')).not.toContain('mirror-old');
    expect((await deployment.leftovers()).join()).not.toContain('mirror-old');
    await deployment.remove();
  });
});

describe('a migration in place', () => {
  it('ends without ZooKeeper, and keeps records and offsets', async () => {
    const before = await tool(WITHOUT_LOGIN, GROUPS, '--describe --group billing');
    const end = Number(/orders +0 +(\d+) +\1 /.exec(before)?.[1]);
    const told = await old.tool(
      'org.apache.zookeeper.ZooKeeperMain',
      '-server',
      `127.0.0.1:${ZOOKEEPER_PORT}`,
      'get',
      '/cluster/id',
    );
    const [, clusterId] = /"id":"([^"]+)"/.exec(told) ?? [];
    const quorum = [
      `controller.quorum.voters=3000@${CONTROLLER}`,
      'controller.listener.names=CONTROLLER',
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    ];
    const controller = [
      'process.roles=controller',
      'node.id=3000',
      `listeners=CONTROLLER://${CONTROLLER}`,
      ...quorum,
    ];
    const migrating = 'zookeeper.metadata.migration.enable=true';
    await old.startKafka(
      'controller',
      [...controller, migrating, ZOOKEEPER, 'inter.broker.listener.name=PLAINTEXT'],
      clusterId,
    );
    await old.startKafka('broker', [...ZOOKEEPER_BROKER, migrating, ...quorum]);
    await old.awaitLog('controller', /Completed migration of metadata/);
    await old.startKafka('broker', [...BROKER, 'process.roles=broker', 'node.id=1', ...quorum]);
    await old.startKafka('controller', controller);
    await old.stop('zookeeper');
    expect(await roundTrip(WITHOUT_LOGIN, 'orders')).toEqual({ sent: 6, read: 6 });
    await expectOffsets(WITHOUT_LOGIN, end, end + 6);
  });
});
