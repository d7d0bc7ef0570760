import { addressOf } from '../checker/network-cut';
import { loginOf } from '../contract/valkey';
import { ask } from '../valkey/replication';
import { RemovalCase } from './removal-case';

const valkey = new RemovalCase({
  product: 'valkey',
  prefix: 'e2e-removal-valkey',
  subnet: '172.31.109.0/24',
});
const SERVICES = ['1', '2', '3'].flatMap((host) => [`${host}-server`, `${host}-sentinel`]);

/** Sends a command to a port of the second host, as the administrator. */
async function command(port: number, ...words: string[]): Promise<unknown> {
  const host = await addressOf(valkey.container('2'));
  return ask({ ...loginOf(await valkey.loginOf()), host, port }, ...words);
}

beforeAll(() => {
  valkey.change({ settings: { maxclients: 400 } });
  return valkey.begin();
});
afterAll(() => valkey.remove());

it('takes run-time settings, and takes them back, without a restart', async () => {
  const before = await valkey.startsOf(...SERVICES);
  const settings = { loglevel: 'warning', save: '900 1', 'maxmemory-policy': 'allkeys-lru' };
  await valkey.toldOf({ settings, downAfterMilliseconds: 6000 });
  const values = await Promise.all(
    [...Object.keys(settings), 'maxclients'].map((name) => command(6379, 'CONFIG', 'GET', name)),
  );
  expect(values).toEqual([...Object.entries(settings), ['maxclients', '10000']]);
  expect(String(await command(26_379, 'SENTINEL', 'MASTERS'))).toContain('down-after-milliseconds,6000');
  expect(await valkey.startsOf(...SERVICES)).toEqual(before);
  const { code, output } = await valkey.command('status');
  expect(code, output).toBe(0);
});

it('removes a declared user, and keeps one that was made by hand, also over a restart', async () => {
  await command(6379, 'ACL', 'SETUSER', 'stranger', 'on', '>own', '+ping');
  const users = ['administrator', 'default', 'inner', 'probe', 'stranger'];
  await valkey.toldOf({ whole: false });
  expect(await command(6379, 'ACL', 'USERS')).toEqual(users);
  expect(await valkey.toldOf({ settings: { databases: 20 } })).toContain('server: restarting (databases)');
  expect(await command(6379, 'ACL', 'USERS')).toEqual(users);
  expect(await command(6379, 'CONFIG', 'GET', 'loglevel')).toEqual(['loglevel', 'notice']);
});
