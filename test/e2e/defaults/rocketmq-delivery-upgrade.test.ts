/** Upgrades two hosts of release 0.7.0 that have backlogs, retries and a FIFO topic of an older release. */
import { setTimeout as pause } from 'node:timers/promises';
import { must, run } from '../../../scripts/command';
import { DeliveryCluster, numbered, PROGRAM } from '../rocketmq/delivery-cluster';
import { request, whichever } from '../rocketmq/servers';
import { EarlierVersion } from '../support/earlier-version';

const [SET_OFFSET, PUT_TOPIC, OFFSETS, PUT_GROUP, DELETE_GROUP, TOPIC, GROUP] = [
  15, 17, 43, 200, 207, 351, 352,
];
const [READ_ONLY, READ_WRITE] = [4, 6];
const SOON = { timeout: 150_000, interval: 2000 };
const SPREAD = 'FIFO topic steps takes messages in several broker groups';
const PARCELS = 12;
const ORDERS = numbered('order', 80);

/** Kills the deploy's command as soon as it has paused the topic. */
const KILL_IN_PAUSE = `
import os, sys
sys.path.insert(0, '/opt/brokers/bin')
import rocketmq_remoting as remoting
master = remoting.master_of('broker-b')
remoting.until(180, 'the pause begins', lambda: remoting.topic_on(master, 'steps')['topicSysFlag'])
os.kill(int(remoting.text_of('/run/rocketmq/change.lock')), 9)
`;

const cluster = new DeliveryCluster({
  prefix: 'e2e-rocket-upgrade',
  subnet: '172.31.172.0/24',
  layout: { hosts: 2, replication: 'async' },
  topics: { steps: { type: 'FIFO' }, labels: { type: 'FIFO' }, orders: {} },
  readers: { shipping: ['steps'], printing: ['labels'], billing: ['orders'], late: ['orders'] },
});
let earlier: EarlierVersion;
let sentSteps = 0;

/** Yields the next step of each parcel in turn. */
function* takeSteps(goesOn: () => boolean): Generator<string> {
  for (; goesOn(); sentSteps += 1) yield `parcel-${sentSteps % PARCELS} ${Math.floor(sentSteps / PARCELS)}`;
}

async function listPermissions(group: string): Promise<number[]> {
  const brokers = await cluster.listBrokers(group);
  const answers = await Promise.all(brokers.map((broker) => request(broker, TOPIC, { topic: 'steps' })));
  return answers.map(([, topic]) => (JSON.parse(topic) as { perm: number }).perm);
}

async function countOffsetHolders(key: string): Promise<number> {
  const answers = await Promise.all(
    (await cluster.listBrokers('a')).map((each) => request(each, OFFSETS, {})),
  );
  return answers.filter(([, table]) => table.includes(`"${key}"`)).length;
}

const findMaster = async (): Promise<string> => whichever(await cluster.listBrokers('a'), 'master of')(0);

beforeAll(async () => {
  earlier = await EarlierVersion.at('2523aad6', { onEngine: false, program: `${PROGRAM}.ts` });
  cluster.use(earlier.compiled(PROGRAM));
  await cluster.mustApply();
  const queues = { readQueueNums: 8, writeQueueNums: 8, topicFilterType: 'SINGLE_TAG', order: true };
  for (const broker of await cluster.listBrokers('b'))
    await request(broker, PUT_TOPIC, { topic: 'steps', defaultTopic: 'TBW102', perm: READ_WRITE, ...queues });
  await cluster.send(
    'steps',
    takeSteps(() => sentSteps < 5 * PARCELS),
  );
  await cluster.send('orders', ORDERS);
  // Outlasts the redelivery of a message whose acknowledgement comes late.
  const billed = await cluster.receive('orders', 'billing', () => false, { seconds: 40 });
  expect(new Set(billed)).toEqual(new Set(ORDERS));
  await cluster.send('labels', ['label 0']);
  await cluster.leaveUnacknowledged('labels', 'printing');
  cluster.useCurrentRelease();
});

