/** Leaves data in each product of the app `last-release`, and finds it again. */
import { Connection } from 'rabbitmq-client';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { expect } from 'vitest';
import { consume, consumerOptionsOf, Login, optionsOf, send } from '../../examples/rocketmq/clients';
import { stretched } from '../../scripts/time-limit';
import type { LastReleaseSettings } from '../../test/e2e/apps/last-release';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { Deployment } from '../../test/e2e/support/deployment';
import { SILENT } from '../../test/e2e/traffic/rocketmq';
import { expectMirrored } from '../support/mirrored-records';

type Deployed = Deployment<LastReleaseSettings>;

interface Backlog {
  readonly fill: (deployment: Deployed) => Promise<void>;
  readonly expectKept: (deployment: Deployed) => Promise<void>;
}

const NUMBERS = Array.from({ length: 140 }, (_, number) => number);
const MESSAGE_GROUPS = 7;
const WAIT = { timeout: stretched(240_000), interval: 2000 };

async function readLogin(deployment: Deployed): Promise<Login> {
  const { endpoint, password } = await deployment.outputs<Record<'endpoint' | 'password', string>>();
  return { endpoint, user: 'app', password };
}

async function useRabbitMq(
  deployment: Deployed,
  use: (connection: Connection) => Promise<void>,
): Promise<void> {
  const { endpoint, user, password } = await readLogin(deployment);
  const connection = new Connection(`amqp://${user}:${password}@${endpoint}`);
  await use(connection).finally(() => {
    connection.unsafeDestroy();
  });
}

const runValkeyCli = (deployment: Deployed, ...words: readonly string[]): Promise<string> =>
  deployment.succeeds('cli', `${deployment.settings.prefix}-it`, '--', 'valkey-cli', ...words);

async function expectCopied(deployment: Deployed): Promise<void> {
  const { near, far } = await deployment.outputs<Record<'near' | 'far', KafkaLogin>>();
  await expectMirrored(near, far, { count: NUMBERS.length, seconds: 240 });
}

export const BACKLOGS: Readonly<Record<LastReleaseSettings['product'], Backlog>> = {
  rabbitmq: {
    fill: (deployment) =>
      useRabbitMq(deployment, async (connection) => {
        const publisher = connection.createPublisher({ confirm: true });
        for (const number of NUMBERS)
          await publisher.send({ routingKey: 'orders', durable: true }, `${number}`);
      }),
    expectKept: (deployment) =>
      useRabbitMq(deployment, async (connection) => {
        for (const body of [...NUMBERS.map(String), undefined])
          expect((await connection.basicGet({ queue: 'orders', noAck: true }))?.body).toBe(body);
      }),
  },
  valkey: {
    fill: async (deployment) => {
      await runValkeyCli(deployment, 'RPUSH', 'orders', ...NUMBERS.map(String));
    },
    expectKept: async (deployment) => {
      const listed = await runValkeyCli(deployment, 'LRANGE', 'orders', '0', '-1');
      expect(listed.match(/^\d+$/gm)).toEqual(NUMBERS.map(String));
    },
  },
  rocketmq: {
    fill: async (deployment) => {
      const producer = new Producer({ ...optionsOf(await readLogin(deployment), 'steps'), logger: SILENT });
      await producer.startup();
      for (const number of NUMBERS) {
        const messageGroup = `order-${number % MESSAGE_GROUPS}`;
        await send(producer, { topic: 'steps', body: Buffer.from(`${number}`), messageGroup });
      }
      await producer.shutdown();
    },
    expectKept: async (deployment) => {
      const options = consumerOptionsOf(await readLogin(deployment), 'steps', 'steps');
      const consumer = new SimpleConsumer({ ...options, logger: SILENT });
      const [taken, end] = [new Set<number>(), Date.now() + WAIT.timeout];
      await consumer.startup();
      const goesOn = (): boolean => taken.size < NUMBERS.length && Date.now() < end;
      const take = ({ body }: { readonly body: Buffer }): void => void taken.add(Number(body.toString()));
      await Promise.all(Array.from({ length: MESSAGE_GROUPS }, () => consume(consumer, take, goesOn)));
      await consumer.shutdown();
      const byGroup = (numbers: Iterable<number>): number[] =>
        [...numbers].sort((one, other) => (one % MESSAGE_GROUPS) - (other % MESSAGE_GROUPS));
      expect(byGroup(taken)).toEqual(byGroup(NUMBERS));
    },
  },
  kafka: { fill: expectCopied, expectKept: expectCopied },
};
