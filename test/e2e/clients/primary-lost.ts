import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { DelayQueue } from '../../../examples/clients/delay-queue';
import { Once } from '../../../examples/clients/idempotent-consumer';
import { eventually, run } from '../../../scripts/command';
import { stretched } from '../../../scripts/time-limit';
import { begin, end, Fault } from '../checker/fault';
import { kill, killAll } from '../checker/host-faults';
import { cutOff } from '../checker/network-cut';
import { clientsOfEachTest, emptied, RedisLogin, until } from './redis-clients';
import { ledgerOf, repeatedIn, startWorker, timed } from './worker-log';

const HOUR_MILLISECONDS = 3_600_000;
const STEP_MILLISECONDS = 20;
const BATCH_SIZE = 10;

/** A writer that keeps writing until it is stopped. */
interface Stream {
  /** The ids whose step has succeeded. */
  readonly confirmed: readonly string[];
  /** Rejects if a step has failed. */
  readonly stop: () => Promise<void>;
}

function stream(name: string, step: (id: string) => Promise<unknown>): Stream {
  const confirmed: string[] = [];
  const stop = new AbortController();
  const running = (async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const id = `${name}-${confirmed.length}`;
      await step(id);
      confirmed.push(id);
      await pause(STEP_MILLISECONDS);
    }
  })();
  running.catch(() => undefined);
  return {
    confirmed,
    stop: () => {
      stop.abort();
      return running;
    },
  };
}

async function advance(streams: readonly Stream[]): Promise<void> {
  const before = streams.map(({ confirmed }) => confirmed.length);
  const further = ({ confirmed }: Stream, index: number): boolean =>
    confirmed.length > (before[index] ?? 0) + 10;
  await until('more confirmed writes', () => streams.every(further), 60);
}

async function says(container: string, question: 'leads' | 'ready'): Promise<boolean> {
  return (await run('docker', ['exec', container, '/opt/brokers/bin/valkey-node', question])).code === 0;
}

/** Waits until the replicas and the sentinels agree on a primary, so that the next fault is the only one. */
async function whole(hosts: readonly string[]): Promise<void> {
  for (const container of hosts.flatMap((host) => [`${host}-server`, `${host}-sentinel`]))
    await eventually(container, 90, async () => (await says(container, 'ready')) || undefined, 1000);
}

function primaryAmong(hosts: readonly string[]): Promise<string> {
  return eventually(
    'one primary',
    60,
    async () => {
      const answers = await Promise.all(hosts.map((host) => says(`${host}-server`, 'leads')));
      const leading = hosts.filter((_, index) => answers[index]);
      return leading.length === 1 ? leading[0] : undefined;
    },
    1000,
  );
}

/**
 * Tests the Valkey clients during a failover, connected through the proxies.
 * @param hosts the names of the three hosts
 */
export function primaryLost(login: () => RedisLogin, hosts: readonly string[]): void {
  describe('a fail-over', () => {
    const clients = clientsOfEachTest(login);

    /**
     * Keeps a fault on the primary active until another server has taken over, and stops the streams once
     * they write to the new primary.
     */
    async function failOver(
      streams: readonly Stream[],
      faultOf: (primary: () => Promise<string>) => Fault,
      meanwhile?: () => void,
    ): Promise<void> {
      try {
        const primary = await primaryAmong(hosts);
        await advance(streams);
        const injection = await faultOf(() => Promise.resolve(primary)).aim(0);
        await begin(injection);
        try {
          meanwhile?.();
          await primaryAmong(hosts.filter((host) => host !== primary));
          await advance(streams);
        } finally {
          await end(injection);
        }
      } finally {
        await Promise.all(streams.map(({ stop }) => stop()));
      }
      await whole(hosts);
    }

    /** Marks ids and adds messages, each on its own connection because `WAIT` blocks one. */
    async function writers(replicas: number) {
      const name = `cut-${replicas}`;
      const once = new Once(await clients().connect(), { replicas });
      const queue = new DelayQueue(await clients().connect(), name, { replicas, batchSize: 100 });
      const worked: string[] = [];
      const handle = (id: string): Promise<boolean> => once.run(id, () => void worked.push(id));
      const marks = stream(name, handle);
      const adds = stream(name, (id) => queue.add(timed(id, 0)));
      const damage = async (): Promise<Record<'handledTwice' | 'lost', number>> => {
        for (const copy of marks.confirmed) await handle(copy);
        const handed = clients().consume(queue);
        await emptied(queue);
        const delivered = new Set(handed.map(({ id }) => id));
        return {
          handledTwice: worked.length - marks.confirmed.length,
          lost: adds.confirmed.filter((id) => !delivered.has(id)).length,
        };
      };
      return { streams: [marks, adds], damage };
    }

    it('undoes the marks and messages that a cut-off primary confirmed, and none that waited for a replica', async () => {
      const once = new Once(await clients().connect(), { replicas: 1, leaseMilliseconds: HOUR_MILLISECONDS });
      const cut = new AbortController();
      const acrossTheCut = once.run('across', async () => {
        await until('the cut', () => cut.signal.aborted, 120);
      });
      const [hasty, waiting] = [await writers(0), await writers(1)];
      await failOver(
        [...hasty.streams, ...waiting.streams],
        (primary) => cutOff('cut off the primary', primary, hosts),
        () => {
          cut.abort();
        },
      );

      const [without, withWait] = [await hasty.damage(), await waiting.damage()];
      console.log(`cut off: ${JSON.stringify(without)} without WAIT, ${JSON.stringify(withWait)} with it`);
      expect(without.handledTwice).toBeGreaterThan(0);
      expect(without.lost).toBeGreaterThan(0);
      expect(withWait).toEqual({ handledTwice: 0, lost: 0 });
      expect(await acrossTheCut).toBe(true);
      expect(await (await clients().connect()).get('once:across')).toBe('done');
    });

    it('of a killed primary loses no message, and the worker processes go on', async () => {
      const name = 'primary-killed';
      const queue = new DelayQueue(await clients().connect(), name);
      const options = { batchSize: BATCH_SIZE, leaseMilliseconds: stretched(3000) };
      const workers = [1, 2].map(() => startWorker(clients(), { queue: name, options }));
      const idsOf = (group: string): string[] =>
        Array.from({ length: 20 }, (_, index) => `${group}.${index}`);
      await queue.add(timed('first', 0));
      await emptied(queue);
      const adds = stream(name, (group) =>
        queue.add(...idsOf(group).map((id, index) => timed(id, 100 * index))),
      );
      await failOver([adds], (primary) => kill('kill the primary', async () => `${await primary()}-server`));
      await emptied(queue);
      expect(await Promise.all(workers.map((worker) => worker.stop()))).toEqual([0, 0]);

      const ledger = ledgerOf(workers);
      const ids = adds.confirmed.flatMap(idsOf);
      console.log(`primary killed: ${ids.length} messages, ${repeatedIn(ledger).length} repeated`);
      expect(ids.filter((id) => !ledger.has(id))).toEqual([]);
    });

    it('after all servers were killed at once finds the messages on disk', async () => {
      const queue = new DelayQueue(await clients().connect(), 'all-killed', { replicas: 2 });
      await queue.add(timed('stored', 0));
      const injection = await killAll(hosts.map((host) => `${host}-server`)).aim(0);
      await begin(injection);
      await end(injection);
      await whole(hosts);
      expect((await queue.take()).deliveries.map(({ id }) => id)).toEqual(['stored']);
    });
  });
}
