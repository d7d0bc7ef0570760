/** Upgrades a replication of release 0.7.0 with data, a client, and users that are locked out by hand. */
import { must } from '../../../scripts/command';
import { addressOf } from '../checker/network-cut';
import { EarlierVersion } from '../support/earlier-version';
import { DefaultReplication, PROGRAM } from '../valkey/default-replication';
import { ask, Login } from '../valkey/replication';
import { Writers } from '../valkey/writers';

/** The command that locks each user out, and the error that its clients then get. */
const LOCKS = {
  disabled: ['setuser disabled off', 'WRONGPASS'],
  deleted: ['deluser deleted', 'WRONGPASS'],
  stripped: ['setuser stripped -@all', 'NOPERM'],
} as const;
const USERS = { disabled: {}, deleted: { channels: ['*'] }, stripped: {}, narrow: {} };
/** The changelog's way to keep the earlier permissions. */
const NARROW = { channels: [], commands: ['+@all', '-@dangerous', '+info', '+role'] };

const cluster = new DefaultReplication({ prefix: 'e2e-vk-upgrade', subnet: '172.31.202.0/24' });
const hosts = [1, 2, 3].map((number) => `${cluster.name}-${number}`);
const logins = new Map<string, Login>();
let earlier: EarlierVersion;

/** Sends a command to each server. Returns `OK`, or the code of its error. */
function tryAll(user: string, ...command: string[]): Promise<string[]> {
  const tryOn = async (host: string): Promise<string> =>
    ask({ ...logins.get(user), host: await addressOf(host), port: 6379 }, ...command).then(
      () => 'OK',
      (error: unknown) => /WRONGPASS|NOPERM/.exec(String(error))?.[0] ?? String(error),
    );
  return Promise.all(hosts.map(tryOn));
}

async function expectLocked(): Promise<void> {
  for (const [user, [, error]] of Object.entries(LOCKS))
    expect(await tryAll(user, 'GET', 'kept'), user).toEqual([error, error, error]);
}

beforeAll(async () => {
  earlier = await EarlierVersion.at('2523aad6', { onEngine: false, program: `${PROGRAM}.ts` });
  cluster.use(earlier.compiled(PROGRAM));
  await cluster.outputOf({ users: USERS });
  cluster.useCurrentRelease();
  for (const user of ['app', ...Object.keys(USERS)]) logins.set(user, await cluster.login(user));
});

afterAll(async () => {
  await cluster.remove();
  earlier.remove();
});

it('keeps all writes and lock-outs, and widens only the users without options', async () => {
  const pair = await cluster.login();
  await ask(pair, 'SET', 'kept', 'yes');
  expect(await tryAll('app', 'KEYS', 'none')).toEqual(Array(3).fill('NOPERM'));
  for (const [command] of Object.values(LOCKS))
    await cluster.succeeds('cli', cluster.name, '--', 'valkey-cli', 'acl', ...command.split(' '));
  const writers = new Writers(pair);
  onTestFinished(() => writers.stop());
  await writers.goOn();
  console.log(await cluster.outputOf({ users: { ...USERS, narrow: NARROW } }));
  await writers.goOn();

  expect((await writers.finish(pair)).lost).toEqual([]);
  expect(await ask(pair, 'GET', 'kept')).toBe('yes');
  expect(await tryAll('app', 'KEYS', 'none')).toEqual(Array(3).fill('OK'));
  expect(await tryAll('narrow', 'KEYS', 'none')).toEqual(Array(3).fill('NOPERM'));
  await expectLocked();
  expect(await cluster.countDiscarded()).toBe(0);
  for (const host of hosts)
    expect(await must('docker', 'top', `${host}-server`)).toContain('valkey-watchdog');
  expect((await cluster.plan()).output).toContain('No changes.');
});

it('keeps the lock-outs through a crash of all servers, until repair --user', async () => {
  const valkey = await cluster.checked();
  for (const action of ['kill', 'start'])
    await must('docker', action, ...hosts.map((host) => `${host}-server`));
  await valkey.primary(0);
  await expectLocked();
  await cluster.succeeds('repair', '--user=disabled');
  expect(await tryAll('disabled', 'KEYS', 'none')).toEqual(Array(3).fill('OK'));
});
