// A cluster with two broker groups of two replicas on three hosts. The life cycle has one
// group, which hides whatever must add up over the groups, or reach all of them.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { backupsOf } from '../../test/e2e/backup/saved';
import { SmallFolder } from '../../test/e2e/backup/small-folder';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { Login } from '../../test/e2e/contract/row';
import { LIMIT_MILLISECONDS } from '../../test/e2e/contract/step';
import { followPage, readBacklogs } from '../../test/e2e/life-cycle/everyday';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { receiveAll, sendNumbered } from '../../test/e2e/rocketmq/numbered-messages';
import { request, sendTo, storedIn, untilAllServe, whichever } from '../../test/e2e/rocketmq/servers';
import { takeAway } from '../../test/e2e/support/take-away';

const [CONFIGURE, RUNTIME, SEND_BACK] = [25, 28, 36];
const QUEUES = { first: 3, raised: 5 };
let cluster: DeployedRow;
let folder: SmallFolder;
let app: Login;

beforeAll(async () => {
  folder = await SmallFolder.create('e2e-backups-groups');
  cluster = await DeployedRow.of('rocketmq', {
    prefix: 'e2e-groups',
    subnet: '172.31.141.0/24',
    users: ['app', 'shop'],
    props: { copies: 2, groups: 2 },
    orders: { queues: QUEUES.first },
    billing: { alarm: { consumerLag: 10_000, deadLetters: 1 } },
    backupTo: folder.path,
    isWatched: true,
  });
  cluster.releaseBackupKey();
  await cluster.mustApply();
  app = await cluster.loginOf('app');
  const first = await sendNumbered(app, 'first', 40);
  expect(await receiveAll(app, 'billing', first.length)).toEqual(first);
}, LIMIT_MILLISECONDS);

afterAll(() => takeAway(cluster).finally(() => folder.remove()));

async function listBrokers(group: string): Promise<readonly string[]> {
  const names = await must('docker', 'ps', '--format={{.Names}}', `--filter=name=^${cluster.group}-`);
  return names.split('\n').filter((name) => name.endsWith(`-broker-${group}`));
}

const findMaster = async (group: string): Promise<string> =>
  whichever(await listBrokers(group), 'master of')(0);
const follow = (title: string): Promise<string> => followPage(cluster, title, 'rocketmq');

async function readLag(): Promise<number> {
  const { largest = [] } = (await readBacklogs(cluster)) ?? {};
  return largest.find((each) => 'topic' in each && each.topic === 'orders')?.messages ?? 0;
}

/** A send whose confirmation was late is repeated, so the brokers may store more than was sent. */
async function countStored(groups: string, queues: number): Promise<number[]> {
  return Promise.all(
    groups.split('').map(async (group) => storedIn(await findMaster(group), 'orders', queues)),
  );
}

const addUp = (counts: readonly number[]): number => counts.reduce((sum, count) => sum + count, 0);

it('adds up the lag and the dead letters of all groups, for the alarm, status and the tools', async () => {
  const monitoring = new MonitoringHost(cluster);
  const before = addUp(await countStored('ab', QUEUES.first));
  await sendNumbered(app, 'backlog', 10_400);
  for (const [group, count] of Object.entries({ a: 1, b: 2 })) {
    const master = await findMaster(group);
    for (let dead = 0; dead < count; dead++) {
      const [, offset] = /"commitLogMaxOffset":"(\d+)"/.exec((await request(master, RUNTIME, {}))[1]) ?? [];
      await sendTo(master, 'orders');
      const failure = { offset, group: 'billing', originTopic: 'orders', delayLevel: -1, unitMode: false };
      expect((await request(master, SEND_BACK, failure))[0].code).toBe(0);
    }
  }
  const stored = await countStored('ab', QUEUES.first);
  expect(Math.max(...stored), 'no group reaches the threshold alone').toBeLessThan(10_000);
  const lag = addUp(stored) - before;

  const listSummaries = async (): Promise<string> =>
    (await monitoring.firing()).map(({ annotations }) => annotations['summary']).join('\n');
  for (const summary of [
    `Consumer group billing is ${lag} messages behind`,
    `Consumer group billing has stopped consuming, and ${lag} messages are waiting`,
    'Consumer group billing has unread dead letters: 3',
  ])
    await expect.poll(listSummaries, { timeout: 300_000, interval: 5000 }).toContain(summary);
  expect(await readLag()).toBe(lag);
  expect(await follow('Find a backlog')).toContain(`Consume Diff Total: ${lag}\n`);
  expect((await follow('Look at dead letters')).match(/MSGID:/g)).toHaveLength(3);

  await follow('Reset offsets');
  expect(await readLag()).toBe(before + lag);
  await follow('Purge a backlog');
  const later = await sendNumbered(app, 'later', 50);
  expect(await receiveAll(app, 'billing', later.length)).toEqual(later);
  await expect.poll(listSummaries, { timeout: 180_000, interval: 5000 }).not.toContain(' messages ');
});