afterAll(async () => {
  await cluster.remove();
  earlier.remove();
});

it('leaves a FIFO topic with a backlog as it is, and says which group it waits for', async () => {
  expect(await cluster.outputOf({})).toMatch(new RegExp(`${SPREAD}.* It waits for shipping`));
  expect(await listPermissions('b')).toEqual([READ_WRITE, READ_WRITE]);
  expect((await cluster.brokers('status')).output.replace(/\s+/g, ' ')).toContain(SPREAD);
});

it('makes a group ordered, which still gets the message that it had not acknowledged', async () => {
  const [, group] = await request(await findMaster(), GROUP, { group: 'printing' });
  expect(JSON.parse(group)).toMatchObject({ consumeMessageOrderly: true });
  await cluster.send('labels', ['label 1']);
  const received = await cluster.receive('labels', 'printing', ({ length }) => length >= 2);
  // The redelivery comes from another queue.
  expect(received.sort()).toEqual(numbered('label', 2));
  expect(await cluster.receive('labels', 'printing', () => false, { seconds: 15 })).toEqual([]);
});

it('converts the topic under traffic, also if that deploy is killed, and keeps the order', async () => {
  let state: 'sending' | 'finishing' | 'sent' = 'sending';
  const isComplete = (bodies: readonly string[]): boolean =>
    state === 'sent' && new Set(bodies).size >= sentSteps;
  const receiving = cluster.receive('steps', 'shipping', isComplete, { seconds: 600 });
  const steps = takeSteps(() => state === 'sending');
  const sending = cluster.send('steps', steps, 200).finally(() => (state = 'sent'));
  try {
    const container = `${cluster.settings.prefix}-mq-1-name-server`;
    const killing = run('docker', ['exec', container, 'python3', '-Bc', KILL_IN_PAUSE]);
    const killed = await cluster.apply();
    expect.soft(await killing, killed.output).toMatchObject({ code: 0 });
    expect.soft(killed.code, killed.output).not.toBe(0);
    expect.soft(await cluster.outputOf({})).toContain('converted FIFO topic steps');
    await pause(10_000);
  } finally {
    state = 'finishing';
    await Promise.allSettled([sending, receiving]);
  }
  await sending;
  const taken = [...new Set(await receiving)];
  expect(taken).toHaveLength(sentSteps);
  for (const steps of Map.groupBy(taken, (body) => body.split(' ')[0] ?? ''))
    expect(steps[1]).toEqual(numbered(steps[0], steps[1].length));
  expect([await listPermissions('a'), await listPermissions('b')]).toEqual([
    [READ_WRITE, READ_WRITE],
    [READ_ONLY, READ_ONLY],
  ]);
  await cluster.succeeds('status');
});

it('repeats nothing for a group that had read everything', async () => {
  expect(await cluster.receive('orders', 'billing', () => false, { seconds: 15 })).toEqual([]);
});

it('drops the offsets of a deleted group on the slave too', async () => {
  const master = await findMaster();
  await request(master, PUT_GROUP, {}, JSON.stringify({ groupName: 'own' }));
  await request(master, SET_OFFSET, { consumerGroup: 'own', topic: 'orders', queueId: 0, commitOffset: 1 });
  await expect.poll(() => countOffsetHolders('orders@own'), SOON).toBe(2);
  // This is what mqadmin deleteSubGroup sends.
  await request(master, DELETE_GROUP, { groupName: 'own', cleanOffset: true });
  await expect.poll(() => countOffsetHolders('orders@own'), SOON).toBe(0);
});

it('delivers everything to a late group from a slave that stands in for its master', async () => {
  await must('docker', 'kill', await findMaster());
  expect(await cluster.findMissing('orders', 'late', ORDERS, 150)).toEqual([]);
  expect(await cluster.receive('orders', 'billing', () => false, { seconds: 15 })).toEqual([]);
});
