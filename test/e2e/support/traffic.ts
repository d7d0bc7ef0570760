import { Connection } from 'rabbitmq-client';
import { onTestFailed } from 'vitest';
import { stretched } from '../../../scripts/time-limit';
import { Access, open } from '../traffic/rabbitmq';

export { type Access, open };

/** Maximum number of unconfirmed messages that a publisher has in flight. */
const WINDOW = 100;

/** What a publisher saw. */
export interface Published {
  /** Ids that the broker confirmed, in that order. */
  readonly confirmed: readonly number[];
  /** For each mark, the longest time without a confirm after that mark's action began. */
  readonly outages: ReadonlyMap<string, number>;
  /** Number of attempts that failed and were retried. */
  readonly retried: number;
}

/**
 * Like `open`, for a test that closes the connection itself, but also closes it if the test fails. Otherwise
 * the client would keep reconnecting, and once its Docker network is gone the address could be routed to
 * another machine.
 */
export function connect(outputs: Access): Connection {
  // Comes first, since it throws outside a test. `close` would wait for publishers and consumers that the
  // failed test will never stop.
  onTestFailed(() => {
    connection.unsafeDestroy();
  });
  const connection = open(outputs);
  return connection;
}

/**
 * Publishes `count` persistent messages with the ids 0 to count - 1, and waits for each confirm. A failed
 * message is resent with the same id. `at` maps a number of confirms to an action to run at that point. The
 * longest gap between confirms after each action is measured.
 */
export async function publish(
  connection: Connection,
  queue: string,
  count: number,
  at: ReadonlyMap<number, { readonly mark: string; readonly act: () => Promise<unknown> }> = new Map(),
): Promise<Published> {
  const publisher = connection.createPublisher({ confirm: true, maxAttempts: 1 });
  const confirmed: number[] = [];
  const outages = new Map<string, number>();
  const acts: Promise<unknown>[] = [];
  let retried = 0;
  let next = 0;
  let lastConfirm = performance.now();
  let mark: string | undefined;

  const confirm = (id: number): void => {
    const now = performance.now();
    if (mark !== undefined) outages.set(mark, Math.max(outages.get(mark) ?? 0, now - lastConfirm));
    lastConfirm = now;
    confirmed.push(id);
    const step = at.get(confirmed.length);
    if (step !== undefined) {
      mark = step.mark;
      acts.push(step.act());
    }
  };
  const worker = async (): Promise<void> => {
    for (let id = next++; id < count; id = next++) {
      for (let sent = false; !sent;) {
        try {
          await publisher.send({ routingKey: queue, durable: true, messageId: String(id) }, { id });
          sent = true;
        } catch {
          retried += 1;
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
      }
      confirm(id);
    }
  };
  await Promise.all(Array.from({ length: WINDOW }, worker));
  await Promise.all(acts);
  await publisher.close();
  return { confirmed, outages, retried };
}

/**
 * Publishes messages with the ids `from` to `from + count - 1` to an exchange, and waits for every confirm.
 */
export async function announce(
  connection: Connection,
  exchange: string,
  from: number,
  count: number,
  routingKey = 'news',
): Promise<void> {
  const publisher = connection.createPublisher({ confirm: true });
  const ids = Array.from({ length: count }, (_, index) => from + index);
  try {
    await Promise.all(ids.map((id) => publisher.send({ exchange, routingKey, durable: true }, { id })));
  } finally {
    await publisher.close();
  }
}

/**
 * Consumes `count` messages without acknowledging them, and holds them until the connection closes. Returns a
 * live set of their ids.
 */
export function hold(connection: Connection, queue: string, count: number): ReadonlySet<number> {
  const held = new Set<number>();
  const options = { queue, queueOptions: { passive: true, durable: true }, qos: { prefetchCount: count } };
  const consumer = connection.createConsumer(options, (message) => {
    held.add((message.body as { id: number }).id);
    return new Promise<never>(() => undefined);
  });
  consumer.on('error', () => undefined);
  return held;
}

/**
 * Consumes until `expected` distinct ids have arrived and half a second has passed without a message, or for
 * at most `seconds`. Returns how often each id was delivered.
 */
export async function drain(
  connection: Connection,
  queue: string,
  expected: number,
  seconds = 60,
): Promise<ReadonlyMap<number, number>> {
  const seen = new Map<number, number>();
  const deadline = performance.now() + stretched(seconds) * 1000;
  let last = performance.now();
  const consumer = connection.createConsumer(
    { queue, queueOptions: { passive: true, durable: true }, qos: { prefetchCount: 500 } },
    (message) => {
      last = performance.now();
      const { id } = message.body as { id: number };
      seen.set(id, (seen.get(id) ?? 0) + 1);
    },
  );
  consumer.on('error', () => undefined);
  await new Promise<void>((resolve) => {
    const timer = setInterval(() => {
      const now = performance.now();
      if (now < deadline && (seen.size < expected || now - last < 500)) return;
      clearInterval(timer);
      resolve();
    }, 50);
  });
  await consumer.close();
  return seen;
}
