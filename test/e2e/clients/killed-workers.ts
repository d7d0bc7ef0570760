import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DelayQueue } from '../../../examples/clients/delay-queue';
import { stretched } from '../../../scripts/time-limit';
import { PHASES } from './mortal-worker';
import { ClientProcess, clientsOfEachTest, emptied, RedisLogin } from './redis-clients';
import { ledgerOf, repeatedIn, startWorker, timed } from './worker-log';

const QUEUE = 'killed';
const MESSAGES = 100_000;
const MESSAGES_A_CALL = 1000;
const BATCH_SIZE = 100;
/** Number of worker slots that run in parallel. In each slot, one worker is killed in every phase. */
const PLACES = 2;
/** Small enough that there are still messages left for the last worker that is to be killed. */
const MOST_BATCHES = 60;

/** Tests killing the workers of a delay queue with SIGKILL. `BROKERS_TEST_SEED` determines when they die. */
export function killedWorkers(login: () => RedisLogin, replicas: number): void {
  describe('workers of a delay queue', () => {
    const clients = clientsOfEachTest(login);

    it('lose none of 100,000 messages when killed in every phase, and repeat only unfinished batches', async () => {
      const redis = await clients().connect();
      const queue = new DelayQueue(redis, QUEUE, { replicas });
      const options = { batchSize: BATCH_SIZE, leaseMilliseconds: stretched(3000) };
      const point = fc.record({ batches: fc.nat(MOST_BATCHES), percent: fc.nat(99) });
      const points = await fc.sample(fc.noBias(point), { numRuns: PLACES * PHASES.length });
      const orders = await fc.sample(fc.shuffledSubarray([...PHASES], { minLength: PHASES.length }), {
        numRuns: PLACES,
      });
      const ids = Array.from({ length: MESSAGES }, (_, index) => `m${index}`);

      const workers: ClientProcess[] = [];
      const dying = orders.map(async (phases, place) => {
        for (const [index, phase] of phases.entries()) {
          const death = { phase, batches: 0, percent: 0, ...points[place * PHASES.length + index] };
          const worker = startWorker(clients(), { queue: QUEUE, options, death });
          workers.push(worker);
          expect(await worker.ended, phase).toBe('SIGKILL');
        }
      });
      const adding = async (): Promise<void> => {
        for (let first = 0; first < MESSAGES; first += MESSAGES_A_CALL) {
          const some = ids.slice(first, first + MESSAGES_A_CALL);
          await queue.add(...some.map((id, index) => timed(id, 3 * index)));
        }
      };
      await Promise.all([adding(), ...dying]);
      const survivors = orders.map(() => startWorker(clients(), { queue: QUEUE, options }));
      await emptied(queue, 120);
      for (const survivor of survivors) await survivor.stop();

      const ledger = ledgerOf([...workers, ...survivors]);
      const repeated = repeatedIn(ledger);
      const lost = ids.filter((id) => !ledger.has(id));
      console.log(`${workers.length} workers killed: ${lost.length} lost, ${repeated.length} repeated`);
      expect(lost.length).toBe(0);
      expect(repeated.filter(({ unfinished }) => !unfinished)).toEqual([]);
      expect(repeated.length).toBeGreaterThan(0);
      expect(repeated.length).toBeLessThanOrEqual(workers.length * BATCH_SIZE);
      expect([...ledger.values()].flat().filter(({ lateMilliseconds }) => lateMilliseconds < 0)).toEqual([]);
      const left = ['due', 'bodies', 'attempts', 'holders', 'parked'].map((key) => `${QUEUE}:${key}`);
      expect(await redis.exists(left)).toBe(0);
    });
  });
}
