import { createSentinel } from '@redis/client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import { provideImages } from '../support/test-images';
import { ask, Replication } from './replication';

// A busy machine must not cause a fail-over.
const valkey = new Replication({
  prefix: 'e2e-vk-ci',
  subnet: '172.26.44.0/24',
  downAfterMilliseconds: 5000,
});
const HOSTS = [1, 2, 3];

beforeAll(async () => {
  await provideImages();
  await valkey.deployed();
});

afterAll(() => valkey.remove());

describe('a ValkeyReplication behind a pair', () => {
  it('takes a write on three disks as soon as the deploy ends', async () => {
    const app = await valkey.login('app');
    expect(await ask(app, 'SET', 'orders:1', 'paid')).toBe('OK');
    expect(await ask(app, 'WAITAOF', '1', '2', '0')).toEqual([1, 2]);
    expect(await valkey.tell(1, 'server', 'describe')).toMatch(/^Valkey 8\.1\.\d+, primary of 2 replicas/);
  });

  it('tells a client that asks the sentinels where the primary is', async () => {
    const { host, username = '', password = '' } = await valkey.login('app', 2);
    const client = createSentinel({
      name: valkey.name,
      sentinelRootNodes: [{ host, port: 26_379 }],
      nodeClientOptions: { username, password },
      sentinelClientOptions: { username, password },
    });
    await client.connect();
    expect(await client.incr('orders:count').finally(() => client.destroy())).toBe(1);
  });

  it('lets nobody in without a login, and a user only do what is granted', async () => {
    const app = await valkey.login('app', 1);
    for (const port of [6379, 26_379])
      await expect(ask({ host: app.host, port }, 'PING')).rejects.toThrow('NOAUTH');
    expect(await ask(app, 'PUBLISH', 'events:paid', '1')).toBe(0);
    for (const command of ['GET other', 'FLUSHALL', 'CONFIG GET dir', 'PUBLISH other 1'])
      await expect(ask(app, ...command.split(' '))).rejects.toThrow('NOPERM');
    await expect(ask({ ...app, port: 26_379 }, 'SENTINEL', 'FAILOVER', valkey.name)).rejects.toThrow(
      'NOPERM',
    );
  });

  it('keeps the writes of a script when all servers are killed', async () => {
    const script = "redis.call('SET', KEYS[1], 'a') redis.call('APPEND', KEYS[1], 'b')";
    await ask(await valkey.login('app', 1), 'EVAL', script, '1', 'orders:2');
    for (const action of ['kill', 'start'])
      await must('docker', action, ...valkey.containers(HOSTS, ['server']));
    expect((await valkey.whole()).primary).toBe(1);
    expect(await ask(await valkey.login('app', 3), 'GET', 'orders:2')).toBe('ab');
  });

  it('keeps its data when the primary comes back at once with empty disks', async () => {
    await must('docker', 'kill', ...valkey.containers([1]));
    await valkey.loseDisks(1);
    await must('docker', 'start', ...valkey.containers([1]));
    expect((await valkey.whole()).replicas).toContain(1);
    for (const host of HOSTS)
      expect(await ask(await valkey.login('app', host), 'GET', 'orders:1')).toBe('paid');
  });
});
