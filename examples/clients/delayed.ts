// Delayed delivery without a plugin: a message waits in a queue without consumers. When its TTL expires, it
// is dead-lettered to the target exchange. Each delay has its own queue, because messages leave a queue in
// order: with per-message TTLs, a long delay would hold up shorter ones behind it.
import { connect, Message, messagesOfInput } from './connection';
import { DELAYS_SECONDS } from './delays';
import { FailoverPublisher } from './failover';

/** Publishes to `shop.events` after a delay. Confirmed means that the message is safe while it waits. */
export async function publishLater(
  publisher: FailoverPublisher,
  seconds: (typeof DELAYS_SECONDS)[number],
  routingKey: string,
  { id, body }: Message,
): Promise<void> {
  await publisher.send({ exchange: `shop.delay.${seconds}s`, routingKey, messageId: id }, body);
}

async function main(): Promise<void> {
  const connection = connect('delayed');
  const publisher = new FailoverPublisher(connection);
  for await (const message of messagesOfInput()) {
    await publishLater(publisher, 10, 'order', message);
    console.log(`${message.id} comes in 10 s`);
  }
  await publisher.close();
  await connection.close();
}

if (require.main === module) void main();
