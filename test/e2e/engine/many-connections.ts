/**
 * Runs on the machine of an engine: `node many-connections.js COUNT`, with the URL of a broker on standard
 * input. Opens COUNT connections. Sends a message through a new quorum queue while they are open. Prints the
 * number of connections that are still open then, and the message.
 */
import { readFileSync } from 'node:fs';
import { Connection } from 'rabbitmq-client';

const AT_A_TIME = 50;
const LIMIT_MILLISECONDS = 60_000;

async function open(url: string): Promise<Connection> {
  const connection = new Connection({ url, connectionTimeout: LIMIT_MILLISECONDS });
  connection.on('error', (error) => {
    console.error(error);
    process.exit(1);
  });
  await connection.onConnect(LIMIT_MILLISECONDS);
  return connection;
}

async function main(url: string, count: number): Promise<void> {
  const connections: Connection[] = [];
  while (connections.length < count) {
    const length = Math.min(AT_A_TIME, count - connections.length);
    connections.push(...(await Promise.all(Array.from({ length }, () => open(url)))));
  }
  const last = await open(url);
  const { queue } = await last.queueDeclare({
    queue: `crowded-${process.pid}`,
    durable: true,
    arguments: { 'x-queue-type': 'quorum' },
  });
  await last.createPublisher({ confirm: true }).send(queue, 'served');
  const message = await last.basicGet({ queue, noAck: true });
  console.log(connections.filter(({ ready }) => ready).length, message?.body);
  process.exit(0);
}

void main(readFileSync(0, 'utf8'), Number(process.argv[2]));
