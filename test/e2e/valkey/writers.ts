import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { RedisClient } from '@redis/client';
import { eventually } from '../../../scripts/command';
import { ask, Login } from './replication';

const [CONNECTIONS, GAP_MILLISECONDS] = [4, 10];
export const MAX_WRITES_PER_SECOND = (CONNECTIONS * 1000) / GAP_MILLISECONDS;
const newClient = RedisClient.factory();

/** What became of the writes. Times are in milliseconds. */
export interface WriteResults {
  /** When each acknowledged write that is not stored was acknowledged. */
  readonly lost: readonly number[];
  /** When each `NOREPLICAS` arrived. */
  readonly refused: readonly number[];
}

/** Adds numbers to a set without `WAIT` and without a timeout, one at a time on each connection. */
export class Writers {
  private readonly key = `numbers:${randomUUID()}`;
  private readonly acknowledged = new Map<string, number>();
  private readonly refused: number[] = [];
  private readonly end = new AbortController();
  private readonly running: readonly Promise<void>[];
  private sent = 0;

  public constructor(login: Login) {
    this.running = Array.from({ length: CONNECTIONS }, () => this.write(login));
  }

  /** Waits for 100 more acknowledgements. */
  public async goOn(): Promise<void> {
    const wanted = this.acknowledged.size + 100;
    await eventually('more writes', 60, () => Promise.resolve(this.acknowledged.size >= wanted || undefined));
  }

  public async stop(): Promise<void> {
    this.end.abort();
    await Promise.all(this.running);
  }

  /** Stops, and compares the acknowledgements with the set at `login`. */
  public async finish(login: Login): Promise<WriteResults> {
    await this.stop();
    const stored = new Set(
      await eventually('the set', 60, () => ask(login, 'SMEMBERS', this.key) as Promise<string[]>),
    );
    const lost = [...this.acknowledged].filter(([id]) => !stored.has(id)).map(([, time]) => time);
    return { lost, refused: this.refused };
  }

  private async write({ host, port, username = '', password = '' }: Login): Promise<void> {
    const { signal } = this.end;
    const isRunning = (): boolean => !signal.aborted;
    while (isRunning()) {
      const client = newClient({ username, password, socket: { host, port, reconnectStrategy: false } });
      const destroy = (): void => {
        if (client.isOpen) client.destroy();
      };
      signal.addEventListener('abort', destroy);
      try {
        await client.on('error', () => undefined).connect();
        while (isRunning()) {
          const id = String((this.sent += 1));
          await client.sendCommand(['SADD', this.key, id]);
          this.acknowledged.set(id, performance.now());
          await sleep(GAP_MILLISECONDS);
        }
      } catch (error) {
        if (String(error).includes('NOREPLICAS')) this.refused.push(performance.now());
      }
      signal.removeEventListener('abort', destroy);
      destroy();
      await sleep(100);
    }
  }
}
