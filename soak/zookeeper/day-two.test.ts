import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../lib/certificates/issue';
import { must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { ZooKeeperLogin } from '../../test/e2e/zookeeper/client-process';
import {
  anonymously,
  buildFrugalImage,
  DeployedEnsemble,
  PATIENT,
} from '../../test/e2e/zookeeper/deployed-ensemble';
import { EnsembleSettings } from '../../test/e2e/apps/ensemble';
import { roundTrip, zooKeeperClient } from '../../test/e2e/traffic/zookeeper';
import { Traffic } from '../../test/e2e/traffic/traffic';

const PREFIX = 'e2e-zoo-day';
const IMAGES = [`${PREFIX}:first`, `${PREFIX}:second`] as const;
const addressesOf = (...hosts: readonly number[]): string[] => hosts.map((host) => `172.26.41.${host}`);
const [THREE, FIVE] = [addressesOf(51, 52, 53), addressesOf(51, 52, 53, 54, 55)];

const ensemble = new DeployedEnsemble({
  prefix: PREFIX,
  subnet: '172.26.41.0/24',
  image: IMAGES[0],
  addresses: THREE,
  settings: PATIENT,
});
const issue = (name: string) =>
  issueServerCertificate({ folder: join(ensemble.directory, 'certificates'), name, hosts: FIVE });
const pair = issue('first');
const authority = readFileSync(pair.authority.certificate, 'utf8');

beforeAll(async () => {
  for (const image of IMAGES) await buildFrugalImage(image);
  await ensemble.deployed();
  await ensemble.ask(1, 'client', 'create', '/first', 'from-the-start');
});

afterAll(async () => {
  await ensemble.remove();
  await run('docker', ['rmi', ...IMAGES]);
});

/** Deploys `settings` while a client writes, and returns what was printed. Expects that no write is lost. */
async function underTraffic(
  settings: Partial<EnsembleSettings>,
  client: Partial<ZooKeeperLogin> = {},
): Promise<string> {
  const kept = async (): Promise<string> => (await ensemble.login()).servers;
  const traffic = await Traffic.start(zooKeeperClient({ ...(await ensemble.login()), ...client }, kept));
  const deployed = ensemble.deployed(settings);
  await Promise.allSettled([deployed]);
  const result = await traffic.stop();
  console.log(`${Object.keys(settings).join(', ')}: ${JSON.stringify(result)}`);
  const output = await deployed;
  expect(result.lost).toEqual([]);
  return output;
}

/** Lists the ids of the members for which `output` reports `what`, in order. */
function idsIn(output: string, what: string): number[] {
  return [...output.matchAll(new RegExp(`zookeeper-(\\d): ${what}`, 'g'))].map(([, id]) => Number(id));
}

async function votersSeenBy(...ids: readonly number[]): Promise<(string | undefined)[]> {
  const roles = await Promise.all(ids.map((id) => ensemble.ask(id, 'describe')));
  return roles.map((role) => /(?:leader|follower), (\d) voters/.exec(role)?.[1]);
}

const firstNode = (id: number): Promise<string> => ensemble.ask(id, 'client', 'get', '/first');

describe('a ZooKeeper ensemble on day two', () => {
  it('grows to five under traffic without a restart', async () => {
    const before = await containers(ensemble.names(1, 2, 3));
    await underTraffic({ hosts: 5, addresses: FIVE });
    expect(await containers(ensemble.names(1, 2, 3))).toEqual(before);
    expect(await votersSeenBy(1, 2, 3, 4, 5)).toEqual(['5', '5', '5', '5', '5']);
  });

  it('rejects shrinking to members that have no majority', async () => {
    await must('docker', 'stop', ...ensemble.names(1, 2));
    expect([3, 4, 5]).toContain(await ensemble.leaderOf(3, 4, 5));
    expect(await ensemble.refused({ hosts: 3, addresses: THREE })).toContain('no majority would be left');
    await ensemble.deployed({ hosts: 5, addresses: FIVE });
    expect(await votersSeenBy(1, 2, 3, 4, 5)).toEqual(['5', '5', '5', '5', '5']);
  });

  it('shrinks to three under traffic, while a leaving member leads', async () => {
    // Among members with the same data, the highest id wins.
    for (let leader; (leader = await ensemble.leaderOf(1, 2, 3, 4, 5)) < 4;)
      await must('docker', 'restart', ...ensemble.names(leader));
    const before = await containers(ensemble.names(1, 2, 3));
    await underTraffic({ hosts: 3, addresses: THREE });
    expect(await containers(ensemble.names(1, 2, 3))).toEqual(before);
    expect(await votersSeenBy(1, 2, 3)).toEqual(['3', '3', '3']);
  });

  it('takes a new image under traffic, and lets clients with the scheme digest in', async () => {
    const output = await underTraffic({ image: IMAGES[1], anonymousClients: true });
    expect(idsIn(output, 'replaced')).toHaveLength(3);
    const login = 'addauth digest clickhouse:secret';
    expect(await anonymously(`${PREFIX}-zookeeper-1`, login, 'create /own text auth::cdrwa')).toContain(
      'Created /own',
    );
    expect(await anonymously(`${PREFIX}-zookeeper-1`, 'get /own')).toContain('Insufficient permission');
  });

  it('takes settings and users under traffic, the leader last', async () => {
    const leader = await ensemble.leaderOf(1, 2, 3);
    const guestPassword = "a'b;c{d}=/*&[e]#";
    const properties = { ...PATIENT, maxClientCnxns: 77, 'jute.maxbuffer': 2_000_000 };
    const output = await underTraffic({ settings: properties, users: ['late'], guestPassword });
    expect(idsIn(output, 'restarting')).toEqual([...[1, 2, 3].filter((id) => id !== leader), leader]);
    const shown = 'exec 3<>/dev/tcp/127.0.0.1/2181; echo conf >&3; cat - /proc/[0-9]*/cmdline <&3';
    for (const name of ensemble.names(1, 2, 3))
      expect((await run('docker', ['exec', name, 'bash', '-c', shown])).stdout).toMatch(
        /maxClientCnxns=77\n[^]*-Djute\.maxbuffer=2000000/,
      );
    expect(await roundTrip(await ensemble.login('late'))).toEqual({});
    const guest = { ...(await ensemble.login()), user: 'guest', password: guestPassword };
    expect(await roundTrip(guest)).toEqual({});
  });

  it('rejects a password that its JAAS file cannot hold', async () => {
    expect(await ensemble.refused({ guestPassword: 'a"b' })).toContain('must be printable ASCII');
    ensemble.change({ guestPassword: undefined });
  });

  it('moves to TLS under traffic in two deploys, and then accepts no plaintext client', async () => {
    await underTraffic({ pair, allowPlaintext: true, anonymousClients: false });
    await underTraffic({ allowPlaintext: false }, { authority });
    expect((await roundTrip(await ensemble.login())).error).toMatch(/ConnectionLoss|Timeout/);
  });

  it('finishes a growth that was killed, although all members restarted since', async () => {
    ensemble.change({ hosts: 5, addresses: FIVE });
    await ensemble.deployUntil(/zookeeper-[45]: healthy/);
    await must('docker', 'restart', ...ensemble.names(1, 2, 3, 4, 5));
    await ensemble.deployed();
    expect(await votersSeenBy(1, 2, 3, 4, 5)).toEqual(['5', '5', '5', '5', '5']);
  });

  it('shrinks and gives up TLS in one deploy', async () => {
    await ensemble.deployed({ hosts: 3, addresses: THREE, pair: undefined });
    expect(await roundTrip(await ensemble.login())).toEqual({});
  });

  it('applies a new inter-node password by stopping all members', async () => {
    await ensemble.renew('inner-password');
    expect(await ensemble.deployed()).toContain('inner-password changes');
    expect(await firstNode(1)).toContain('from-the-start');
  });

  it('waits after the loss of two disks, until somebody accepts the loss', async () => {
    await ensemble.loseDisks(2, 3);
    await must('docker', 'start', ...ensemble.names(2, 3));
    for (const id of [2, 3]) await ensemble.reasonOf(id, `waits for ${PREFIX}-zookeeper-1 to be ready`);
    expect(await ensemble.ask(2, 'accept-loss')).toBe('');
    await ensemble.leaderOf(1, 2, 3);
    expect(await firstNode(3)).toContain('from-the-start');
    expect((await ensemble.plan()).output).toContain('No changes.');
  });
});
