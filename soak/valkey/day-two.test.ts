import { createSentinel } from '@redis/client';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../lib/certificates/issue';
import { eventually } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { provideImages } from '../../test/e2e/support/test-images';
import { ask, imagesWith, Replication } from '../../test/e2e/valkey/replication';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { Traffic } from '../../test/e2e/traffic/traffic';

// A busy machine must not cause a fail-over, which may lose writes.
const valkey = new Replication({
  prefix: 'e2e-vk-day',
  subnet: '172.26.46.0/24',
  downAfterMilliseconds: 5000,
});
/** Valkey applies `tcp-backlog` only at startup. */
const SETTINGS = { maxclients: 500, 'tcp-backlog': 600 };
const HOSTS = [1, 2, 3];
const servers = () => containers(valkey.containers(HOSTS, ['server']));
let traffic: Traffic;

async function issue(name: string) {
  const logins = await Promise.all([undefined, ...HOSTS].map((host) => valkey.login('app', host)));
  const hosts = logins.map(({ host }) => host);
  return issueServerCertificate({ folder: join(valkey.directory, 'certificates'), name, hosts });
}

/** Reads one field of each sentinel's information about the primary. */
async function sentinelsTell(field: string): Promise<unknown[]> {
  return Promise.all(
    (await valkey.hosts()).map(async (host) => {
      const login = { ...(await valkey.login('app', host)), port: 26_379 };
      const fields = (await ask(login, 'SENTINEL', 'MASTER', valkey.name)) as string[];
      return fields[fields.indexOf(field) + 1];
    }),
  );
}

beforeAll(async () => {
  await provideImages();
  await valkey.deployed();
});

beforeEach(async () => {
  traffic = await Traffic.start(valkeyClient(await valkey.login('app')));
});

afterEach(async () => {
  expect(await traffic.stop()).toMatchObject({ lost: [] });
});

afterAll(() => valkey.remove());

describe('a ValkeyReplication under traffic, with no write lost', () => {
  it('takes settings of servers and sentinels, the primary last', async () => {
    const output = await valkey.deployed({ settings: SETTINGS, downAfterMilliseconds: 6000 });
    expect(output.match(/\d(?=, server: restarting)/g)).toEqual(['2', '3', '1']);
    for (const host of HOSTS) {
      const administrator = await valkey.login('administrator', host);
      expect(await ask(administrator, 'CONFIG', 'GET', 'maxclients')).toEqual(['maxclients', '500']);
    }
    expect(await sentinelsTell('down-after-milliseconds')).toEqual(['6000', '6000', '6000']);
  });

  it('rejects a misspelt setting and an unknown command before anything stops', async () => {
    const before = await servers();
    expect(await valkey.refused({ settings: { maxclient: 500 } })).toContain("rejects 'maxclient 500' Bad");
    const misspelt = { settings: SETTINGS, guest: { commands: ['+gett'] } };
    const told = await valkey.refused(misspelt);
    expect(told).toContain("'+gett': Unknown command");
    expect(told).not.toMatch(/>[\da-f]{64}/);
    expect(await servers()).toEqual(before);
  });

  it('adds and removes a user without a restart', async () => {
    const before = await containers(valkey.containers(HOSTS));
    await valkey.deployed({ guest: { commands: ['+@read'] } });
    const guest = await valkey.login('guest');
    expect(await ask(guest, 'GET', 'any')).toBeNull();
    await expect(ask(guest, 'SET', 'any', '1')).rejects.toThrow('NOPERM');
    await valkey.deployed({ guest: undefined });
    await expect(ask(guest, 'PING')).rejects.toThrow('WRONGPASS');
    expect(await containers(valkey.containers(HOSTS))).toEqual(before);
  });

  it('switches TLS on, for clients of the pair and of the sentinels', async () => {
    const pair = await issue('first');
    const ca = readFileSync(pair.authority.certificate, 'utf8');
    await valkey.deployed({ pair });
    const app = { ...(await valkey.login('app')), port: 6380, ca };
    expect(await eventually('a write', 10, () => ask(app, 'SET', 'orders:tls', 'on'))).toBe('OK');
    const { host, username = '', password = '' } = await valkey.login('app', 1);
    const options = { username, password, socket: { tls: true, ca } } as const;
    const client = createSentinel({
      name: valkey.name,
      sentinelRootNodes: [{ host, port: 26_380 }],
      nodeAddressMap: (address) => {
        const [host = '', port] = address.split(':');
        return { host, port: port?.startsWith('26') === true ? 26_380 : 6380 };
      },
      nodeClientOptions: options,
      sentinelClientOptions: options,
    });
    await client.connect();
    expect(await client.get('orders:tls').finally(() => client.destroy())).toBe('on');
  });

  it('applies a new inter-node password by stopping all hosts', async () => {
    await valkey.renew('inner-password');
    expect(await valkey.deployed()).toContain('inner-password changes');
  });

  it('takes a new image, which is one of Redis', async () => {
    await valkey.deployed({ images: imagesWith('cdktf-brokers-test/redis:trixie') });
    for (const host of HOSTS) expect(await valkey.tell(host, 'server', 'describe')).toMatch(/^Redis 8/);
    expect((await valkey.plan()).output).toContain('No changes.');
  });
});
