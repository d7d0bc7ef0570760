import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { GuardedCluster, LOSE_DISK, LOSE_END } from './guarded-cluster';
import { awaitAdvice } from '../../test/e2e/recovery/advised';
import { ask, storedIn, untilAllServe } from '../../test/e2e/rocketmq/servers';
import { FAULT_MILLISECONDS } from './waiting';

const PROPERTIES = { timerFlushIntervalMs: 20_000, registerNameServerPeriod: 10_000 };
const cluster = new GuardedCluster(
  {
    prefix: 'e2e-rocket-lost',
    subnet: '172.31.71.0/24',
    waiting: true,
    props: { settings: PROPERTIES },
  },
  { firstProxy: true },
);
const RECOVER = ['recover', 'e2e-rocket-lost-mq', '--yes'];
const CONTROLLERS = [1, 2, 3].map((host) => cluster.container(host, 'name-server'));

/** Kills the slave, and then the master once it is the only broker in sync. */
async function dieInTurn(): Promise<readonly [master: string, slave: string]> {
  const [master, slave] = await cluster.roles();
  await must('docker', 'kill', slave);
  await eventually('the master is alone', 60, async () =>
    (await ask(master, 'may-stop')).code === 75 ? true : undefined,
  );
  await must('docker', 'kill', master);
  return [master, slave];
}

it('loses nothing when all die, two controllers lose their disks, and the master some messages', async () => {
  const count = await cluster.fill();
  const identities = (): Promise<string[]> =>
    Promise.all(cluster.brokers.map((broker) => cluster.onDisk(broker, 'stat -c %y store/brokerIdentity')));
  // Controllers that had lost their metadata would assign new broker identities.
  const before = await identities();
  const [master] = await cluster.roles();
  await must('docker', 'kill', ...CONTROLLERS);
  await must('docker', 'kill', ...cluster.brokers);
  await cluster.onDisk(master, LOSE_END);
  const emptied = CONTROLLERS.slice(0, 2);
  for (const controller of emptied) await cluster.onDisk(controller, LOSE_DISK);
  await must('docker', 'start', ...emptied, ...cluster.brokers);
  for (const controller of emptied) await cluster.reason(controller, 'this controller has an empty disk');
  expect(await cluster.recover()).toEqual([]);
  await cluster.expectKept(count);
  expect(await identities()).toEqual(before);
});

it.for([
  ['the folder of its log', 'rm -r store/commitlog'],
  ['its disk', LOSE_DISK],
] as const)('goes on with the other copy after the last master has lost %s', async ([, damage]) => {
  const count = await cluster.fill();
  const [master, slave] = await dieInTurn();
  await cluster.onDisk(master, damage);
  await must('docker', 'start', master);
  await cluster.reason(master, `waits for its replicas on ${slave.replace('-broker-a', '')}`);
  await must('docker', 'start', slave);
  const advised = await awaitAdvice(cluster.deployment, 'out of service', 'needs-recovery');
  expect(await cluster.deployment.succeeds(...advised, '--yes')).toContain('Becomes the master of broker-a');
  expect(await cluster.recover()).toEqual([]);
  await cluster.expectKept(count);
});

it('readmits running brokers after all controllers have lost their disks, and fills a new copy', async () => {
  const count = await cluster.fill();
  await must('docker', 'kill', ...CONTROLLERS);
  for (const controller of CONTROLLERS) await cluster.onDisk(controller, LOSE_DISK);
  await must('docker', 'start', ...CONTROLLERS);
  for (const broker of cluster.brokers) await cluster.reason(broker, 'readmit');
  expect(await cluster.deployment.succeeds(...RECOVER)).toContain('with the controllers again');
  await cluster.expectKept(count);

  const [master] = await cluster.roles();
  await must('docker', 'kill', master);
  await cluster.onDisk(master, LOSE_DISK);
  expect(await cluster.recover()).toEqual([]);
  await cluster.expectKept(count + 1);
});

it('erases messages that a master continued without, but only on confirmation', async () => {
  const count = await cluster.fill();
  const [master, slave] = await dieInTurn();
  // With a recent checkpoint, the master would detect that it has lost messages, and wait.
  await cluster.onDisk(master, `${LOSE_END} && rm store/checkpoint`);
  await must('docker', 'start', master);
  await untilAllServe([master], 120);
  const left = await storedIn(master, 'orders', 1);
  expect(left).toBeLessThan(count);
  await must('docker', 'start', slave);
  expect(await cluster.reason(slave, 'stays down to keep them')).not.toMatch(/run \/opt/);
  expect(await ask(slave, 'discard')).toMatchObject({ code: 1 });
  expect(await cluster.deployment.succeeds(...RECOVER)).toContain('Erases its messages');
  expect(await cluster.recover()).toEqual([]);
  await cluster.expectKept(left);
});

it('keeps waiting messages while a master with minInSyncReplicas: 2 has no slave', async () => {
  const quick = { timerFlushIntervalMs: 3000, transactionCheckInterval: 5000 };
  const brokerProperties = { ...PROPERTIES, ...quick, minInSyncReplicas: 2 };
  const { code, output } = await cluster.deploy({ props: { settings: brokerProperties } });
  expect(code, output).toBe(0);
  const [master, slave] = await cluster.roles();
  await cluster.expectWaitingKept('killed slave', async () => {
    await must('docker', 'kill', slave);
    await pause(FAULT_MILLISECONDS);
    expect(await cluster.send(master, 1)).toBe(0);
    await must('docker', 'start', slave);
  });
});
