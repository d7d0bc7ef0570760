import { createClient } from '@redis/client';
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../scripts/command';
import { ask, Login } from './replication';

/** Counts what became of the writes. */
export interface Written {
  readonly acknowledged: number;
  /** Acknowledged, and missing in the end. */
  readonly lost: number;
}

/** Adds numbers to a set without `WAIT`, as a client that knows one address and has no time limit. */
export class Traffic {
  /** Resolves once a write is acknowledged. */
  public static async start(login: Login): Promise<Traffic> {
    const traffic = new Traffic(login);
    await traffic.flows();
    return traffic;
  }

  private readonly key = `orders:${randomUUID()}`;
  private readonly acknowledged: string[] = [];
  private readonly writing: Promise<void>;
  private stopped = false;

  private constructor(private readonly login: Login) {
    this.writing = this.write();
  }

  /** Resolves after two more acknowledgements, since one may be under way. */
  public async flows(): Promise<void> {
    const enough = this.acknowledged.length + 2;
    await eventually('writes', 120, () => Promise.resolve(this.acknowledged.length >= enough || undefined));
  }

  public async stop(): Promise<Written> {
    try {
      await this.flows();
    } finally {
      this.stopped = true;
    }
    await this.writing;
    const read = () => ask(this.login, 'SMEMBERS', this.key) as Promise<string[]>;
    const kept = new Set(await eventually('the set', 30, read));
    return {
      acknowledged: this.acknowledged.length,
      lost: this.acknowledged.filter((number) => !kept.has(number)).length,
    };
  }

  private async write(): Promise<void> {
    const { host, port, ca, ...user } = this.login;
    const socket = { host, port, reconnectStrategy: 100 };
    const client = createClient({
      ...user,
      socket: ca === undefined ? socket : { ...socket, tls: true, ca },
    });
    await client.on('error', () => undefined).connect();
    for (let number = 0; !this.stopped; number++) {
      try {
        await client.sAdd(this.key, String(number));
        this.acknowledged.push(String(number));
      } catch {
        // A write without an acknowledgement may or may not be kept.
      }
      await pause(20);
    }
    client.destroy();
  }
}
