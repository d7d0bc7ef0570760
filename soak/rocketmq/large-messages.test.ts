import { randomBytes } from 'node:crypto';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, expect, it } from 'vitest';
import { consumerOptionsOf, Login, optionsOf } from '../../examples/rocketmq/clients';
import { eventually } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { GuardedRocketMqSettings } from '../../test/e2e/apps/rocketmq-guarded';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { SILENT } from '../../test/e2e/traffic/rocketmq';

const PREFIX = 'e2e-rocket-large';
const SERVERS = ['broker-a', 'proxy'].map((service) => `${PREFIX}-mq-1-${service}`);
/** Just below the default limit of 4 MiB. */
const BODY = randomBytes(4_000_000);
const PROPS = { hosts: 1, replication: 'async' } as const;
const deployment = new Deployment<GuardedRocketMqSettings>(
  {
    prefix: PREFIX,
    subnet: '172.31.74.0/24',
    image: engineImages().rocketmq,
    props: PROPS,
    consumerGroups: { orders: {} },
  },
  'rocketmq-guarded',
);

afterAll(() => deployment.remove());

// The manual budgets 64 MiB of a proxy's memory for each such message.
it.for([
  { proxy: 512, count: 8 },
  { proxy: 2048, count: 32 },
])('a proxy with $proxy MiB passes $count of the largest messages at once', async ({ proxy, count }) => {
  deployment.change({ props: { ...PROPS, memoryMiB: { proxy } } });
  await deployment.mustApply();
  const login = { ...(await deployment.outputs<Omit<Login, 'user'>>()), user: 'administrator' };
  const before = await containers(SERVERS);
  const options = { logger: SILENT, requestTimeout: 120_000 };
  const producer = new Producer({ ...optionsOf(login, 'orders'), ...options });
  const consumer = new SimpleConsumer({ ...consumerOptionsOf(login, 'orders', 'orders'), ...options });
  await Promise.all([producer.startup(), consumer.startup()]);
  try {
    // A broker rejects a request that has waited 200 ms in its queue.
    const send = () => eventually('a confirm', 60, () => producer.send({ topic: 'orders', body: BODY }));
    const sent = await Promise.all(Array.from({ length: count }, send));
    const awaited = new Set(sent.map(({ messageId }) => messageId));
    // One call receives a message from each of the 8 queues, which exceeds RocketMQ's own limit of 16 MiB.
    await eventually('all messages', 150, async () => {
      for (const message of await consumer.receive(32, 600_000)) {
        expect(message.body.equals(BODY)).toBe(true);
        awaited.delete(message.messageId);
        await consumer.ack(message);
      }
      return awaited.size === 0 || undefined;
    });
  } finally {
    await Promise.allSettled([producer.shutdown(), consumer.shutdown()]);
  }
  expect(await containers(SERVERS)).toEqual(before);
});
