import { once } from 'node:events';
import { setTimeout as pauseFor } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { NoOptionsSettings } from '../../test/e2e/apps/no-options';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { Findings } from '../../test/e2e/checker/findings';
import { anyOf, kill, killAll, pause, stop, Target } from '../../test/e2e/checker/host-faults';
import { CUT_SECONDS, cutLink, cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { run } from '../../test/e2e/checker/run';
import { boundOf, ELECTION_BOUND } from '../../test/e2e/checker/wait-bounds';
import { apart, hold } from '../../test/e2e/monitoring/faults';
import { clientOn, expectMinorityAvoided } from '../../test/e2e/support/minority';
import { pinnedPublishers, programOf, siteOf } from '../../test/e2e/support/broker';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { brokersOf, LocalCluster } from '../../test/e2e/support/local-cluster';
import { frugalImages, provideImages } from '../../test/e2e/support/test-images';
import { connect } from '../../test/e2e/support/traffic';

const PREFIX = 'e2e-k';
const BROKERS = brokersOf(PREFIX);
const QUEUE = 'orders';

/** A queue of the program, and one that a client declares without a type. */
const CRASHING = ['jobs', 'untyped'] as const;
/** More than RabbitMQ's own delivery limit of 20. */
const CRASHES = 25;

const deployment = new Deployment<NoOptionsSettings>(
  { prefix: PREFIX, subnet: '172.30.60.0/24', images: frugalImages(), queues: [QUEUE, CRASHING[0]] },
  'no-options',
);
let outputs: Outputs;
let cluster: LocalCluster;

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  outputs = await deployment.outputs();
  cluster = new LocalCluster(PREFIX, outputs);
});

afterAll(async () => {
  await deployment.remove();
});

