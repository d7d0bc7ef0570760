import { SimpleConsumer } from 'rocketmq-client-nodejs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { consumerOptionsOf } from '../../examples/rocketmq/clients';
import { eventually, must } from '../../scripts/command';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { kill, killAll, pause, stop, Target } from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { clientsOf, cutPower, fillDisk, loseDisk } from '../rocketmq/checked';
import { receiveAll, sendNumbered } from '../../test/e2e/rocketmq/numbered-messages';
import { allServe, request, roleOf, sendTo, untilAllServe } from '../../test/e2e/rocketmq/servers';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { loginOf, RocketMqAccess, rocketMqClient, SILENT } from '../../test/e2e/traffic/rocketmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { joinLines } from '../../test/e2e/support/terraform-output';

const PREFIX = 'e2e-mq2';
const ALL_OFFSETS = 43;
/** The containers that hold the hosts' IP addresses. */
const HOSTS = [1, 2].map((host) => `${PREFIX}-rocketmq-${host}`);
const SERVERS = ['name-server', 'broker-a', 'broker-b', 'proxy'];
/** Containers of the second host, which has the master of `broker-b` and the slave of `broker-a`. */
const SECOND = SERVERS.map((service) => `${PREFIX}-rocketmq-2-${service}`);
/**
 * The most messages that a lost disk may cost. Four publishers get fewer confirms than this in the time that
 * replication takes.
 */
const MESSAGES_OF_A_DISK = 20;
/**
 * Every fault stops the only broker group that the publishers use, so confirms are certain only in the
 * seconds between faults.
 */
const LEAST_CONFIRMED = 100;
/** The most messages that a consumer takes at once. */
const BATCH = 32;
const deployment = new Deployment<RocketMqSettings>(
  { prefix: PREFIX, subnet: '172.30.93.0/24', hosts: 2, replication: 'async', readyTimeoutSeconds: 600 },
  'rocketmq',
);
let access: RocketMqAccess;
/** Messages of completed test cases, which may be redelivered. */
const finished = new Set<string>();

const broker = (host: 1 | 2 | 3, group: string): string => `${PREFIX}-rocketmq-${host}-${group}`;
/** The checker's publishers send only to this master's broker group. */
const master: Target = () => Promise.resolve(broker(1, 'broker-a'));
const slave: Target = () => Promise.resolve(broker(2, 'broker-a'));

const BROKERS = ([1, 2] as const).flatMap((host) =>
  ['broker-a', 'broker-b'].map((group) => broker(host, group)),
);
/** These faults would take too long for `npm test`. */
const MORE_FAULTS = [
  stop('stop master', master),
  pause('pause master', master, [20, 25]),
  cutOff('cut the host of the master off', () => Promise.resolve(`${PREFIX}-rocketmq-1`), HOSTS),
  fillDisk('fill disk of the master', master),
  killAll(BROKERS),
];

/** Returns the offsets of the consumer group `orders`, as the broker prints them. */
async function readOffsets(container: string): Promise<string | undefined> {
  return /"orders@orders":\{[^}]*\}/.exec((await request(container, ALL_OFFSETS, {}))[1])?.[0];
}

beforeAll(async () => {
  await deployment.mustApply();
  access = await deployment.outputs();
});

afterAll(() => takeAway(deployment));

