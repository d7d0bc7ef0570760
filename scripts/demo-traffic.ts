// Clients that publish and consume in the background. Standard input gives a stack's outputs and a file name,
// and the clients run for as long as that file exists. Exits with 1 if a confirmed message did not arrive.
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { Connection } from 'rabbitmq-client';

const QUEUE = 'orders';
const PAUSE_MILLISECONDS = 5;
const ARRIVAL_SECONDS = 60;

interface Input {
  /** Messages are published while this file exists. */
  readonly file: string;
  readonly outputs: {
    readonly amqp_endpoint: string;
    readonly administrator_name: string;
    readonly administrator_password: string;
  };
}

async function main(): Promise<void> {
  const { file, outputs } = JSON.parse(readFileSync(0, 'utf8')) as Input;
  const [hostname = '', port = ''] = outputs.amqp_endpoint.split(':');
  const connection = new Connection({
    hostname,
    port,
    username: outputs.administrator_name,
    password: outputs.administrator_password,
    connectionName: 'demo-traffic',
    retryLow: 100,
    retryHigh: 1000,
  });
  // The client reconnects automatically.
  connection.on('error', () => undefined);
  const received = new Set<unknown>();
  const consumer = connection.createConsumer(
    { queue: QUEUE, queueOptions: { passive: true }, qos: { prefetchCount: 100 } },
    ({ messageId }) => {
      received.add(messageId);
    },
  );
  consumer.on('error', () => undefined);
  const { confirmed, longest } = await publish(connection, () => existsSync(file));
  const lost = await missing(confirmed, received);
  console.log(
    `meanwhile ${confirmed.length} messages were confirmed and ${lost} lost; the longest wait for a confirmation was ${(longest / 1000).toFixed(1)} s`,
  );
  await consumer.close();
  connection.unsafeDestroy();
  if (lost > 0) process.exitCode = 1;
}

/** Publishes one message at a time, and retries each until it is confirmed. */
async function publish(
  connection: Connection,
  goesOn: () => boolean,
): Promise<{ readonly confirmed: readonly string[]; readonly longest: number }> {
  const publisher = connection.createPublisher({ confirm: true });
  const confirmed: string[] = [];
  let longest = 0;
  while (goesOn()) {
    const id = `${process.pid}-${confirmed.length}`;
    const started = performance.now();
    for (;;) {
      try {
        await publisher.send({ routingKey: QUEUE, durable: true, messageId: id }, id);
        break;
      } catch {
        await setTimeout(100);
      }
    }
    confirmed.push(id);
    longest = Math.max(longest, performance.now() - started);
    await setTimeout(PAUSE_MILLISECONDS);
  }
  await publisher.close();
  return { confirmed, longest };
}

/** Returns the number of confirmed messages that did not arrive in time. */
async function missing(confirmed: readonly string[], received: ReadonlySet<unknown>): Promise<number> {
  const deadline = Date.now() + ARRIVAL_SECONDS * 1000;
  for (;;) {
    const left = confirmed.filter((id) => !received.has(id)).length;
    if (left === 0 || Date.now() > deadline) return left;
    await setTimeout(100);
  }
}

main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
