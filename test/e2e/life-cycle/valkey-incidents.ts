import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { ask } from '../valkey/replication';
import { expectTrueAdvice } from './advice';

const BUFFER = 'client-output-buffer-limit';
const KEYS = Array.from({ length: 100 }, (_, index) => `incident:${index}`);

/** Reaches the servers of the life cycle as the administrator. */
export interface ValkeyServers {
  readonly tellPrimary: (...command: string[]) => Promise<unknown>;
  /** Sends a line to the server of a host, or to another TLS port. */
  readonly tell: (host: number, line: string, port?: number) => Promise<unknown>;
  /** Resolves to the numbers of the hosts, the primary first. */
  readonly roles: (replicas?: number) => Promise<readonly [number, number, number]>;
}

export function incidentSteps(life: LifeCycle, servers: ValkeyServers): void {
  step('keeps the first aid of an incident until the code adopts it', () => keepFirstAid(life, servers));
  step('hands over to a replica with a lower limit only if a deploy has set it', () =>
    lowerLimits(life, servers),
  );
  step('ends an incident in which a replica repeats its full sync', () => endSyncLoop(life, servers));
}

function fill({ tellPrimary }: ValkeyServers, bytes: number): Promise<unknown> {
  const script = `for _, key in ipairs(KEYS) do redis.call('SETRANGE', key, ${bytes}, 'x') end`;
  return tellPrimary('EVAL', script, String(KEYS.length), ...KEYS);
}

async function getSetting({ tellPrimary }: ValkeyServers, name: string): Promise<string | undefined> {
  return ((await tellPrimary('CONFIG', 'GET', name)) as string[])[1];
}

async function keepFirstAid({ cluster }: LifeCycle, servers: ValkeyServers): Promise<void> {
  const { tellPrimary, roles } = servers;
  const backlog = await getSetting(servers, 'tcp-backlog');
  const cache = { 'tcp-backlog': backlog, maxmemory: '16mb', 'maxmemory-policy': 'allkeys-lru' };
  await cluster.outputOf({ props: { settings: cache } });
  await cluster.underTraffic('first aid', async (traffic) => {
    const primary = `${cluster.group}-${(await roles())[0]}`;
    await tellPrimary('CONFIG', 'SET', 'maxmemory', '96mb', 'maxmemory-policy', 'noeviction');
    await fill(servers, 300_000);
    await tellPrimary('CONFIG', 'SET', 'appendfsync', 'no');

    const kept = 'maxmemory is 96mb, but the code declares 16mb';
    expect(await cluster.succeeds('repair')).toContain(kept);
    expect(await getSetting(servers, 'appendfsync')).toBe('always');
    expect(await cluster.outputOf({ props: { settings: { ...cache, hz: 20 } } })).toContain(kept);
    expect(await getSetting(servers, 'hz')).toBe('20');
    expect(await cluster.fails('restart', primary)).toContain(kept);
    const restarting = { ...cache, 'tcp-backlog': Number(backlog) + 1 };
    const status = await cluster.fails('status');
    console.log(status);
    expect(await cluster.errorOf({ props: { settings: restarting } })).toContain(kept);

    const [, revert = ''] = /npx cdktf-brokers (cli .* maxmemory-policy \S+)/.exec(status) ?? [];
    await cluster.succeeds(...revert.split(' '));
    const [, maxmemory] = /'maxmemory': '(\w+)'/.exec(status) ?? [];
    await cluster.outputOf({ props: { memoryMiB: 192, settings: { ...restarting, maxmemory } } });
    await traffic.goesOn(2);
    await eventually('a healthy cluster', 120, () => cluster.succeeds('status'));
    expect(await tellPrimary('DEL', ...KEYS)).toBe(KEYS.length);
  });
  await cluster.outputOf({ props: {} });
}

async function lowerLimits({ cluster }: LifeCycle, servers: ValkeyServers): Promise<void> {
  const hosts = await servers.roles();
  const addresses = await cluster.addresses();
  const login = loginOf(await cluster.loginOf());
  const setLimits = (...limits: string[]): Promise<unknown> =>
    Promise.all(
      hosts.map((host, index) =>
        ask({ ...login, host: addresses[host - 1] ?? '' }, 'CONFIG', 'SET', 'maxmemory', limits[index] ?? ''),
      ),
    );
  // A shrink and a restart run the same check.
  const handOver = [
    'exec',
    `${cluster.group}-${hosts[0]}-server`,
    '/opt/brokers/bin/valkey-node',
    'before-stop',
  ];

  await setLimits('96mb', '80mb', '80mb');
  expect((await run('docker', handOver)).output).toMatch(/set to 96mb by hand .* but is 80mb on/);
  await setLimits('64mb', '64mb', '32mb');
  expect(await cluster.fails('switch-over', cluster.group)).toContain('config set maxmemory 64mb');
  expect(await servers.roles()).toEqual(hosts);
  await setLimits('64mb', '64mb', '64mb');

  // A container that will be replaced gets no new files, so only the replicas know the new limit.
  const output = await cluster.outputOf({ props: { memoryMiB: 96, openFiles: 20_000 } });
  expect(output).toContain(`${cluster.group}-${hosts[0]}, server: replaced`);
  expect(await getSetting(servers, 'maxmemory')).toBe(String(48 * 2 ** 20));
  await cluster.outputOf({ props: {} });
}

async function endSyncLoop({ cluster, site }: LifeCycle, servers: ValkeyServers): Promise<void> {
  const { tellPrimary, roles } = servers;
  const backlog = await getSetting(servers, 'tcp-backlog');
  // Valkey raises a limit to the size of the backlog.
  const base = { 'tcp-backlog': backlog, 'repl-backlog-size': '16kb' };
  const withBuffer = (size: string) => ({
    props: { settings: { ...base, [BUFFER]: `replica ${size} 0 0` } },
  });
  await cluster.outputOf(withBuffer('1mb'));
  await fill(servers, 1);
  // A full sync then takes 8 s.
  await tellPrimary('CONFIG', 'SET', 'rdb-key-save-delay', '80000');
  const replica = `${cluster.group}-${(await roles())[2]}-server`;
  const inject = (): Promise<string> => must('docker', 'restart', replica);
  const end = new AbortController();
  const writing = (async () => {
    while (!end.signal.aborted)
      await Promise.all([tellPrimary('SET', 'busy', 'x'.repeat(100_000)), sleep(300)]);
  })();
  try {
    const byHand = (): void => {
      cluster.change(withBuffer('256mb'));
    };
    await expectTrueAdvice(cluster, { cause: 'sync-loop', state: 'degraded', inject, byHand });

    await cluster.outputOf(withBuffer('1mb'));
    await cluster.underTraffic('a larger buffer without first aid', async () => {
      await inject();
      await eventually('the loop', 90, async () => {
        expect(await cluster.fails('status')).toContain(`${BUFFER} 'replica 256mb 0 0'`);
        return true;
      });
      const before = await site.restartsOf(cluster.servers);
      await cluster.outputOf({ props: {} });
      expect(await site.restartsOf(cluster.servers)).toEqual(before);
      await eventually('a healthy cluster', 120, () => cluster.succeeds('status'));
    });
  } finally {
    end.abort();
    await writing;
    await tellPrimary('CONFIG', 'SET', 'rdb-key-save-delay', '0');
  }
  expect(await tellPrimary('DEL', 'busy', ...KEYS)).toBe(KEYS.length + 1);
}
