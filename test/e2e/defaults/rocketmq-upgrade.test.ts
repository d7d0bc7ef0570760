/** Upgrades a cluster of release 0.7.0 that has a backlog in both broker groups, and a connected client. */
import { Login } from '../../../examples/rocketmq/clients';
import { must } from '../../../scripts/command';
import { begin, end } from '../checker/fault';
import { coverLog, STORE } from '../rocketmq/covered-log';
import { receiveAll, sendNumbered } from '../rocketmq/numbered-messages';
import { storedIn } from '../rocketmq/servers';
import { EarlierVersion } from '../support/earlier-version';
import { rocketMqClient } from '../traffic/rocketmq';
import { Traffic } from '../traffic/traffic';
import { DefaultRocketMq, PROGRAM } from './rocketmq-cluster';

const QUEUES = 8;
const cluster = new DefaultRocketMq({ prefix: 'e2e-mq-upgrade', subnet: '172.31.61.0/24' });
let earlier: EarlierVersion;
let login: Login;
let backlog: readonly string[];

const listStarts = async (): Promise<string> =>
  must('docker', 'inspect', '--format={{.Name}} {{.State.StartedAt}}', ...(await cluster.containers(/./)));
const countOrders = async (group: RegExp): Promise<number[]> =>
  Promise.all((await cluster.containers(group)).map((broker) => storedIn(broker, 'orders', QUEUES)));

beforeAll(async () => {
  earlier = await EarlierVersion.at('2523aad6', { onEngine: false, program: `${PROGRAM}.ts` });
  cluster.use(earlier.compiled(PROGRAM));
  await cluster.mustApply();
  login = await cluster.login();
  backlog = await sendNumbered(login, 'backlog', 600);
  cluster.useCurrentRelease();
}, 1_200_000);

afterAll(async () => {
  await cluster.remove();
  earlier.remove();
});

it('changes no server if the new defaults would fill a disk, and prints the lines to add', async () => {
  const starts = await listStarts();
  const smallDisk = coverLog(`${cluster.name}-1-broker-a`, 840, STORE);
  await begin(smallDisk);
  const error = await cluster.errorOf({}).finally(() => end(smallDisk));
  expect(error).toContain('Make room first, or add to the cluster: retentionHours: 48, copies: 2');
  expect(await listStarts()).toBe(starts);
  expect(await cluster.readSettings('fileReservedTime')).toEqual(Array(4).fill('48'));
});

it('adds a replica to both groups before it raises their minimum, and keeps all messages', async () => {
  const [[inA = 0], [inB = 0]] = [await countOrders(/broker-a/), await countOrders(/broker-b/)];
  expect(Math.min(inA, inB)).toBeGreaterThan(100);
  const traffic = await Traffic.start(rocketMqClient(login, 'payments'));
  const output = await cluster.outputOf({});
  const report = await traffic.stop();
  console.log(report);
  expect(output.match(/: (?:created|restarting|replac\w+)/g)?.lastIndexOf(': created')).toBe(1);
  expect(report.lost).toEqual([]);
  expect(await countOrders(/broker-a/)).toEqual([inA, inA, inA]);
  expect(await countOrders(/broker-b/)).toEqual([inB, inB, inB]);
  const defaults = { minInSyncReplicas: '2', flushDiskType: 'SYNC_FLUSH', fileReservedTime: '168' };
  for (const [name, value] of Object.entries(defaults))
    expect(await cluster.readSettings(name), name).toEqual(Array(6).fill(value));
  expect(await receiveAll(login, 'orders', backlog.length)).toEqual(backlog);
  expect(await cluster.succeeds('status')).toContain('healthy');
  expect((await cluster.plan()).output).toContain('No changes.');
}, 1_800_000);
