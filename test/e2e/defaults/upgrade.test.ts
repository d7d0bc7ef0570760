/** Upgrades three brokers of release 0.7.0 that have backlogs, and then takes a queue's replicas away. */
import { setTimeout as pause } from 'node:timers/promises';
import { must } from '../../../scripts/command';
import { EarlierVersion } from '../support/earlier-version';
import { expectNoLoss, SteadyTraffic } from '../support/steady-traffic';
import { DefaultCluster, PROGRAM } from './default-cluster';

const RELEASE = '2523aad6';
const SOON = { timeout: 60_000, interval: 500 };
const BACKLOGS = [
  { queue: 'orders', vhost: '/', count: 300 },
  { queue: 'bounded', vhost: '/', count: 4 },
  { queue: 'mail', vhost: '/', count: 70 },
  { queue: 'reports', vhost: 'team', count: 20 },
  { queue: 'tasks', vhost: 'jobs', count: 50 },
];
const CLASSIC = { default_queue_type: 'classic' };
const OF_CLIENTS = BACKLOGS.slice(2);

const cluster = new DefaultCluster({ prefix: 'e2e-defaults-upgrade', subnet: '172.31.55.0/24' });
let earlier: EarlierVersion;

const listStarts = (): Promise<string> =>
  must('docker', 'inspect', '--format={{.State.StartedAt}}', ...[1, 2, 3].map((host) => cluster.host(host)));

async function expectBacklogs(): Promise<void> {
  for (const { queue, vhost } of OF_CLIENTS) await cluster.declare(queue, vhost);
  for (const { queue, vhost, count } of BACKLOGS)
    expect(await cluster.count(queue, vhost), queue).toBe(count);
}

beforeAll(async () => {
  earlier = await EarlierVersion.at(RELEASE, { onEngine: false, program: `${PROGRAM}.ts` });
  cluster.use(earlier.compiled(PROGRAM));
  await cluster.mustApply();
  for (const { queue, vhost } of OF_CLIENTS) await cluster.declare(queue, vhost);
  for (const { queue, vhost, count } of BACKLOGS) await cluster.publish(queue, count, vhost);
  cluster.useCurrentRelease();
});

afterAll(async () => {
  await cluster.remove();
  earlier.remove();
});

it('stops before any change while clients have classic queues, and prints the line to add', async () => {
  const starts = await listStarts();
  const error = await cluster.errorOf({});
  expect(error).toContain('mail in vhost / (classic), reports in vhost team (classic)');
  expect(error).toContain("settings: { default_queue_type: 'classic' }");
  expect(await listStarts()).toBe(starts);
  await expectBacklogs();
});

it('upgrades with that line, keeps all backlogs, and lets clients declare their queues', async () => {
  const traffic = new SteadyTraffic(await cluster.outputs(), 'failed');
  await traffic.goesOn();
  cluster.change({ options: { settings: CLASSIC } });
  await cluster.mustApply();
  await traffic.goesOn();
  await expectNoLoss(`an upgrade from ${RELEASE}`, traffic);
  await expectBacklogs();
  expect((await cluster.plan()).output).toContain('No changes.');
});

it('keeps all backlogs when a rolling restart is killed and its change is reverted', async () => {
  cluster.change({ options: { settings: { ...CLASSIC, consumer_timeout: 600_000 } } });
  await cluster.deployUntil(/: restarting[^]*: restarting/);
  cluster.change({ options: { settings: CLASSIC } });
  await cluster.mustApply();
  await expectBacklogs();
  expect((await cluster.plan()).output).toContain('No changes.');
});

it.each([BACKLOGS[0], BACKLOGS[4]].flatMap((each) => each ?? []))(
  'keeps the backlog of the deployed queue $queue when its consumer crashes',
  async ({ queue, vhost, count }) => {
    await cluster.crashOn(queue, vhost);
    await expect.poll(() => cluster.count(queue, vhost), SOON).toBe(count);
  },
);

it('delivers the dead letters of a deployed queue whose target had no leader', async () => {
  const onReplicas = (action: string): Promise<string> =>
    cluster.evaluate(
      '{ok, Queue} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"due">>}), ' +
        `[ok = ra:${action}(quorum_queues, {element(1, amqqueue:get_pid(Queue)), Node}) || Node <- [node() | nodes()]].`,
    );
  await onReplicas('stop_server');
  expect(await cluster.publish('wait', 200)).toBe(200);
  await pause(6000);
  await onReplicas('restart_server');
  await expect.poll(() => cluster.count('due'), SOON).toBeGreaterThanOrEqual(200);
});

it('replicates the queues of clients once their classic queues and the line are gone', async () => {
  for (const { queue, vhost } of OF_CLIENTS)
    await cluster.onChannel(vhost, (each) => each.queueDelete(queue));
  // The manual's step for clients that repeat the arguments of declared queues.
  await cluster.rabbitmqctl('update_vhost_metadata', '/', '--default-queue-type', 'quorum');
  cluster.change({ options: {} });
  await cluster.mustApply();
  await cluster.declare('reports', 'team');
  expect(await cluster.describe('reports', 'team')).toBe('quorum on 3');
});