describe('quorum queues under the checker', () => {
  it(
    'lose nothing that they confirmed, also in a crash loop, and a minority accepts nothing',
    async () => {
      const leader = (): Promise<string> => cluster.leader(QUEUE);
      const client = connect(outputs);
      await client.queueDeclare({ queue: CRASHING[1], durable: true });
      await client.close();
      const site = siteOf(outputs);
      const outcome = await check({
        architecture: 'quorum',
        programs: [await programOf(BROKERS[0] ?? '')],
        publishers: [
          { group: 'publishers', site, count: 4, routingKey: QUEUE },
          ...(await pinnedPublishers(outputs, BROKERS, QUEUE)),
          ...CRASHING.map((queue) => ({
            group: `publisher to ${queue}`,
            site,
            count: 1,
            routingKey: queue,
            messagesPerSecond: 10,
          })),
        ],
        consumers: [
          { group: 'consumers', site, count: 3, queue: QUEUE },
          ...CRASHING.map((queue) => ({
            group: `crashing consumer of ${queue}`,
            site,
            count: 1,
            queue,
            crashes: CRASHES,
            start: 'after publishing' as const,
          })),
        ],
        // The crashing consumers receive nothing for a while.
        quietSeconds: 45,
        faults: [
          kill('kill leader', leader),
          stop('stop leader', leader),
          pause('pause leader', leader),
          cutOff('cut leader off', leader, BROKERS),
          kill('kill the proxy that has the VIP', () => cluster.holder()),
          diskAlarm(anyOf(BROKERS)),
          killAll(BROKERS),
        ],
        moreFaults: [kill('kill a broker', anyOf(BROKERS)), cutLink('cut one link', leader, BROKERS)],
        whole: async () => ((await cluster.isWhole(QUEUE)) ? true : undefined),
        promises: {
          lost: { atMost: 0 },
          reordered: { atMost: 0 },
          acceptedWhileIsolated: { atMost: 0 },
          unhealed: { atMost: 0 },
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});

describe('a quorum queue', () => {
  it('is available to every client again while its killed leader stays down', async () => {
    const bound = boundOf('quorum', 'kill leader');
    const pinned = await pinnedPublishers(outputs, BROKERS, QUEUE);
    const { faults, lost } = await run({
      publishers: [{ group: 'publishers', site: siteOf(outputs), count: 4, routingKey: QUEUE }, ...pinned],
      consumers: [{ group: 'consumers', site: siteOf(outputs), count: 3, queue: QUEUE }],
      faults: [kill('kill leader', () => cluster.leader(QUEUE), [bound + 2, bound + 2])],
      whole: async () => ((await cluster.isWhole(QUEUE)) ? true : undefined),
      seconds: 0,
      seed: 1,
    });
    const [killed] = faults;
    console.log(`waits in ms without ${killed?.target}:`, killed?.waits);
    const others = pinned.filter(({ pinnedTo }) => pinnedTo !== killed?.target);
    expect(others).toHaveLength(2);
    for (const { group } of others) expect(killed?.waits.get(group)).toBeLessThan(ELECTION_BOUND * 1000);
    for (const group of ['publishers', 'consumers'])
      expect(killed?.waits.get(group)).toBeLessThan(bound * 1000);
    expect(lost).toBe(0);
  });

  it('serves two nodes while one link of its leader is cut, and all three afterwards', async () => {
    const pinned = await pinnedPublishers(outputs, BROKERS, QUEUE);
    const publishers = [
      { group: 'publishers', site: siteOf(outputs), count: 4, routingKey: QUEUE },
      ...pinned,
    ];
    const {
      faults: [cut],
      lost,
    } = await run({
      publishers,
      consumers: [{ group: 'consumers', site: siteOf(outputs), count: 3, queue: QUEUE }],
      faults: [cutLink('cut one link', () => cluster.leader(QUEUE), BROKERS)],
      whole: async () => ((await cluster.isWhole(QUEUE)) ? true : undefined),
      seconds: 0,
      seed: 1,
    });
    console.log(`waits in ms with a cut of ${cut?.target}:`, cut?.waits);
    expect([lost, cut?.notHealed]).toEqual([0, undefined]);
    const bound = boundOf('quorum', 'cut one link');
    const secondsOf = (group: string): number => (cut?.waits.get(group) ?? Infinity) / 1000;
    for (const { group } of publishers) expect(secondsOf(group)).toBeLessThan(CUT_SECONDS + bound);
    expect(pinned.filter(({ group }) => secondsOf(group) < bound).length).toBeGreaterThanOrEqual(2);
  });
});

describe('a broker that is cut off from its peers', () => {
  it('disconnects its clients within 20 s, gets no new ones, and rejoins by itself', async () => {
    const seconds = await expectMinorityAvoided(outputs, BROKERS);
    console.log(`its client was disconnected after ${seconds.toFixed(1)} s`);
    expect(seconds).toBeLessThan(20);
  });

  it('keeps the names of its exclusive queues locked until the cut ends', async () => {
    const [first = '', second = '', third = ''] = BROKERS;
    const [owner, moved] = [await clientOn(outputs, first), await clientOn(outputs, second)];
    const named = { queue: 'worker-a', exclusive: true };
    await owner.queueDeclare(named);
    const disconnected = once(owner, 'error');
    const heal = await hold(apart([first], [second, third]));
    await disconnected;
    owner.unsafeDestroy();
    await expect(moved.queueDeclare(named)).rejects.toMatchObject({ code: 'RESOURCE_LOCKED' });
    expect((await moved.queueDeclare({ exclusive: true })).queue).toMatch(/^amq\.gen-/);
    await heal();
    await eventually('the name is free', 60, () => moved.queueDeclare(named));
    await moved.close();
    await eventually('a whole cluster', 60, async () => (await cluster.isWhole(QUEUE)) || undefined);
  });

  it.each([
    ['pause', (broker: Target) => pause('pause', broker)],
    ['cut', (broker: Target) => cutOff('cut', broker, BROKERS)],
  ])('keeps its clients through a %s of 5 s', async (_, faultOf) => {
    const [broker = ''] = BROKERS;
    const client = await clientOn(outputs, broker);
    const errors: unknown[] = [];
    client.on('error', (error) => errors.push(error));
    const heal = await hold(faultOf(() => Promise.resolve(broker)));
    await pauseFor(5000);
    await heal();
    await pauseFor(10_000);
    await client.close();
    expect(errors).toEqual([]);
  });
});

describe('messages that wait inside the brokers', () => {
  /**
   * Lets messages expire into a second queue, whose consumers hold each message for a while. Kills brokers in
   * the meantime.
   */
  async function expiringUnderFaults(strategy: 'at-least-once' | 'at-most-once'): Promise<Findings> {
    const [waiting, due] = [`waiting-${strategy}`, `due-${strategy}`];
    const connection = connect(outputs);
    const quorum = { 'x-queue-type': 'quorum', 'x-queue-leader-locator': 'balanced' } as const;
    await connection.queueDeclare({ queue: due, durable: true, arguments: quorum });
    await connection.queueDeclare({
      queue: waiting,
      durable: true,
      arguments: {
        ...quorum,
        'x-message-ttl': 3000,
        'x-dead-letter-exchange': '',
        'x-dead-letter-routing-key': due,
        'x-dead-letter-strategy': strategy,
        'x-overflow': 'reject-publish',
      },
    });
    await connection.close();
    const site = siteOf(outputs);
    const findings = await run({
      publishers: [{ group: 'publishers', site, count: 2, routingKey: waiting }],
      consumers: [{ group: 'consumers', site, count: 3, queue: due, holdSeconds: 1 }],
      faults: [
        kill('kill leader of the expiring messages', () => cluster.leader(waiting)),
        kill('kill leader of the dead letters', () => cluster.leader(due)),
        killAll(BROKERS, [3, 4]),
      ],
      whole: async () =>
        (await cluster.isWhole(waiting)) && (await cluster.isWhole(due)) ? true : undefined,
      // A queue resends an unconfirmed dead letter after three minutes, and holds back later ones until then.
      healSeconds: 240,
      quietSeconds: strategy === 'at-least-once' ? 200 : 10,
      seconds: 0,
      seed: 1,
      say: console.log,
    });
    console.log(
      `${strategy}: ${findings.confirmed} confirmed, ${findings.lost} lost`,
      findings.duplicates,
      findings.faults,
    );
    return findings;
  }

  it('all arrive with at-least-once dead-lettering, also those that were unacknowledged', async () => {
    const { confirmed, lost, faults } = await expiringUnderFaults('at-least-once');
    expect([lost, faults.flatMap(({ notHealed }) => notHealed ?? [])]).toEqual([0, []]);
    expect(confirmed).toBeGreaterThan(1000);
  });

  it('get lost with at-most-once dead-lettering, the default of RabbitMQ', async () => {
    expect((await expiringUnderFaults('at-most-once')).lost).toBeGreaterThan(0);
  });

  it('are counted by a drill', async () => {
    const { code, output } = await deployment.brokers('drill', `${PREFIX}-rabbitmq`, '--yes');
    console.log(output);
    expect(code, output).toBe(0);
    for (const kind of ['plain', 'dead-lettered', 'unacknowledged'])
      expect(output).toMatch(new RegExp(`${kind}: [1-9]\\d* confirmed, 0 lost`));
  });
});

describe('the checker', () => {
  it('finds what is lost where something is: transient messages, on a node that stops', async () => {
    const queue = 'transient';
    const connection = connect(outputs);
    await connection.queueDeclare({ queue, durable: true, arguments: { 'x-queue-type': 'classic' } });
    await connection.close();
    const { confirmed, lost, examples } = await run({
      publishers: [
        {
          group: 'publishers',
          site: siteOf(outputs),
          count: 2,
          routingKey: queue,
          persistent: false,
        },
      ],
      consumers: [{ group: 'consumers', site: siteOf(outputs), count: 1, queue, start: 'after publishing' }],
      faults: [
        stop('stop the node of the queue', async () =>
          (await cluster.queue(queue)).node.replace('rabbit@', ''),
        ),
      ],
      whole: async () => ((await cluster.isWhole(QUEUE)) ? true : undefined),
      seconds: 0,
      seed: 1,
    });
    console.log(`transient messages: ${confirmed} confirmed, ${lost} lost`);
    expect(lost).toBeGreaterThan(0);
    expect(lost).toBeLessThan(confirmed);
    expect(examples[0]).toMatch(/^lost: [01]\.\d+ for all$/);
  });
});
