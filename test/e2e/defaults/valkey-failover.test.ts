/** Disturbs a replication without options, under writes that do not use `WAIT`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, must, run } from '../../../scripts/command';
import { begin, end, Fault } from '../checker/fault';
import { pause } from '../checker/host-faults';
import { addressOf, cut, cutOff } from '../checker/network-cut';
import { CheckedValkey, serverOn, stallProcess } from '../valkey/checked';
import { DefaultReplication } from '../valkey/default-replication';
import { ask, Login } from '../valkey/replication';
import { MAX_WRITES_PER_SECOND, WriteResults, Writers } from '../valkey/writers';

const cluster = new DefaultReplication({ prefix: 'e2e-vk-defaults', subnet: '172.31.201.0/24' });
let valkey: CheckedValkey;
let pair: Login;

interface Outcome extends WriteResults {
  readonly hasFailedOver: boolean;
  /** The discarded writes that `status` has added. */
  readonly reported: number;
}

let reportedBefore = 0;

/** Runs `disturb` while clients write to the primary's own address, as those of the sentinels do. */
async function underWrites(disturb: (primary: string) => Promise<unknown>): Promise<Outcome> {
  const primary = await valkey.primary(0);
  const writers = new Writers({ ...pair, host: await addressOf(primary) });
  onTestFinished(() => writers.stop());
  await writers.goOn();
  await disturb(primary);
  await sleep(2000);
  const hasFailedOver = (await valkey.primary(0)) !== primary;
  const results = await writers.finish(pair);
  const reported = (await cluster.countDiscarded()) - reportedBefore;
  reportedBefore += reported;
  console.log(`lost ${results.lost.length}, reported ${reported}, refused ${results.refused.length}`);
  return { ...results, hasFailedOver, reported };
}

async function during(fault: Fault, work: () => Promise<unknown>): Promise<void> {
  const injection = await fault.aim(0);
  await begin(injection);
  await work().finally(() => end(injection));
}

const on = (container: string) => () => Promise.resolve(container);
const isolate = (host: string): Fault => cutOff('cut', on(host), valkey.hosts);

/** Ends within milliseconds of a promotion, while the other replica still follows the previous primary. */
async function awaitPromotion(primary: string): Promise<void> {
  const others = await Promise.all(
    valkey.hosts.filter((host) => host !== primary).map((host) => addressOf(host)),
  );
  const deadline = performance.now() + 60_000;
  while (performance.now() < deadline) {
    // A promotion closes the connections of all clients.
    const roles = await Promise.all(others.map((host) => ask({ ...pair, host }, 'ROLE').catch(() => [])));
    if (roles.some((role) => (role as unknown[])[0] === 'master')) return;
    await sleep(20);
  }
  throw new Error('no replica was promoted');
}

/** Counts how often the watchdogs have rejected writes or killed a server. */
async function countInterventions(): Promise<number> {
  const logs = await Promise.all(valkey.hosts.map((host) => run('docker', ['logs', `${host}-server`])));
  return logs.flatMap(({ stdout }) => stdout.match(/^(?:rejects writes|kills the server)/gm) ?? []).length;
}

beforeAll(async () => {
  await cluster.mustApply();
  [valkey, pair] = [await cluster.checked(), await cluster.login()];
});

afterAll(() => cluster.remove());

it('lets a user without options do what the frameworks need', async () => {
  await ask(pair, 'SET', 'cache::a', '1');
  expect(await ask(pair, 'KEYS', 'cache::*')).toEqual(['cache::a']);
  expect(await ask(pair, 'PUBLISH', 'celery-task-meta-1', 'done')).toBe(0);
  expect(await ask(pair, 'CLIENT', 'LIST')).toContain('user=app');
  for (const line of ['PUBLISH __sentinel__:hello x', 'FLUSHALL', 'CONFIG GET masterauth'])
    await expect(ask(pair, ...line.split(' '))).rejects.toThrow('NOPERM');
});

it('keeps its primary and all writes through a stall of three seconds', async () => {
  const outcome = await underWrites((primary) =>
    during(stallProcess('stall', serverOn(on(primary))), () => sleep(3000)),
  );
  expect(outcome).toMatchObject({ hasFailedOver: false, lost: [], reported: 0 });
});

it('refuses no write while both replicas are slow, or one gets a full sync', async () => {
  const outcome = await underWrites(async (primary) => {
    const replicas = valkey.hosts.filter((host) => host !== primary).map((host) => `${host}-server`);
    for (let round = 0; round < 5; round += 1) {
      await Promise.all(replicas.map((replica) => valkey.stallFor(replica, 0.7)));
      await sleep(1000);
    }
    for (const replica of replicas) {
      await must('docker', 'restart', replica);
      await valkey.primary(0);
    }
  });
  expect(outcome).toEqual({ hasFailedOver: false, lost: [], refused: [], reported: 0 });
});

