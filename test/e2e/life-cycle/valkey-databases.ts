import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { soakStep } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { ask } from '../valkey/replication';

type Tell = (...command: string[]) => Promise<unknown>;

/** Runs a command in the database that its first argument names. */
const IN_DATABASE = "redis.call('SELECT', ARGV[1]) return redis.call(unpack(ARGV, 2))";
/** In the year 2100, in seconds since 1970. */
const [EXPIRY, LATER_EXPIRY] = [4_102_444_800, 4_102_531_200];
const WRITES = [
  '3 SET saved third',
  `3 SET session open EXAT ${EXPIRY}`,
  '3 HSET cart apples 4',
  '7 RPUSH jobs first second',
  `7 EXPIREAT jobs ${LATER_EXPIRY}`,
  '7 SADD tags red',
  '15 ZADD scores 2.5 ann 9 bob',
  '15 XADD events 5-1 kind paid',
  '15 XGROUP CREATE events billing 0',
  '15 XREADGROUP GROUP billing worker STREAMS events >',
];
const READS = {
  '3 MGET saved session': ['third', 'open'],
  '3 EXPIRETIME saved': -1,
  '3 EXPIRETIME session': EXPIRY,
  '3 HGETALL cart': ['apples', '4'],
  '7 LRANGE jobs 0 -1': ['first', 'second'],
  '7 EXPIRETIME jobs': LATER_EXPIRY,
  '7 SMEMBERS tags': ['red'],
  '9 DBSIZE': 0,
  '15 ZRANGE scores 0 -1 WITHSCORES': ['ann', '2.5', 'bob', '9'],
  '15 XPENDING events billing': [1, '5-1', '5-1', [['worker', '1']]],
};

const runIn = (tell: Tell, line: string): Promise<unknown> =>
  tell('EVAL', IN_DATABASE, '0', ...line.split(' '));

/** Writes keys of each type, with and without an expiry, into three databases other than the first. */
export async function fillDatabases(tell: Tell): Promise<void> {
  for (const line of WRITES) await runIn(tell, line);
}

/** Empties one of those databases, removes an expiry, and writes into a database that was empty. */
export async function damageDatabases(tell: Tell): Promise<void> {
  for (const line of ['15 FLUSHDB', '3 PERSIST session', '9 SET stray 1']) await runIn(tell, line);
}

/** Expects what `fillDatabases` has written. */
export async function expectDatabases(tell: Tell): Promise<void> {
  const answers = Object.keys(READS).map(async (line) => [line, await runIn(tell, line)]);
  expect(Object.fromEntries(await Promise.all(answers))).toEqual(READS);
}

export function defaultUserStep(life: LifeCycle, tellPrimary: Tell): void {
  soakStep('admits a bare password while the user default is declared, and keeps its writes', async () => {
    const { cluster, site } = life;
    const { users } = cluster.settings;
    const before = await site.restartsOf(cluster.servers);
    await cluster.outputOf({ users: [...users, 'default'] });
    const { host, port, password = '', ca = '' } = loginOf(await cluster.loginOf('default'));
    const tell: Tell = (...command) => ask({ host, port, password, ca }, ...command);
    const listeners = (await cluster.addresses()).flatMap((address) =>
      [6380, 26_380].map((each) => ({ host: address, port: each, ca })),
    );
    for (const listener of listeners) {
      expect(await ask({ ...listener, password }, 'PING')).toBe('PONG');
      await expect(ask(listener, 'PING')).rejects.toThrow('NOAUTH');
    }
    expect(await tell('PUBLISH', 'news', 'one')).toBe(0);
    await expect(tell('CONFIG', 'GET', 'dir')).rejects.toThrow('NOPERM');
    expect(await site.restartsOf(cluster.servers)).toEqual(before);

    // A server stores a script with several writes as a transaction, and replays that as this user.
    const writes = "redis.call('SELECT', 5) redis.call('SET', 'n', 40) return redis.call('INCRBY', 'n', 2)";
    expect(await tell('EVAL', writes, '0')).toBe(42);
    for (const action of ['kill', 'start']) await must('docker', action, ...cluster.servers);
    await eventually('all serve', 120, () => cluster.succeeds('status'));
    expect(await runIn(tell, '5 GET n')).toBe('42');

    await cluster.outputOf({ users });
    for (const listener of listeners) {
      await expect(ask({ ...listener, password }, 'PING')).rejects.toThrow(/WRONGPASS|without any password/);
      await expect(ask(listener, 'PING')).rejects.toThrow('NOAUTH');
    }
    expect(await runIn(tellPrimary, '5 GETDEL n')).toBe('42');
  });
}
