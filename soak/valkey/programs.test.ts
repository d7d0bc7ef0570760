import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must, run } from '../../scripts/command';
import { installPythonPackages } from '../../test/e2e/support/python-packages';
import { ask, Replication } from '../../test/e2e/valkey/replication';

// The permissions are those of the manual.
const valkey = new Replication({
  prefix: 'e2e-vk-programs',
  subnet: '172.31.33.0/24',
  downAfterMilliseconds: 5000,
  users: {
    default: { channels: ['*'] },
    celery: { channels: ['*'] },
    rq: { channels: ['rq:pubsub:*'] },
    bullmq: { keys: ['bull:*'], commands: ['+@all', '-@dangerous', '+info', '+client|list'] },
  },
});
/** Runs a job, and prints its result and the number of workers. */
const BULLMQ = `const { Queue, QueueEvents, Worker } = require('bullmq');
  const connection = { url: process.env.BROKER };
  const [queue, events] = [new Queue('jobs', { connection }), new QueueEvents('jobs', { connection })];
  new Worker('jobs', async ({ data }) => data[0] + data[1], { connection });
  queue.add('add', [2, 3]).then(async (job) => {
    process.stdout.write([await job.waitUntilFinished(events), (await queue.getWorkers()).length].join(' '));
    process.exit();
  });`;
let python = '';

/** Runs a program that reads the HAProxy pair's URL from the variable `BROKER`, and returns its output. */
async function printedBy(user: string, ...command: readonly string[]): Promise<string> {
  const { host, password = '' } = await valkey.login(user);
  const login = `${user === 'default' ? '' : user}:${encodeURIComponent(password)}`;
  const env = { ...process.env, BROKER: `redis://${login}@${host}:6379/0`, PYTHONDONTWRITEBYTECODE: '1' };
  const { code, stdout, output } = await run('timeout', ['-s', 'KILL', '60', ...command], {
    env,
    cwd: valkey.directory,
  });
  return code === 0 ? stdout.trim() : output;
}

const programOf = (name: string): string[] => [join(python, 'python'), join(__dirname, 'programs', name)];

beforeAll(async () => {
  [python] = await Promise.all([
    installPythonPackages(valkey.directory, 'celery==5.7.0', 'rq==3.1.0', 'redis==8.2.1', 'packaging'),
    must('npm', 'install', `--prefix=${valkey.directory}`, '--ignore-scripts', 'bullmq@6.9', 'ioredis@5'),
    valkey.deployed(),
  ]);
});

afterAll(() => valkey.remove());

describe('a ValkeyReplication works with', () => {
  it.each(['celery', 'default'])('Celery as the user %s', async (user) => {
    expect(await printedBy(user, ...programOf('celery_job.py'))).toBe('5 1');
  });

  it('RQ', async () => {
    expect(await printedBy('rq', ...programOf('rq_job.py'))).toBe('5');
  });

  it('BullMQ', async () => {
    expect(await printedBy('bullmq', process.execPath, '-e', BULLMQ)).toBe('5 1');
  });

  it("all channels but the sentinels' own", async () => {
    const celery = await valkey.login('celery');
    for (const channel of ['a', '_a', '__a']) expect(await ask(celery, 'PUBLISH', channel, '1')).toBe(0);
    await expect(ask(celery, 'PUBLISH', '__sentinel__:hello', '1')).rejects.toThrow('NOPERM');
  });

  it('a password alone, also on the sentinels, and keeps transactions through a restart', async () => {
    const { host, password = '' } = await valkey.login('default', 1);
    const sentinel = { host, port: 26_379, password };
    expect(await ask(sentinel, 'SENTINEL', 'GET-PRIMARY-ADDR-BY-NAME', valkey.name)).toEqual([host, '6379']);
    await expect(ask({ host, port: 6379 }, 'PING')).rejects.toThrow('NOAUTH');
    await expect(ask({ host, port: 6379, password }, 'CONFIG', 'GET', 'dir')).rejects.toThrow('NOPERM');

    const script = "redis.call('SET', 'a', 1) redis.call('FLUSHDB') redis.call('SET', 'b', 2)";
    await ask(await valkey.login('administrator'), 'EVAL', script, '0');
    for (const action of ['kill', 'start']) await must('docker', action, ...valkey.containers([1, 2, 3]));
    await valkey.whole();
    expect(await ask({ host, port: 6379, password }, 'MGET', 'a', 'b')).toEqual([null, '2']);
  });
});
