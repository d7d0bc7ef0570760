/** A cluster without options, and gRPC clients with what `connect` prints. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Login } from '../../examples/rocketmq/clients';
import { eventually, must } from '../../scripts/command';
import { begin, end } from '../../test/e2e/checker/fault';
import { DefaultRocketMq } from '../../test/e2e/defaults/rocketmq-cluster';
import { receiveAll, sendNumbered } from '../../test/e2e/rocketmq/numbered-messages';
import { request, sendTo, untilAllServe, whichever } from '../../test/e2e/rocketmq/servers';
import { rocketMqClient } from '../../test/e2e/traffic/rocketmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { Disks } from '../recovery/disks';

const CONFIGURE = 25;
const STOP_JAVA = 'kill -STOP $(grep -slx java /proc/[0-9]*/comm | cut -d/ -f3)';
const RECOVERY_SECONDS = 600;
const cluster = new DefaultRocketMq({ prefix: 'e2e-mq-defaults', subnet: '172.31.62.0/24' });
const disks = new Disks(cluster);
let login: Login;

const recover = async (): Promise<void> => untilAllServe(await cluster.containers(/./), RECOVERY_SECONDS);
const masterOf = async (group: RegExp): Promise<string> =>
  whichever(await cluster.containers(group), 'master of')(0);

function untilTakesMessage(group: RegExp): Promise<true> {
  const send = async (): Promise<true | undefined> =>
    (await sendTo(await masterOf(group), 'payments')).code === 0 || undefined;
  return eventually('a master takes a message', 120, send);
}

/** Starts `containers` again after the test. */
function restartLater(containers: readonly string[]): void {
  onTestFinished(async () => {
    await must('docker', 'start', ...containers);
    await recover();
  }, 1000 * RECOVERY_SECONDS);
}

beforeAll(async () => {
  await disks.create();
  await cluster.mustApply();
  login = await cluster.login();
}, 1_200_000);

afterAll(async () => {
  await cluster.remove();
  await disks.remove();
});

it('keeps messages for seven days', async () => {
  expect([...new Set(await cluster.readSettings('fileReservedTime'))]).toEqual(['168']);
});

it('names a group whose unread messages or dead letters are near their expiry', async () => {
  await receiveAll(login, 'orders', (await sendNumbered(login, 'read', 32)).length);
  await sendNumbered(login, 'unread', 50);
  for (const topic of ['audit', '%DLQ%audit'])
    expect(await sendTo(await masterOf(/broker-b/), topic)).toMatchObject({ code: 0 });
  expect(await cluster.succeeds('status')).not.toContain('consumer group');
  // No test can wait for the shortest retention that the code accepts. The only log file is never deleted.
  const brokers = await cluster.containers(/broker/);
  const retain = (hours: number): Promise<unknown> =>
    Promise.all(brokers.map((broker) => request(broker, CONFIGURE, {}, `fileReservedTime=${hours}`)));
  await retain(0);
  const status = await cluster.command('status').finally(() => retain(168));
  const output = status.output.replace(/\s+/g, ' ');
  expect(output).toMatch(/consumer group orders has not read messages of topic orders[^:]*: 50 will be/);
  // This group has never connected.
  expect(output).toMatch(/consumer group audit has not read messages [^:]*: 1 will be/);
  expect(output).toMatch(/consumer group audit has unread dead letters in [^:]*: 1 will be/);
});

it('loses no acknowledged message in a power cut of all hosts, even if the masters start last', async () => {
  const { promise: isRecovered, resolve } = Promise.withResolvers<true>();
  const traffic = await Traffic.start(rocketMqClient(login, 'payments', isRecovered));
  const masters = [await masterOf(/broker-a/), await masterOf(/broker-b/)];
  const others = (await cluster.containers(/./)).filter((each) => !masters.includes(each));
  await traffic.goesOn(200);
  const cut = await disks.powerCut().aim(0);
  await begin(cut);
  try {
    await cut.work?.();
    await must('docker', 'start', ...others);
    for (const group of ['broker-a', 'broker-b']) {
      const slaves = others.filter((each) => each.endsWith(group));
      await eventually('a slave is elected', RECOVERY_SECONDS, () => whichever(slaves, 'master of')(0));
    }
  } finally {
    await end(cut);
  }
  await recover();
  resolve(true);
  const { acknowledged, lost } = await traffic.stop();
  console.log(`power cut: ${acknowledged} acknowledged, ${lost.length} lost`);
  expect(lost).toEqual([]);
}, 1_200_000);

it('takes messages in both groups while a host is down', async () => {
  const down = await cluster.containers(/-it-2-/);
  restartLater(down);
  await must('docker', 'kill', ...down);
  for (const group of [/[13]-broker-a/, /[13]-broker-b/]) await untilTakesMessage(group);
  expect(await sendNumbered(login, 'meanwhile', 40)).toHaveLength(40);
}, 1_200_000);

it('acknowledges no message that only the master has', async () => {
  const master = await masterOf(/broker-a/);
  const slaves = (await cluster.containers(/broker-a/)).filter((each) => each !== master);
  const [first = '', second = ''] = slaves;
  restartLater(slaves);
  await must('docker', 'kill', first);
  await untilTakesMessage(/broker-a/);
  // Unlike a paused container, a stopped process gets no moment to answer before it is killed.
  await must('docker', 'exec', second, 'sh', '-c', STOP_JAVA);
  // The master learns that its last slave is gone while this message waits for it.
  const waiting = sendTo(master, 'orders');
  await pause(1000);
  await must('docker', 'kill', second);
  expect.soft((await waiting).code, 'the waiting message').not.toBe(0);
  await pause(10_000);
  expect((await sendTo(master, 'orders')).remark).toContain('in-sync replicas not enough');
}, 1_200_000);