it('discards nothing and does not intervene in a rolling restart', async () => {
  const writers = new Writers(pair);
  onTestFinished(() => writers.stop());
  await cluster.succeeds('restart', cluster.name);
  await writers.goOn();
  expect((await writers.finish(pair)).lost).toEqual([]);
  expect([await countInterventions(), await cluster.countDiscarded()]).toEqual([0, 0]);
});

it('refuses writes within half a second of an isolation, and reports the discarded ones', async () => {
  const { lost, refused, reported } = await underWrites((primary) =>
    during(isolate(primary), async () => {
      // Polling for the promotion would delay the writers, which run in this process.
      await sleep(1000);
      await awaitPromotion(primary);
      await sleep(3000);
    }),
  );
  const [first = NaN, last = NaN] = [lost[0], lost.at(-1)];
  console.log(`acknowledged for ${last - first} ms, refused after ${Math.min(...refused) - first} ms`);
  expect(Math.max(last, Math.min(...refused)) - first).toBeLessThan(500);
  expect(reported).toBeGreaterThanOrEqual(lost.length);
  expect(reported).toBeLessThan(lost.length + MAX_WRITES_PER_SECOND / 2);
});

it('takes writes again by itself after a short isolation, although its watchdog is frozen', async () => {
  const outcome = await underWrites(async (primary) => {
    const signal = (name: string): Promise<string> => valkey.signalWatchdog(`${primary}-server`, name);
    const write = async (): Promise<unknown> =>
      ask({ ...pair, host: await addressOf(primary) }, 'SET', 'a', 'b');
    const before = await countInterventions();
    await during(isolate(primary), async () => {
      await eventually('the watchdog', 10, async () => (await countInterventions()) > before || undefined);
      await signal('STOP');
    });
    await eventually('a write', 30, write).finally(() => signal('CONT'));
  });
  expect(outcome.lost).toEqual([]);
});

it('takes no write in a process that wakes up during its failover', async () => {
  const outcome = await underWrites((primary) =>
    during(stallProcess('stall', serverOn(on(primary))), () => awaitPromotion(primary)),
  );
  expect(outcome).toMatchObject({ hasFailedOver: true, lost: [] });
});

it('reports what a container takes that wakes up during its failover', async () => {
  const { lost, reported } = await underWrites((primary) =>
    during(pause('pause', serverOn(on(primary))), () => awaitPromotion(primary)),
  );
  expect(lost.length).toBeLessThan(MAX_WRITES_PER_SECOND / 10);
  expect(reported).toBeGreaterThanOrEqual(lost.length);
});

it('reports the writes that only the file of a killed primary has', async () => {
  const { lost, reported } = await underWrites(async (primary) => {
    await during(isolate(primary), async () => {
      await sleep(500);
      await must('docker', 'kill', `${primary}-server`);
      await awaitPromotion(primary);
    });
    await must('docker', 'start', `${primary}-server`);
  });
  expect(lost).not.toEqual([]);
  expect(reported).toBeGreaterThanOrEqual(lost.length);
  console.log(await cluster.succeeds('status'));
});

describe('with five hosts', () => {
  const resize = (hosts: number) => async (): Promise<void> => {
    console.log(await cluster.outputOf({ hosts }));
    valkey = await cluster.checked();
  };

  it('refuses no write while it grows', async () => {
    expect(await underWrites(resize(5))).toMatchObject({ lost: [], refused: [] });
  });

  it('refuses writes on a primary that is isolated together with a replica', async () => {
    const { lost, refused, reported } = await underWrites(async (primary) => {
      const [replica = '', ...majority] = valkey.hosts.filter((host) => host !== primary);
      const from = await Promise.all(majority.map((host) => addressOf(host)));
      const partition = cut('cut', () => Promise.resolve({ hosts: [replica, primary], from }));
      await during(partition, () => awaitPromotion(primary).then(() => sleep(3000)));
    });
    expect(refused).not.toEqual([]);
    expect(lost.length).toBeLessThan(MAX_WRITES_PER_SECOND / 2);
    expect(reported).toBeGreaterThanOrEqual(lost.length);
  });

  it('refuses no write in a switch-over, or while it shrinks', async () => {
    const writers = new Writers(pair);
    onTestFinished(() => writers.stop());
    await cluster.succeeds('switch-over', cluster.name);
    await resize(3)();
    await writers.goOn();
    expect(await writers.finish(pair)).toEqual({ lost: [], refused: [] });
  });
});
