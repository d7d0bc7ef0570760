/** Steps in which Valkey works, but would not survive the next fault. */
import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { step } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { ask } from '../valkey/replication';
import { runPrinted } from './advice';
import { ValkeyServers } from './valkey-incidents';

const [SERVER, SENTINEL] = [6380, 26_380];
const HOSTS = [1, 2, 3];

export function protectionSteps(life: LifeCycle, servers: ValkeyServers): void {
  step('protection: fails over after a growth was interrupted and reverted', () =>
    revertGrowth(life, servers),
  );
  step('protection: reports and reverts what keeps the sentinels from a failover', () =>
    revertMembers(life, servers),
  );
  step('protection: loses nothing in a full stop after appendonly no', () => stopWithoutFile(life, servers));
}

/** Expects a degraded cluster with these lines, and resolves to the command that `status` recommends. */
async function expectDegraded(cluster: DeployedRow, lines: readonly (string | RegExp)[]): Promise<string> {
  const { code, output } = await cluster.brokers('status');
  for (const line of [...lines, 'degraded']) expect(output.replace(/\s+/g, ' ')).toMatch(line);
  expect(code, output).toBe(1);
  return /npx cdktf-brokers repair \S+$/m.exec(output)?.[0] ?? output;
}

async function countMembers({ cluster }: LifeCycle, { tell }: ValkeyServers): Promise<string[]> {
  const answers = await Promise.all(HOSTS.map((host) => tell(host, 'INFO sentinel', SENTINEL)));
  const counts = new RegExp(`name=${cluster.group},.*,(slaves=\\d+,sentinels=\\d+)`);
  return answers.map((answer) => counts.exec(String(answer))?.[1] ?? 'none');
}

async function expectFailover({ cluster }: LifeCycle, servers: ValkeyServers): Promise<void> {
  const [primary] = await servers.roles();
  const containers = cluster.names(`${primary}-sentinel`, `${primary}-server`);
  await must('docker', 'kill', ...containers);
  await eventually('a write', 90, () => servers.tellPrimary('SET', 'failed-over', 'yes')).finally(() =>
    must('docker', 'start', ...containers),
  );
  expect((await servers.roles())[0]).not.toBe(primary);
  await eventually('a healthy cluster', 120, () => cluster.succeeds('status'));
}

async function revertGrowth(life: LifeCycle, servers: ValkeyServers): Promise<void> {
  const { cluster, site } = life;
  const services = cluster.names(...HOSTS.flatMap((host) => [`${host}-server`, `${host}-sentinel`]));
  const before = await site.restartsOf(services);
  const app = loginOf(await cluster.loginOf('app'));
  await servers.tellPrimary('ACL', 'SETUSER', 'app', 'off');
  cluster.change({ props: { hosts: 5 } });
  await cluster.deployUntil(/-it-[45]: healthy/);
  await eventually('five sentinels', 60, async () => {
    expect(await countMembers(life, servers)).toEqual(Array(3).fill('slaves=4,sentinels=5'));
    return true;
  });
  const [primary] = await servers.roles(4);
  const replicas = [...String(await servers.tell(primary, 'INFO replication')).matchAll(/ip=([\d.]+)/g)];
  expect(replicas).toHaveLength(4);
  for (const [, host = ''] of replicas)
    await expect(ask({ ...app, host, port: SERVER }, 'PING')).rejects.toThrow('WRONGPASS');

  expect(await cluster.outputOf({ props: {} })).toContain('sentinels that the code does not declare');
  expect(await countMembers(life, servers)).toEqual(Array(3).fill('slaves=2,sentinels=3'));
  expect(await site.restartsOf(services)).toEqual(before);
  await cluster.succeeds('repair', '--user', 'app');
  await expectFailover(life, servers);
}

async function revertMembers(life: LifeCycle, servers: ValkeyServers): Promise<void> {
  const { cluster } = life;
  const { tell } = servers;
  const [primary, second, third] = await servers.roles();
  const address = (await cluster.addresses())[primary - 1] ?? '';
  const stranger = address.replace(/\d+$/, '99');
  const hello = [stranger, 26_379, 'f'.repeat(40), 0, cluster.group, address, 6379, 0].join();
  const lines = [
    new RegExp(`-${second}: replica-priority is 0`),
    new RegExp(`-${primary}: masteruser or masterauth differs`),
    new RegExp(`-${second}: the quorum of its sentinel is 3, but the code declares 2`),
    new RegExp(`-${second}: the down-after-milliseconds of its sentinel is 600000`),
    new RegExp(`-${third}: its sentinel monitors no primary`),
    `sentinels that the code does not declare: ${stranger}:26379`,
  ];
  const weaken = async (): Promise<void> => {
    await tell(second, 'CONFIG SET replica-priority 0');
    await tell(primary, 'CONFIG SET masterauth wrong');
    await tell(second, `SENTINEL SET ${cluster.group} quorum 3 down-after-milliseconds 600000`, SENTINEL);
    await tell(third, `SENTINEL REMOVE ${cluster.group}`, SENTINEL);
    await tell(primary, `PUBLISH __sentinel__:hello ${hello}`);
  };
  await weaken();
  await runPrinted(cluster, await expectDegraded(cluster, lines));
  expect(await countMembers(life, servers)).toEqual(Array(3).fill('slaves=2,sentinels=3'));

  await weaken();
  const { output } = await cluster.plan();
  for (const line of lines) expect(output).toMatch(line);
  expect(await cluster.outputOf({})).not.toMatch(/restarting|WARNING/);
  await cluster.succeeds('status');
  await expectFailover(life, servers);
}

async function stopWithoutFile({ cluster }: LifeCycle, servers: ValkeyServers): Promise<void> {
  const { tell, roles } = servers;
  const turnOff = (): Promise<string> =>
    cluster.succeeds('cli', cluster.group, '--', 'valkey-cli', 'config', 'set', 'appendonly', 'no');
  const line = 'appendonly is no, but the code declares yes';
  await turnOff();
  await runPrinted(cluster, await expectDegraded(cluster, [line]));

  const [primary] = await roles();
  await cluster.underTraffic('a crash of all servers', async (traffic) => {
    await turnOff();
    await traffic.goesOn();
    for (const host of await roles()) await must('docker', 'kill', ...cluster.names(`${host}-server`));
    await must('docker', 'start', ...cluster.servers);
    await eventually('a promoted replica', 240, roles);
    await traffic.goesOn();
  });
  expect((await roles())[0]).not.toBe(primary);

  await eventually('a healthy cluster', 120, () => cluster.succeeds('status'));
  await cluster.underTraffic('a rotation that stops all servers', async (traffic) => {
    for (const host of HOSTS) await tell(host, 'CONFIG SET appendonly no');
    await traffic.goesOn();
    expect(await cluster.succeeds('rotate', 'inner-password', '--yes', '--with-changes')).toContain(line);
    await traffic.goesOn();
  });
}
