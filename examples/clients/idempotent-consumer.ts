// Idempotent consumption: a message is processed once, even if a publisher resent it or a broker redelivered
// it. Valkey or Redis remembers the ids. A worker takes a lease on an id, and turns it into a mark when the
// work is done. Setting the mark before the work would lose the message if the consumer died in between.
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { AsyncMessage, Connection, Consumer } from 'rabbitmq-client';
import { connect } from './connection';
import {
  checkWholeNumbers,
  Durability,
  evaluate,
  PATIENCE_MILLISECONDS,
  Redis,
  redisOfEnvironment,
  Script,
  write,
} from './redis';

export { connectRedis, type Redis } from './redis';

/** How long and how safely ids are remembered. */
export interface Memory {
  /** How long a dead worker delays its message. A running worker extends its lease. @default 5000 */
  readonly leaseMilliseconds?: number;
  /** How late a duplicate may arrive. Make it longer than any outage. @default 24 hours */
  readonly rememberMilliseconds?: number;
  /**
   * How many replicas must have a lease before the work begins, and a mark before `run` returns. With 0, a
   * failover can lose marks. Otherwise, also choose a lease that is longer than a failover.
   * @default 0
   */
  readonly replicas?: number;
  /** How long a lease or a mark is written again while no primary confirms it. @default 60000 */
  readonly patienceMilliseconds?: number;
}

const DONE = 'done';
const POLL_MILLISECONDS = 50;

/** Returns the holder of a key. That may already be the caller, if its first reply was lost. */
const LEASE = `local holder = redis.call('GET', KEYS[1]) or ARGV[1]
if holder == ARGV[1] then redis.call('SET', KEYS[1], holder, 'PX', ARGV[2]) end
return holder`;
/** The work is done even if its lease has ended, or a failover has lost it. */
const MARK = `redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])`;
/** Both change a key only while it has the caller's value: another worker may have taken over. */
const PROLONG = `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0`;
const RELEASE = `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`;

/** Runs work once per id. */
export class Once {
  private readonly leaseMilliseconds: number;
  private readonly rememberMilliseconds: number;
  private readonly durability: Durability;

  /** @throws RangeError when `replicas` or `patienceMilliseconds` is not a non-negative integer */
  public constructor(
    private readonly redis: Redis,
    {
      leaseMilliseconds = 5000,
      rememberMilliseconds = 86_400_000,
      replicas = 0,
      patienceMilliseconds = PATIENCE_MILLISECONDS,
    }: Memory = {},
  ) {
    checkWholeNumbers(0, { replicas, patienceMilliseconds });
    this.leaseMilliseconds = leaseMilliseconds;
    this.rememberMilliseconds = rememberMilliseconds;
    this.durability = { replicas, patienceMilliseconds };
  }

  /**
   * Runs `work` unless it was already done for this id, and returns whether it ran. If another worker holds
   * the id, waits until that worker finishes or dies, because requeueing would only redeliver the message
   * until the delivery limit. It also waits during a failover, for the same reason.
   */
  public async run(id: string, work: () => Promise<void> | void): Promise<boolean> {
    const token = randomUUID();
    const script = (source: string, ...values: Script['values']): Script => ({
      source,
      keys: [`once:${id}`],
      values,
    });
    for (;;) {
      const holder = await write(this.redis, script(LEASE, token, this.leaseMilliseconds), this.durability);
      if (holder === DONE) return false;
      if (holder === token) break;
      await pause(POLL_MILLISECONDS);
    }
    const alive = setInterval(() => {
      evaluate(this.redis, script(PROLONG, token, this.leaseMilliseconds)).catch(() => undefined);
    }, this.leaseMilliseconds / 3);
    try {
      await work();
      await write(this.redis, script(MARK, DONE, this.rememberMilliseconds), this.durability);
      return true;
    } catch (error) {
      // A lease that cannot be released ends by itself.
      await evaluate(this.redis, script(RELEASE, token)).catch(() => undefined);
      throw error;
    } finally {
      clearInterval(alive);
    }
  }
}

/** Works on each id of a queue once; publishers have to set `messageId`. */
export function consumeOnce(
  connection: Connection,
  queue: string,
  once: Once,
  work: (message: AsyncMessage) => Promise<void> | void,
): Consumer {
  const consumer = connection.createConsumer(
    { queue, queueOptions: { passive: true }, qos: { prefetchCount: 10 } },
    async (message) => {
      if (message.messageId === undefined)
        throw new Error('a message without messageId cannot be told from a copy');
      await once.run(message.messageId, () => work(message));
    },
  );
  consumer.on('error', (error: unknown) => {
    console.error(String(error));
  });
  return consumer;
}

async function main(): Promise<void> {
  const { WORK_MILLISECONDS: milliseconds = '0', LEASE_MILLISECONDS: lease = '5000' } = process.env;
  const replicas = Number(process.env['REDIS_REPLICAS'] ?? 0);
  const redis = await redisOfEnvironment();
  const connection = connect('idempotent-consumer');
  const consumer = consumeOnce(
    connection,
    'shop.orders',
    new Once(redis, { leaseMilliseconds: Number(lease), replicas }),
    async ({ messageId = '' }) => {
      console.log(`began ${messageId}`);
      await pause(Number(milliseconds));
      console.log(`done ${messageId}`);
    },
  );
  process.once('SIGTERM', () => {
    void consumer
      .close()
      .then(() => connection.close())
      .then(() => redis.close());
  });
}

if (require.main === module) void main();
