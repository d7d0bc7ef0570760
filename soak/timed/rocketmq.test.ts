import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stretched } from '../../scripts/time-limit';
import { eventually, must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { consumerOptionsOf, Login, optionsOf } from '../../examples/rocketmq/clients';
import { begin, end } from '../../test/e2e/checker/fault';
import { cutOff } from '../../test/e2e/checker/network-cut';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { agentLines } from '../../test/e2e/support/agent-lines';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { buildFrugalImage, RARE_TIMER_FLUSH } from '../../test/e2e/rocketmq/frugal-servers';
import { expectSameLog } from '../rocketmq/log';
import { remotingJob } from '../../test/e2e/rocketmq/remoting-clients';
import {
  request,
  sendTo,
  storedIn,
  untilAllServe,
  usersOf,
  whichever,
} from '../../test/e2e/rocketmq/servers';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { logIn, loginOf, RocketMqAccess, rocketMqClient, SILENT } from '../../test/e2e/traffic/rocketmq';
import { Traffic } from '../../test/e2e/traffic/traffic';

const PREFIX = 'e2e-mq';
const IMAGE = `${PREFIX}:brief`;
/** A master's response to a message that it has stored but not replicated: `FLUSH_SLAVE_TIMEOUT`. */
const NOT_COPIED = 12;
/** The containers that hold the hosts' IP addresses. */
const HOSTS = [1, 2, 3].map((host) => `${PREFIX}-rocketmq-${host}`);
const BROKERS = HOSTS.slice(0, 2).map((host) => `${host}-broker-a`);
const [BROKER = ''] = BROKERS;
/** Selects the broker that is the master at the time of the fault. */
const master = whichever(BROKERS, 'master of');
const PROXIES = [1, 2, 3].map((host) => `172.30.92.1${host}:8081`);
const deployment = new Deployment<RocketMqSettings>(
  // Only one group, because every broker uses CPU time even when it is idle.
  {
    prefix: PREFIX,
    subnet: '172.30.92.0/24',
    groups: 1,
    copies: 2,
    types: ['FIFO', 'TRANSACTION'],
    readyTimeoutSeconds: 600,
    extraLines: [RARE_TIMER_FLUSH],
  },
  'rocketmq',
);
let outputs: RocketMqAccess & {
  readonly name_servers: string;
  readonly administrator_password: string;
  readonly reader_password: string;
};

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  deployment.change({ images: { rocketmq: IMAGE, proxy: engineImages().proxy } });
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

afterAll(async () => {
  await takeAway(deployment);
  await must('docker', 'rmi', IMAGE);
});

/** Whether a producer can connect. The client does not say why it cannot. */
function letsIn(login: Login): Promise<boolean> {
  return logIn(login).then(
    () => true,
    () => false,
  );
}

/** Sends three messages to a broker, and returns its response codes. */
async function codesOfThree(broker: string): Promise<readonly number[]> {
  const answers = await Promise.all(Array.from({ length: 3 }, () => sendTo(broker, 'orders')));
  return answers.map(({ code }) => code);
}

describe('a RocketMQ cluster with controllers', () => {
  it('lets a user do no more than is allowed', async () => {
    const reader = { ...loginOf(outputs), user: 'reader', password: outputs.reader_password };
    const producer = new Producer({ ...optionsOf(reader, 'orders'), logger: SILENT, maxAttempts: 1 });
    await expect(producer.startup()).rejects.toThrow(/reader has no permission to access Topic:orders/);
    const consumer = new SimpleConsumer({ ...consumerOptionsOf(reader, 'orders', 'orders'), logger: SILENT });
    await consumer.startup();
    await consumer.shutdown();
  });

  it('keeps what a producer of RocketMQ 4 commits by the name servers before it ends', async () => {
    const login = { ...loginOf(outputs), endpoint: outputs.name_servers };
    expect(await remotingJob(login, 'commit TRANSACTION 5')).toHaveLength(5);
    const leader = await master(0);
    await expect.poll(() => storedIn(leader, 'TRANSACTION', 8), { timeout: stretched(60_000) }).toBe(5);
  });

  it('lets an ordered consumer of RocketMQ 4 pass a bad message, whose topic for dead letters is there before', async () => {
    const leader = await master(0);
    const [settings] = await request(leader, 351, { topic: '%DLQ%FIFO' });
    expect(settings.code).toBe(0);
    const login = { ...loginOf(outputs), endpoint: outputs.remoting_endpoint };
    expect([...new Set(await remotingJob(login, 'order FIFO FIFO'))]).toEqual(['took bad', 'took good']);
    expect(await storedIn(leader, '%DLQ%FIFO', 1)).toBeGreaterThan(0);
  });

  it('makes a previous master drop unconfirmed messages, even when it restarts immediately under little traffic', async () => {
    const previous = await master(0);
    const successor = BROKERS.find((broker) => broker !== previous) ?? '';
    const cut = await cutOff('cut off', () => Promise.resolve(previous.replace('-broker-a', '')), HOSTS).aim(
      0,
    );
    await begin(cut);
    try {
      expect(await codesOfThree(previous)).toEqual(Array(3).fill(NOT_COPIED));
      await eventually('the other copy takes messages', 60, async () =>
        (await sendTo(successor, 'orders')).code === 0 ? true : undefined,
      );
    } finally {
      await end(cut);
    }
    await untilAllServe(BROKERS, 60);
    await must('docker', 'stop', '--time=60', previous);
    expect(await codesOfThree(successor)).toEqual([0, 0, 0]);
    await must('docker', 'start', previous);
    await untilAllServe(BROKERS, 120);
    await expectSameLog(BROKERS);
  });

  it('gets a changed setting, a topic more and another password of its servers, host by host, while messages go through', async () => {
    const traffic = await Traffic.start(rocketMqClient(loginOf(outputs), 'orders'));
    const [former] = await usersOf(BROKER, 'inner-');
    await deployment.renew('inner-password');
    deployment.change({
      topics: ['orders', 'returns'],
      extraLines: [RARE_TIMER_FLUSH, 'maxMessageSize=2097152'],
    });
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    console.log(agentLines(output).join('\n'));
    await expectNoLoss('a changed setting of two brokers', traffic, 15);
    const inner = await Promise.all(BROKERS.map((broker) => usersOf(broker, 'inner-')));
    expect(new Set(inner.flat()).size, inner.join()).toBe(1);
    expect(inner.flat()).not.toContain(former);
    const other = await Traffic.start(rocketMqClient(loginOf(outputs), 'returns'));
    await other.goesOn();
    await expectNoLoss('a topic more', other);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('lets clients in with a changed password, and no longer with the previous one', async () => {
    const previous = outputs;
    await deployment.renew('app-password');
    await deployment.mustApply();
    outputs = await deployment.outputs();
    // Each proxy caches a user for 2 s, and reloads it on the first request after that.
    for (const endpoint of PROXIES) {
      await eventually(`${endpoint} refuses the former password`, 60, async () =>
        (await letsIn({ ...loginOf(previous), endpoint })) ? undefined : true,
      );
      await eventually(`${endpoint} takes the new password`, 60, async () =>
        (await letsIn({ ...loginOf(outputs), endpoint })) ? true : undefined,
      );
    }
    const traffic = await Traffic.start(rocketMqClient(loginOf(outputs), 'orders'));
    await traffic.goesOn();
    await expectNoLoss('a changed password', traffic);
  });
});
