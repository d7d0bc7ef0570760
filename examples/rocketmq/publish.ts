// Sends each line of standard input to the given topic, and ends when all are confirmed.
import { createInterface } from 'node:readline';
import { Producer } from 'rocketmq-client-nodejs';
import { loginOfEnvironment, optionsOf, send } from './clients';

async function main(topic = 'orders'): Promise<void> {
  const producer = new Producer(optionsOf(loginOfEnvironment(), topic));
  await producer.startup();
  for await (const line of createInterface({ input: process.stdin })) {
    const attempts = await send(producer, { topic, body: Buffer.from(line) });
    console.log(`confirmed after ${attempts} attempts: ${line}`);
  }
  await producer.shutdown();
}

void main(process.argv[2]);
