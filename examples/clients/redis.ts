// Connects to Valkey or Redis, and retries writes during a failover.
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { createClient, ErrorReply } from '@redis/client';
import { setting } from './connection';

/** Says what a write must survive. */
export interface Durability {
  /** How many replicas must have a write before it counts. With 0, a failover can undo it. */
  readonly replicas: number;
  /** How long a write is repeated while no primary confirms it. */
  readonly patienceMilliseconds: number;
}

/** A Lua script with its input. The server runs it as one step. */
export interface Script {
  readonly source: string;
  readonly keys: readonly string[];
  readonly values: readonly (string | number)[];
}

/** Longer than a failover. */
export const PATIENCE_MILLISECONDS = 60_000;
const WAIT_MILLISECONDS = 1000;
const REPEAT_MILLISECONDS = 250;
/** Matches the errors of a server that is starting, is no longer the primary, or has no replica. */
const PASSING = /^(?:LOADING|READONLY|MASTERDOWN|NOREPLICAS|UNBLOCKED|ERR WAIT cannot be used)/;

const createRedis = (host: string, port: number, password: string, username: string) =>
  createClient({ socket: { host, port, connectTimeout: 1000, reconnectStrategy: 500 }, username, password });

/** A client of Valkey or Redis. */
export type Redis = ReturnType<typeof createRedis>;

/**
 * Creates a client that waits while the server is unreachable, so that messages stay in their queue in the
 * meantime.
 * @param endpoint `host:port`, preferably of the proxies, which follow the primary
 */
export function connectRedis(endpoint: string, password: string, user = 'default'): Redis {
  const [host = '', port = ''] = endpoint.split(':');
  const redis = createRedis(host, Number(port), password, user);
  redis.on('error', (error: unknown) => {
    console.error(`redis: ${String(error)}`);
  });
  return redis;
}

/**
 * Connects to `REDIS_ENDPOINT` as `REDIS_USER` or the default user, with the file `REDIS_PASSWORD_FILE`.
 * @throws Error when the endpoint or the file is not set
 */
export async function redisOfEnvironment(): Promise<Redis> {
  const endpoint = setting('REDIS_ENDPOINT');
  const password = readFileSync(setting('REDIS_PASSWORD_FILE'), 'utf8').trim();
  const redis = connectRedis(endpoint, password, process.env['REDIS_USER']);
  await redis.connect();
  return redis;
}

/** Runs a script once, and resolves to its answer. */
export function evaluate(redis: Redis, { source, keys, values }: Script): Promise<unknown> {
  return redis.eval(source, { keys: [...keys], arguments: values.map(String) });
}

/**
 * Repeats a script until a primary has run it and enough replicas have its writes. Resolves to its answer.
 *
 * A lost answer makes the script run twice, which must do no harm. The second run must also write something:
 * `WAIT` covers only the writes of its own connection, and succeeds at once if there were none.
 * @throws Error on timeout; the script may still have run
 * @throws ErrorReply at once when the server rejects it for a permanent reason, such as permissions or memory
 */
export async function write(redis: Redis, script: Script, durability: Durability): Promise<unknown> {
  const { replicas, patienceMilliseconds } = durability;
  const end = performance.now() + patienceMilliseconds;
  for (;;) {
    try {
      return await (replicas === 0 ? evaluate(redis, script) : replicate(redis, script, replicas));
    } catch (error) {
      if (!redis.isOpen || (error instanceof ErrorReply && !PASSING.test(error.message))) throw error;
      if (performance.now() > end)
        throw new Error(`not confirmed within ${patienceMilliseconds} ms: ${String(error)}`, {
          cause: error,
        });
    }
    await pause(REPEAT_MILLISECONDS);
  }
}

/** Sends the script and `WAIT` as one pipeline, so that no reconnect can come between them. */
async function replicate(redis: Redis, { source, keys, values }: Script, replicas: number): Promise<unknown> {
  // A pipeline would wait for a connection without any time limit.
  if (!redis.isReady) throw new Error('not connected');
  const [answer, reached]: unknown[] = await redis
    .multi()
    .eval(source, { keys: [...keys], arguments: values.map(String) })
    .wait(replicas, WAIT_MILLISECONDS)
    .execAsPipeline();
  if (Number(reached) < replicas)
    throw new Error(`${Number(reached)} of ${replicas} replicas have the write`);
  return answer;
}

/** @throws RangeError when a value is not an integer, or less than `least` */
export function checkWholeNumbers(least: number, values: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(values)) {
    if (!Number.isSafeInteger(value) || value < least)
      throw new RangeError(`${name} must be a whole number from ${least}, got ${value}`);
  }
}
