import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../../lib/certificates/issue';
import { HostAlias } from '../../../lib/core/model/host';
import { eventually, must } from '../../../scripts/command';
import { MonitoredValkey } from '../apps/monitored-valkey';
import { expectNoLoss } from '../support/steady-traffic';
import { provideImages } from '../support/test-images';
import { Traffic } from '../traffic/traffic';
import { valkeyClient } from '../traffic/valkey';
import { ask, Login } from '../valkey/replication';
import { apart, hold, logFilesOf, logOf } from './faults';
import { Watched } from './watched';

const PREFIX = 'e2e-wvk';
const NAME = `${PREFIX}-valkey`;
const USER = 'cdktf-brokers-metrics';
const HOSTS = [1, 2, 3].map((number) => ({ name: `${NAME}-${number}`, address: `172.29.172.20${number}` }));
const FLOATING = '172.29.172.200';

const folder = mkdtempSync(join(tmpdir(), 'brokers-valkey-'));
const addresses = HOSTS.map(({ address }) => address);
const { certificate, key, ...issued } = issueServerCertificate({
  folder,
  name: 'valkey',
  hosts: [FLOATING, ...addresses],
});
const authority = readFileSync(issued.authority.certificate, 'utf8');
const watched = new Watched<MonitoredValkey>(
  {
    prefix: PREFIX,
    subnet: '172.29.172.0/24',
    isWatched: false,
    addresses,
    floatingAddress: FLOATING,
    pair: { certificate, key },
    authority,
  },
  'monitored-valkey',
);
let password: string;

const at = (host: string, port = 6380): Login => ({
  host,
  port,
  username: 'administrator',
  password,
  ca: authority,
});
const tell = ({ address }: HostAlias, command: string): Promise<unknown> =>
  ask(at(address), ...command.split(' '));
const traffic = (): Promise<Traffic> => Traffic.start(valkeyClient(at(FLOATING), 'replica'));

/** Waits for one primary with two replicas. Resolves to the hosts, the primary first. */
function roles(): Promise<readonly [HostAlias, HostAlias, HostAlias]> {
  return eventually('a primary of two replicas', 120, async () => {
    const states = await Promise.all(HOSTS.map((host) => tell(host, 'INFO replication')));
    const primary = HOSTS[states.findIndex((state) => String(state).match(/state=online/g)?.length === 2)];
    const [second, third] = HOSTS.filter((host) => host !== primary);
    return primary && second && third && ([primary, second, third] as const);
  });
}

/** Lists the users of all servers and sentinels. */
async function users(): Promise<readonly string[]> {
  const logins = addresses.flatMap((address) => [at(address), at(address, 26_380)]);
  return (await Promise.all(logins.map((login) => ask(login, 'ACL', 'USERS') as Promise<string[]>))).flat();
}

/** Expects that a deploy replaces each server once, and that no confirmed write is lost. */
async function expectOneRoll(isWatched: boolean): Promise<void> {
  const flowing = await traffic();
  const told = await watched.toldOf({ isWatched });
  await expectNoLoss(isWatched ? 'watch' : 'no watch', flowing);
  const stops = HOSTS.map(({ name }) =>
    told.match(new RegExp(`^${name}, server: (?:replaced|restarted)`, 'gm')),
  );
  expect(
    stops.map((lines) => lines?.length),
    told,
  ).toEqual([1, 1, 1]);
}

beforeAll(async () => {
  await provideImages();
  await watched.mustApply();
  password = (await watched.outputs()).administrator_password;
});

afterAll(async () => {
  await watched.remove();
  rmSync(folder, { recursive: true });
});

