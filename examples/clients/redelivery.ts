// Redelivery and prefetch: a message is acknowledged after the work, never on arrival. If a consumer dies,
// its unfinished messages go to another one.
import { setTimeout as pause } from 'node:timers/promises';
import { AsyncMessage, Connection, Consumer } from 'rabbitmq-client';
import { connect } from './connection';

/** Limits of a consumer. */
export interface Fetching {
  /** Unacknowledged messages that this consumer may hold. They are redelivered if it dies. */
  readonly prefetch: number;
  /** Messages worked on at a time. @default all that were fetched */
  readonly concurrency?: number;
}

/**
 * Consumes a queue. When `work` throws, the message is requeued at once and redelivered for ever, ahead of
 * all others. To give up on a message, see `dead-letters.ts`.
 *
 * Quorum queues of RabbitMQ 4.0 to 4.2 dead-letter it after 20 redeliveries, or drop it if they have no
 * dead-letter exchange. From 4.3, that limit counts dead consumers and `basic.reject`, but not the
 * `basic.nack` that this client sends.
 */
export function consumeReliably(
  connection: Connection,
  queue: string,
  { prefetch, concurrency = prefetch }: Fetching,
  work: (message: AsyncMessage) => Promise<void> | void,
): Consumer {
  const consumer = connection.createConsumer(
    { queue, queueOptions: { passive: true }, qos: { prefetchCount: prefetch }, concurrency, requeue: true },
    (message) => work(message),
  );
  consumer.on('error', (error: unknown) => {
    console.error(String(error));
  });
  return consumer;
}

function main(): void {
  const milliseconds = Number(process.env['WORK_MILLISECONDS'] ?? 0);
  const connection = connect('redelivery');
  const fetching = { prefetch: 10 };
  const consumer = consumeReliably(
    connection,
    'shop.orders',
    fetching,
    async ({ messageId = '', redelivered }) => {
      console.log(`began ${messageId}${redelivered ? ' again' : ''}`);
      await pause(milliseconds);
      console.log(`done ${messageId}`);
    },
  );
  process.once('SIGTERM', () => void consumer.close().then(() => connection.close()));
}

if (require.main === module) main();
