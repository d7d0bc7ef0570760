import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { consume, consumerOptionsOf, Login, optionsOf, send } from '../../../examples/rocketmq/clients';
import { eventually } from '../../../scripts/command';
import type { MonitoredPlace } from '../apps/monitored-stack';
import { fillDisk } from '../rocketmq/checked';
import { request, sendTo, whichever } from '../rocketmq/servers';
import { rocketMqClient, SILENT } from '../traffic/rocketmq';
import { Traffic } from '../traffic/traffic';
import { hold } from './faults';
import { expectJsonLogs, expectOneRoll, kill } from './java-servers';
import { Watched } from './watched';

const PREFIX = 'e2e-watched-rocketmq';
const CLUSTER = `${PREFIX}-rocketmq`;
const on = (service: string, ...hosts: number[]): string[] =>
  hosts.map((number) => `${CLUSTER}-${number}-${service}`);
const BROKERS = on('broker-a', 1, 2);
const SERVERS = [...BROKERS, ...on('name-server', 1, 2, 3), ...on('proxy', 1, 2, 3)];
const [master, slave] = [whichever(BROKERS, 'master of'), whichever(BROKERS, 'slave of')];
const CONFIGURE = 25;

const watched = new Watched<MonitoredPlace>(
  { prefix: PREFIX, subnet: '172.27.143.0/24', isWatched: false },
  'watched-rocketmq',
);
let login: Login;

async function publish(topic: string, count: number): Promise<void> {
  const producer = new Producer({ ...optionsOf(login, topic), logger: SILENT });
  await producer.startup();
  for (let number = 0; number < count; number++) await send(producer, { topic, body: Buffer.from('order') });
  await producer.shutdown();
}

beforeAll(async () => {
  await watched.mustApply();
  const { endpoint, password } = await watched.outputs<Omit<Login, 'user'>>();
  login = { endpoint, password, user: 'app' };
});

afterAll(() => watched.remove());

it('rolls once for watch, and loses nothing', { timeout: 1_500_000 }, async () => {
  await expectOneRoll(watched, rocketMqClient(login, 'orders'), SERVERS);
  await watched.calm();
  await expectJsonLogs(SERVERS);
});

it('has data in every panel', async () => {
  const traffic = await Traffic.start(rocketMqClient(login, 'orders'));
  await watched.expectDashboard(CLUSTER).finally(() => traffic.stop());
});

it('tells of a group whose consumers are gone, and of one that fails', async () => {
  const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, 'poison', 'poison'), logger: SILENT });
  await consumer.startup();
  let isOpen = true;
  const failing = Array.from({ length: 8 }, () =>
    consume(
      consumer,
      () => Promise.reject(new Error('poison')),
      () => isOpen,
    ),
  );
  onTestFinished(async () => {
    isOpen = false;
    await Promise.all(failing);
    await consumer.shutdown();
  });
  await publish('orders', 120);
  await publish('poison', 8);

  expect((await watched.fires('ConsumerLag')).annotations['summary']).toMatch(/orders is 1\d\d messages/);
  expect((await watched.fires('DeadLetters')).labels['consumer_group']).toBe('poison');
});

it('tells of a master that is read-only, and of a slave with a full disk', async () => {
  const leader = await master(0);
  const stopped = (broker: string): Promise<true> =>
    eventually(`WritesStopped for ${broker}`, 180, async () => {
      const alerts = (await watched.firing()).filter(({ name }) => name === 'WritesStopped');
      return alerts.some(({ labels }) => broker === `${labels['host']}-${labels['service']}`) || undefined;
    });
  await hold(fillDisk('full disk', slave));
  await request(leader, CONFIGURE, {}, 'brokerPermission=4');
  await Promise.all([stopped(leader), stopped(await slave(0))]);
  expect((await sendTo(leader, 'orders')).code).not.toBe(0);
});

it('shows no secret', () => watched.expectNoSecrets());

it('tells of a lost copy, of a group without a master, and of controllers without a majority', async () => {
  const leader = await master(0);
  await kill(await slave(0));
  expect((await watched.fires('InSyncSetShrunk', 240)).annotations['summary']).toBe(
    'broker-a has only 1 of 2 copies in sync',
  );
  await kill(leader, ...on('name-server', 1, 2));
  expect((await watched.fires('BrokerGroupWithoutMaster')).labels['broker_group']).toBe('broker-a');
  await watched.fires('NoActiveController');
});
