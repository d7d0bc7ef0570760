import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DelayedMessage, DelayQueue, DelayQueueOptions, Lease } from '../../../examples/clients/delay-queue';
import { eventually } from '../../../scripts/command';
import { stretched } from '../../../scripts/time-limit';
import { clientsOfEachTest, emptied, RedisLogin, until } from './redis-clients';

const HOUR_MILLISECONDS = 3_600_000;

const message = (id: string, delayMilliseconds = 0, body = id): DelayedMessage => ({
  id,
  body,
  delayMilliseconds,
});

function nextLease(queue: DelayQueue): Promise<Lease> {
  return eventually('a due message', 10, async () => {
    const lease = await queue.take();
    return lease.deliveries.length > 0 ? lease : undefined;
  });
}

/**
 * Tests the guarantees of a delay queue while its server is running.
 * @param login credentials of a user who may configure the server
 * @param replicas the number of replicas that the server has
 */
export function delayRules(login: () => RedisLogin, replicas: number): void {
  describe('a delay queue', () => {
    const clients = clientsOfEachTest(login);
    const open = async (options: DelayQueueOptions = {}, name: string = randomUUID()): Promise<DelayQueue> =>
      new DelayQueue(await clients().connect(), name, { replicas, ...options });

    it('delivers by due time, never early, and keeps equal bodies apart', async () => {
      const queue = await open();
      const body = `"]] 延迟\n'`;
      const began = performance.now();
      await queue.add(message('a', 900, body), message('b', 300, body), message('c', 600, ''));
      const waited = new Map<string, number>();
      const handed = clients().consume(queue, ({ id }) => void waited.set(id, performance.now() - began));
      await emptied(queue);
      expect(handed).toEqual([
        { id: 'b', body, attempt: 1 },
        { id: 'c', body: '', attempt: 1 },
        { id: 'a', body, attempt: 1 },
      ]);
      expect(waited.get('b')).toBeGreaterThanOrEqual(300);
      expect(waited.get('a')).toBeGreaterThanOrEqual(900);
    });

    it("goes by the server's clock when a client's is a day ahead", async () => {
      const queue = await open();
      await queue.add(message('later', HOUR_MILLISECONDS));
      const now = Date.now.bind(Date);
      const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 24 * HOUR_MILLISECONDS);
      onTestFinished(() => {
        clock.mockRestore();
      });
      await queue.add(message('now'));
      expect((await nextLease(queue)).deliveries.map(({ id }) => id)).toEqual(['now']);
    });

    it('keeps the first of two messages with one id, and forgets a cancelled one', async () => {
      const queue = await open();
      await queue.add(message('twice', 0, 'first'), message('cancelled'));
      await queue.add(message('twice', HOUR_MILLISECONDS, 'second'));
      await queue.cancel('cancelled');
      expect((await nextLease(queue)).deliveries).toEqual([{ id: 'twice', body: 'first', attempt: 1 }]);
      expect(await queue.size()).toBe(1);
    });

    it('leaves a message with a slow worker, which prolongs its lease', async () => {
      const leaseMilliseconds = stretched(1000);
      const queue = await open({ leaseMilliseconds });
      await queue.add(message('slow'));
      const handed = [1, 2].map(() => clients().consume(queue, () => pause(2 * leaseMilliseconds)));
      await emptied(queue);
      expect(handed.flat()).toEqual([{ id: 'slow', body: 'slow', attempt: 1 }]);
    });

    it('hands out alone what comes again, and ignores the worker whose lease has ended', async () => {
      const name = randomUUID();
      const [brief, queue] = [await open({ leaseMilliseconds: 1 }, name), await open({}, name)];
      await queue.add(message('a'), message('b'));
      const ended = await nextLease(brief);
      expect(ended.deliveries).toHaveLength(2);
      expect((await nextLease(queue)).deliveries).toEqual([{ id: 'a', body: 'a', attempt: 2 }]);
      await brief.finish(ended);
      expect(await queue.size()).toBe(1);
    });

    it('repeats work that fails, then parks it with its body', async () => {
      const name = randomUUID();
      const queue = await open({ retryMilliseconds: 50, maxAttempts: 3 }, name);
      await queue.add(message('bad'), message('good'));
      const handed = clients().consume(queue, ({ id }) => {
        if (id === 'bad') throw new Error('fails');
      });
      await emptied(queue, 5);
      expect(handed.map(({ id, attempt }) => `${id} ${attempt}`)).toEqual([
        'bad 1',
        'good 1',
        'bad 2',
        'bad 3',
      ]);
      expect(await queue.parked()).toEqual(['bad']);
      expect(await (await clients().connect()).hGet(`${name}:bodies`, 'bad')).toBe('bad');
      await queue.cancel('bad');
      expect(await queue.parked()).toEqual([]);
    });

    it('rejects new messages on a full server, and still delivers the others', async () => {
      const [queue, redis] = [await open(), await clients().connect()];
      await queue.add(message('stored'));
      const { maxmemory = '0' } = await redis.configGet('maxmemory');
      const { 'maxmemory-clients': buffers = '0' } = await redis.configGet('maxmemory-clients');
      // The limit of client buffers is a percentage of maxmemory, and would disconnect every client.
      await redis.configSet({ maxmemory: '1', 'maxmemory-clients': '0' });
      try {
        await expect(queue.add(message('refused'))).rejects.toThrow(/^OOM/);
        const handed = clients().consume(queue);
        await emptied(queue);
        expect(handed.map(({ id }) => id)).toEqual(['stored']);
      } finally {
        await redis.configSet({ maxmemory, 'maxmemory-clients': buffers });
      }
    });

    it('confirms nothing that too few replicas have', async () => {
      const queue = await open({ replicas: replicas + 1, patienceMilliseconds: 0 });
      await expect(queue.add(message('alone'))).rejects.toThrow(`of ${replicas + 1} replicas have the write`);
    });

    it('rejects wrong numbers before it stores anything', async () => {
      const queue = await open();
      for (const delay of [-1, 0.5, NaN, Infinity]) {
        await expect(queue.add(message('good'), message('bad', delay))).rejects.toThrow(
          `delayMilliseconds must be a whole number from 0, got ${delay}`,
        );
      }
      expect(await queue.size()).toBe(0);
      await expect(open({ batchSize: 0 })).rejects.toThrow('batchSize must be a whole number from 1, got 0');
    });

    it('runs as the program of the README', async () => {
      const program = 'examples/clients/delay-queue';
      const worker = clients().start(program, []);
      const adding = clients().start(program, ['0.2'], { input: 'hello\n', replicas });
      expect(await adding.ended).toBe(0);
      await until('the message', () => worker.lines().length > 0);
      expect(await worker.stop()).toBe(0);
      expect(worker.lines()).toEqual(
        adding.lines().map((line) => line.replace('comes in 0.2 s', 'is due: hello')),
      );
    });
  });
}