describe('a running replication that speaks only TLS', () => {
  it('gets watched in one roll, without a loss', () => expectOneRoll(true));

  it('has data in every panel, and no alert', async () => {
    const flowing = await traffic();
    await watched.calm();
    for (const group of [NAME, `${PREFIX}-front`]) await watched.expectDashboard(group);
    await expectNoLoss('the dashboard', flowing);
    expect(await watched.query('redis_up == 1')).toHaveLength(6);
  });

  it("lets the exporter's user read neither data nor settings", async () => {
    const [primary] = await roles();
    expect((await users()).filter((name) => name === USER)).toHaveLength(6);
    for (const command of ['GET a', 'CONFIG GET masterauth', 'SLOWLOG GET', 'EVAL return 0', 'MONITOR'])
      expect(await tell(primary, `ACL DRYRUN ${USER} ${command}`)).toContain('no permissions');
  });

  it('tells of full memory, a disk that refuses, and a replica without its link', async () => {
    const [primary, second, third] = await roles();
    const used = Number(/used_memory:(\d+)/.exec(String(await tell(primary, 'INFO memory')))?.[1]);
    const allow = (mode: string): Promise<string> =>
      must('docker', 'exec', `${second.name}-server`, 'chmod', mode, '/var/lib/valkey');
    await tell(primary, `CONFIG SET maxmemory ${Math.round(used * 0.9)}`);
    await allow('a-w');
    await tell(second, 'BGREWRITEAOF');
    await tell(third, 'CONFIG SET masteruser nobody');
    await tell(third, 'CLIENT KILL TYPE master');
    expect((await watched.fires('DiskWritesFail')).labels).toMatchObject({ host: second.name });
    expect((await watched.fires('MaxmemoryNear')).labels).toMatchObject({ cluster: NAME });
    expect((await watched.fires('ReplicaWithoutLink')).labels).toMatchObject({ host: third.name });
    await tell(primary, 'CONFIG SET maxmemory 64mb');
    await allow('u+w');
    await tell(second, 'BGREWRITEAOF');
    await tell(third, 'CONFIG SET masteruser inner');
    await watched.calm();
  });

  it('tells of a primary that is cut off beside its successor', async () => {
    const [primary, ...replicas] = await roles();
    await hold(apart([primary], replicas));
    expect((await watched.fires('TwoPrimaries')).annotations['summary']).toBe(
      '2 servers call themselves the primary',
    );
  });

  it('tells of a dead primary that the sentinels cannot replace', async () => {
    const [primary, second, third] = await roles();
    await must(
      'docker',
      'kill',
      `${second.name}-sentinel`,
      `${third.name}-sentinel`,
      `${primary.name}-server`,
    );
    expect((await watched.fires('SentinelsWithoutQuorum')).labels).toMatchObject({ cluster: NAME });
    expect((await watched.fires('NoPrimary')).labels).toMatchObject({ cluster: NAME });
    expect((await watched.fires('ListenerWithoutServer')).labels).toMatchObject({ proxy: 'primary' });
    const down = (await watched.firing()).filter(({ name }) => name === 'ServiceDown');
    const killed = down.map(({ labels }) => `${labels['host']}-${labels['service']}`);
    expect(killed.sort()).toEqual(
      [`${primary.name}-server`, `${second.name}-sentinel`, `${third.name}-sentinel`].sort(),
    );
    await must('docker', 'start', ...killed);
    await watched.calm();
  });

  it('starts two dead servers with restart, and both dead proxies with repair, beside running sidecars', async () => {
    const [, second, third] = await roles();
    await must('docker', 'kill', `${second.name}-server`, `${third.name}-server`);
    const status = await watched.command('status');
    expect(status.output.trimEnd()).toMatch(new RegExp(`npx cdktf-brokers restart local ${NAME}$`));
    const one = await watched.brokers('restart', third.name);
    expect(one.output).toContain(`${NAME} is not healthy:\n  ${second.name}, server: `);
    expect([one.code, await tell(third, 'PING')]).toEqual([1, 'PONG']);
    await must('docker', 'kill', `${third.name}-server`);
    const all = await watched.brokers('restart', NAME);
    expect(all.code, all.output).toBe(0);

    await must('docker', 'kill', `${PREFIX}-front-1`, `${PREFIX}-front-2`, `${second.name}-node-exporter`);
    expect((await watched.command('status')).output.trimEnd()).toMatch(/npx cdktf-brokers repair local$/);
    const repaired = await watched.command('repair');
    expect(repaired.code, repaired.output).toBe(0);
    expect((await watched.command('status')).code).toBe(0);
    expect(await ask(at(FLOATING), 'SET', 'recovered', 'yes')).toBe('OK');
  });

  it('logs JSON, into no file, and tells no secret', async () => {
    for (const container of [`${NAME}-1-server`, `${NAME}-1-sentinel`]) {
      expect((await logOf(container)).objects).toContainEqual(expect.objectContaining({ level: 'notice' }));
      expect(await logFilesOf(container)).toBe('');
    }
    await watched.expectNoSecrets();
  });

  it('stops being watched in one roll, without a loss, and forgets the user', async () => {
    await expectOneRoll(false);
    expect(await users()).not.toContain(USER);
    expect((await watched.leftovers()).filter((name) => /exporter|guard/.test(name))).toEqual([]);
  });
});
