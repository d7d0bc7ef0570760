import { ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeEach } from 'vitest';
import { DelayQueue, Delivery } from '../../../examples/clients/delay-queue';
import { connectRedis, Redis } from '../../../examples/clients/redis';
import { eventually } from '../../../scripts/command';

const COMPILED = resolve(__dirname, '../../../dist');

/** The endpoint and credentials of a Valkey or Redis server. */
export interface RedisLogin {
  readonly endpoint: string;
  readonly user: string;
  readonly password: string;
}

/** A client that runs in its own process. */
export interface ClientProcess {
  /** Resolves to the signal that ended it, or to its exit code. */
  readonly ended: Promise<string | number | null>;
  /** The complete lines that it has printed. They go to a file, so none is lost on SIGKILL. */
  readonly lines: () => string[];
  readonly stop: () => ClientProcess['ended'];
}

/** The connections, workers and processes of one test. */
export class RedisClients {
  private readonly directory = mkdtempSync(join(tmpdir(), 'brokers-redis-clients-'));
  private readonly connections: Redis[] = [];
  private readonly children: ChildProcess[] = [];
  private readonly workers: Promise<void>[] = [];
  private readonly stop = new AbortController();

  public constructor(private readonly login: RedisLogin) {
    writeFileSync(join(this.directory, 'password'), login.password, { mode: 0o600 });
  }

  public async connect({ endpoint, password, user } = this.login): Promise<Redis> {
    const redis = connectRedis(endpoint, password, user);
    this.connections.push(redis);
    await redis.connect();
    return redis;
  }

  /** Starts a worker in this process. Returns a live list of the deliveries that it receives. */
  public consume(
    queue: DelayQueue,
    work?: (delivery: Delivery) => Promise<void> | void,
  ): readonly Delivery[] {
    const handed: Delivery[] = [];
    const worker = queue.consume((delivery) => {
      handed.push(delivery);
      return work?.(delivery);
    }, this.stop.signal);
    this.workers.push(worker);
    return handed;
  }

  /**
   * Runs a compiled program, e.g. `examples/clients/delay-queue`, with the credentials in its environment.
   */
  public start(program: string, args: readonly string[], { input = '', replicas = 0 } = {}): ClientProcess {
    const file = join(this.directory, `output-${this.children.length}`);
    const output = openSync(file, 'w');
    const child = spawn(process.execPath, [join(COMPILED, `${program}.js`), ...args], {
      stdio: ['pipe', output, 'ignore'],
      env: {
        REDIS_ENDPOINT: this.login.endpoint,
        REDIS_USER: this.login.user,
        REDIS_PASSWORD_FILE: join(this.directory, 'password'),
        REDIS_REPLICAS: String(replicas),
      },
    });
    closeSync(output);
    child.stdin?.end(input);
    this.children.push(child);
    const ended = new Promise<string | number | null>((resolve) =>
      child.on('exit', (code, signal) => {
        resolve(signal ?? code);
      }),
    );
    return {
      ended,
      lines: () => readFileSync(file, 'utf8').split('\n').slice(0, -1),
      stop: () => {
        child.kill('SIGTERM');
        return ended;
      },
    };
  }

  public async close(): Promise<void> {
    for (const child of this.children) child.kill('SIGKILL');
    this.stop.abort();
    try {
      await Promise.all(this.workers);
    } finally {
      for (const redis of this.connections) redis.destroy();
      rmSync(this.directory, { recursive: true });
    }
  }
}

/** Gives each test of the calling suite its own clients, and ends them after it. */
export function clientsOfEachTest(login: () => RedisLogin): () => RedisClients {
  let clients: RedisClients;
  beforeEach(() => {
    clients = new RedisClients(login());
    return () => clients.close();
  });
  return () => clients;
}

export function until(
  what: string,
  condition: () => Promise<boolean> | boolean,
  seconds = 30,
): Promise<true> {
  return eventually(what, seconds, async () => (await condition()) || undefined);
}

export function emptied(queue: DelayQueue, seconds = 30): Promise<true> {
  return until('an empty queue', async () => (await queue.size()) === 0, seconds);
}