describe('a RocketMQ cluster with fixed masters on two hosts', () => {
  it('has a master and the slave of the other group on each', async () => {
    expect(await Promise.all(BROKERS.map(roleOf))).toEqual([
      ...['master of broker-a', 'slave of broker-b'],
      ...['slave of broker-a', 'master of broker-b'],
    ]);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it.for([
    ['keeps its master', undefined],
    ['loses its master too', broker(1, 'broker-a')],
  ] as const)(
    'redelivers what a consumer took from a slave and never acknowledged, when the other group %s',
    { timeout: 600_000 },
    async ([, next]) => {
      const dead = broker(2, 'broker-b');
      const answers = await Promise.all(Array.from({ length: BATCH }, () => sendTo(dead, 'orders')));
      expect(answers.filter(({ code }) => code !== 0)).toEqual([]);
      await must('docker', 'stop', '--time=60', dead);
      const options = consumerOptionsOf(loginOf(access), 'orders', 'orders');
      const consumer = new SimpleConsumer({ ...options, logger: SILENT });
      /** Receives until all messages have arrived. Acknowledges redelivered messages. */
      const take = (): Promise<Set<string>> => {
        const ids = new Set<string>();
        return eventually(`${BATCH} messages come`, 150, async () => {
          for (const message of await consumer.receive(BATCH, next === undefined ? 10_000 : 50_000)) {
            if (!finished.has(message.messageId)) ids.add(message.messageId);
            if (message.deliveryAttempt !== 1) await consumer.ack(message);
          }
          return ids.size >= BATCH ? ids : undefined;
        });
      };
      try {
        await consumer.startup();
        const taken = await take();
        if (next !== undefined) {
          await must('docker', 'start', dead);
          await untilAllServe([dead], 180);
          await must('docker', 'stop', '--time=60', next);
        }
        expect(await take()).toEqual(taken);
        for (const id of taken) finished.add(id);
      } finally {
        await consumer.shutdown();
        await must('docker', 'start', ...BROKERS);
        await untilAllServe(BROKERS, 180);
      }
    },
  );

  it('takes messages without one of them, and hands out those of its master from the slave', async () => {
    let lost = (): void => undefined;
    const traffic = await Traffic.start(
      rocketMqClient(loginOf(access), 'orders', new Promise<void>((done) => (lost = done))),
    );
    await traffic.goesOn();
    const stored = traffic.count;
    await traffic.goesOn();
    await must('docker', 'kill', ...SECOND);
    lost();
    await traffic.delivers(stored);
    await traffic.goesOn();
    await must('docker', 'start', ...SECOND);
    await expectNoLoss('a host with a master and a slave away', traffic, 10);
    await untilAllServe([broker(2, 'broker-a'), broker(1, 'broker-b')], 180);
  });

  it(
    'loses no more than the last messages of a lost disk under the checker, where the master confirms alone',
    async () => {
      const outcome = await check({
        ...clientsOf(access),
        architecture: 'rocketmq-2m-2s',
        faults: [kill('kill master', master), loseDisk('lose disk of the master', master)],
        moreFaults: MORE_FAULTS,
        whole: () => allServe(BROKERS),
        promises: ({ faults }) => {
          const disks = faults.filter(({ fault }) => fault.startsWith('lose disk')).length;
          return { lost: { atMost: disks * MESSAGES_OF_A_DISK }, unhealed: { atMost: 0 } };
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(LEAST_CONFIRMED);
    },
    CHECK_TIMEOUT_MILLISECONDS + 600_000,
  );

  it('confirms nothing that one broker alone has, once configured so, while messages go through', async () => {
    const traffic = await Traffic.start(rocketMqClient(loginOf(access), 'orders'));
    deployment.change({ replication: 'sync' });
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    await traffic.goesOn();
    // The master of this broker's group now rejects messages. The other group's master still has its slave.
    await must('docker', 'kill', broker(1, 'broker-b'));
    await eventually('the master without a slave refuses messages', 30, async () => {
      const { remark } = await sendTo(broker(2, 'broker-b'), 'orders');
      return remark === 'in-sync replicas not enough' ? true : undefined;
    });
    await traffic.goesOn();
    await must('docker', 'start', broker(1, 'broker-b'));
    await expectNoLoss('confirmed by two brokers', traffic, 45);
  });

  it(
    'loses nothing under the checker, where two brokers confirm',
    async () => {
      // The previous test has already made this change, unless it was skipped, as in `npm run check`.
      deployment.change({ replication: 'sync' });
      await deployment.mustApply();
      const outcome = await check({
        ...clientsOf(access),
        architecture: 'rocketmq-2m-2s-sync',
        faults: [
          kill('kill slave', slave),
          cutPower('cut the power of the master', master),
          loseDisk('lose disk of the master', master),
        ],
        moreFaults: [kill('kill master', master), ...MORE_FAULTS],
        whole: () => allServe(BROKERS),
        promises: { lost: { atMost: 0 }, unhealed: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(LEAST_CONFIRMED);
    },
    CHECK_TIMEOUT_MILLISECONDS + 600_000,
  );

  it(
    'gives a third host the slave of the second group, with its backlog and its offsets',
    async () => {
      deployment.change({ replication: 'sync' });
      await deployment.mustApply();
      const login = loginOf(access);
      await sendNumbered(login, 'read', 50);
      await receiveAll(login, 'orders');
      const [ofA, ofB] = await Promise.all([broker(1, 'broker-a'), broker(2, 'broker-b')].map(readOffsets));
      // A slave copies the offsets once a minute, and a master that restarts takes them back from it.
      await expect.poll(() => readOffsets(broker(2, 'broker-a')), { timeout: 120_000 }).toBe(ofA);
      const waiting = await sendNumbered(login, 'waiting', 130);
      await deployment.outputOf({ hosts: 3 });
      const offsets = await Promise.all([broker(1, 'broker-a'), broker(3, 'broker-b')].map(readOffsets));
      expect(offsets).toEqual([ofA, ofB]);
      expect(await roleOf(broker(3, 'broker-b'))).toBe('slave of broker-b');
      expect(await deployment.leftovers()).not.toContain(broker(1, 'broker-b'));
      await must('docker', 'kill', broker(2, 'broker-b'));
      const received = await receiveAll(login, 'orders', waiting.length);
      await must('docker', 'start', broker(2, 'broker-b'));
      await untilAllServe([broker(2, 'broker-b'), broker(3, 'broker-b')], 180);
      expect(received).toEqual(waiting);
    },
    CHECK_TIMEOUT_MILLISECONDS + 600_000,
  );

  it('keeps a group that is not declared any more until its messages are consumed', async () => {
    let consume = (): void => undefined;
    const traffic = await Traffic.start(
      rocketMqClient(loginOf(access), 'orders', new Promise<void>((done) => (consume = done))),
    );
    await traffic.goesOn();
    deployment.change({ groups: 1 });
    const refused = await deployment.apply();
    expect(refused.code).not.toBe(0);
    // Messages whose acknowledgement was lost in an earlier fault may also be waiting for a retry.
    expect(joinLines(refused.output)).toMatch(
      /cannot remove .*: broker-b takes no more messages, and has (?:[^:]*, )?\d+ of topic orders for consumer group orders: consume them/,
    );
    await traffic.goesOn();
    consume();
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    await expectNoLoss('a group less', traffic);
    expect((await deployment.leftovers()).filter((name) => name.endsWith('-broker-b'))).toEqual([]);
  });
});