it(
  'gives a stopped consumer its backlog in a new group and in new queues, and again after a restore',
  async () => {
    await cluster.succeeds(
      ...['cli', cluster.group, '--', 'mqadmin', 'deleteUser', '-c', cluster.group, '-u', 'shop'],
    );
    const before = addUp(await countStored('ab', QUEUES.first));
    const waiting = await sendNumbered(app, 'waiting', 70);
    await cluster.succeeds('backup', 'now');
    const backup = (await backupsOf(cluster)).filter(({ reason }) => reason === 'command').at(-1)?.id ?? '';

    await cluster.outputOf({ props: { copies: 2, groups: 3 }, orders: { queues: QUEUES.raised } });
    // Makes a broker act as if the backlog had left the page cache. It then starts a queue without an
    // offset at its end.
    for (const group of 'abc')
      await request(await findMaster(group), CONFIGURE, {}, 'initPopOffsetByCheckMsgInMem=false');
    let round = 0;
    await eventually('the new group and the new queues take messages', 180, async () => {
      waiting.push(...(await sendNumbered(app, `grown${round++}`, 110)));
      const [inOld, inAll] = await Promise.all(Object.values(QUEUES).map((each) => countStored('abc', each)));
      return inAll?.every((count, index) => count > (inOld?.[index] ?? 0) + 5) || undefined;
    });
    waiting.sort();
    expect.soft(await readLag()).toBe(addUp(await countStored('abc', QUEUES.raised)) - before);
    expect.soft(await receiveAll(app, 'billing', waiting.length)).toEqual(waiting);
    expect.soft(await cluster.row.errorOf(await cluster.loginOf('shop'))).toMatch(cluster.row.wrongPassword);

    await cluster.succeeds('restore', cluster.group, '--at', backup, '--yes');
    expect(await receiveAll(app, 'billing', waiting.length)).toEqual(waiting);
  },
  LIMIT_MILLISECONDS,
);

it('takes no backup that would leave out a group', async () => {
  const brokers = await listBrokers('b');
  await must('docker', 'kill', ...brokers);
  try {
    expect(await cluster.fails('backup', 'now')).toContain('no broker of broker-b answers');
  } finally {
    await must('docker', 'start', ...brokers);
    await untilAllServe(brokers, 240);
  }
});

it(
  'gives the replicas that more copies add the backlog and the offsets',
  async () => {
    const waiting = await sendNumbered(app, 'copied', 90);
    const before = [...(await listBrokers('a')), ...(await listBrokers('b'))];
    await cluster.outputOf({ props: { ...cluster.settings.props, copies: 3 } });
    await must('docker', 'kill', ...before);
    try {
      for (const group of 'ab') await findMaster(group);
      expect(await receiveAll(app, 'billing', waiting.length)).toEqual(waiting);
    } finally {
      await must('docker', 'start', ...before);
      await untilAllServe(before, 240);
    }
  },
  LIMIT_MILLISECONDS,
);

it(
  'moves a replica to a new host with its backlog, but no group that would keep none of its hosts',
  async () => {
    const props = { copies: 2, groups: 4 };
    await cluster.outputOf({ props });
    const waiting: string[] = [];
    while ((await countStored('cd', QUEUES.first)).some((count) => count < 5))
      waiting.push(...(await sendNumbered(app, `moved${waiting.length}`, 60)));
    waiting.push(...(await sendNumbered(app, 'moved', 120)));
    expect(await cluster.errorOf({ props: { ...props, hosts: 5 } })).toContain(
      `broker-d would move to ${cluster.names(4, 5).join(', ')}, and keep none of its replicas`,
    );
    await cluster.outputOf({ props: { ...props, hosts: 4 } });
    await cluster.succeeds('status');
    await must('docker', 'kill', ...cluster.names('3-broker-c', '1-broker-d'));
    expect([await findMaster('c'), await findMaster('d')]).toEqual(cluster.names('4-broker-c', '4-broker-d'));
    expect(await receiveAll(app, 'billing', waiting.length)).toEqual(waiting.sort());
  },
  2 * LIMIT_MILLISECONDS,
);
