import { once } from 'node:events';
import { Connection } from 'rabbitmq-client';
import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { apart, hold } from '../monitoring/faults';
import { accepts, endpointOf } from './broker';
import { Access, connect } from './traffic';

const QUEUE = 'orders';
const NEW_CLIENTS = 12;

/** Connects to one broker, and has a message confirmed there. */
export async function clientOn(access: Access, broker: string): Promise<Connection> {
  const connection = connect({ ...access, amqp_endpoint: await endpointOf(broker) });
  await confirmOne(connection);
  return connection;
}

async function confirmOne(connection: Connection): Promise<void> {
  const channel = await connection.acquire();
  await channel.confirmSelect();
  await channel.basicPublish({ routingKey: QUEUE, durable: true }, 'minority');
  await channel.close();
}

/**
 * Cuts the first of `brokers` off from the others, while clients and front ends still reach it. Expects that
 * it disconnects its client, gets no new one through `access`, and is healthy again after the cut.
 * @returns the seconds until the client was disconnected
 */
export async function expectMinorityAvoided(access: Access, brokers: readonly string[]): Promise<number> {
  const [first = '', ...others] = brokers;
  const client = await clientOn(access, first);
  const disconnected = once(client, 'error');
  const heal = await hold(apart([first], others));
  const began = performance.now();
  await disconnected;
  const seconds = (performance.now() - began) / 1000;
  client.unsafeDestroy();
  expect(await accepts(first)).toBe(false);
  for (let count = 0; count < NEW_CLIENTS; count++) {
    const connection = connect(access);
    await confirmOne(connection);
    await connection.close();
  }
  await heal();
  await eventually('the broker accepts clients', 60, async () => (await accepts(first)) || undefined);
  const rejoined = await clientOn(access, first);
  // Messages that stay in the queue would fire an alert in a later step.
  await rejoined.queuePurge(QUEUE);
  await rejoined.close();
  return seconds;
}
