import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { engineImages } from '../../scripts/engine-images';
import { must } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { ask, imagesWith, Replication } from '../../test/e2e/valkey/replication';

// A busy machine must not cause a fail-over.
const valkey = new Replication({
  prefix: 'e2e-vk-settings',
  subnet: '172.31.32.0/24',
  settings: { databases: 32 },
});
const HOSTS = [1, 2, 3];
const servers = () => containers(valkey.containers(HOSTS, ['server']));
const administer = async (...command: string[]) => ask(await valkey.login('administrator'), ...command);
const inDatabase = (number: number, call: string) =>
  administer('EVAL', `redis.call('SELECT', ${number}) return redis.call(${call})`, '0');

beforeAll(async () => {
  await valkey.deployed();
  await inDatabase(20, "'SET', 'far', 'kept'");
  for (const key of ['a', 'b', 'c', 'd']) await administer('SETRANGE', key, '9000000', 'x');
});

afterAll(() => valkey.remove());

describe('a deploy of Valkey', () => {
  it('rejects before any stop what would drop keys, also together with a new image', async () => {
    const before = await servers();
    expect(await valkey.refused({ settings: {} })).toContain('add databases: 21 to settings');
    const settings = { databases: 32, 'maxmemory-policy': 'allkeys-lru' };
    const images = imagesWith('cdktf-brokers-test/redis:trixie');
    expect(await valkey.refused({ memoryMiB: 64, settings, images })).toMatch(
      /its data takes \d+ MiB, and the declared maxmemory is 32 MiB/,
    );
    valkey.change({ memoryMiB: 128, images: imagesWith(engineImages().valkey) });
    const socket = { databases: 32, unixsocket: '/var/run/redis/redis.sock' };
    expect(await valkey.refused({ settings: socket })).toContain('unixsocket must be in a folder');
    expect(await servers()).toEqual(before);
  });

  it('keeps the data when all servers start with another appendfilename', async () => {
    await valkey.renew('inner-password');
    await valkey.deployed({ settings: { databases: 32, appendfilename: 'shop.aof' } });
    const { primary } = await valkey.whole();
    const [server = ''] = valkey.containers([primary], ['server']);
    expect(await must('docker', 'exec', server, 'ls', 'appendonlydir')).toContain('shop.aof.manifest');
    expect(await inDatabase(20, "'GET', 'far'")).toBe('kept');
  });
});

describe('a ValkeyReplication that was changed by hand', () => {
  it('gets no write on a writable replica through the pair', async () => {
    const { primary, replicas } = await valkey.whole();
    for (const host of replicas)
      await ask(await valkey.login('administrator', host), 'CONFIG', 'SET', 'replica-read-only', 'no');
    const until = Date.now() + 3000;
    let acknowledged = 0;
    for (; acknowledged < 90 || Date.now() < until; acknowledged++) await administer('INCR', 'count');
    expect(await ask(await valkey.login('administrator', primary), 'GET', 'count')).toBe(`${acknowledged}`);
  });

  it('reports that it is full', async () => {
    await administer('CONFIG', 'SET', 'maxmemory', '20mb');
    const { primary } = await valkey.whole();
    expect(await valkey.tell(primary, 'server', 'describe')).toMatch(/used of 20\.00M, FULL: it rejects/);
  });
});
