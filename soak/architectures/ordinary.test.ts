import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { within } from '../../test/e2e/checker/clients';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { anyOf, kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { endpointOf, pinnedPublishers, programOf, siteOf } from '../../test/e2e/support/broker';
import { eventually, must } from '../../scripts/command';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { brokersOf, LocalCluster } from '../../test/e2e/support/local-cluster';
import { provideImages } from '../../test/e2e/support/test-images';
import { drain, open, publish } from '../../test/e2e/support/traffic';

const PREFIX = 'e2e-o';
const BROKERS = brokersOf(PREFIX);
const QUEUE = 'orders';
/** The queue that the checker uses. */
const CHECKED = 'checked';
const BACKLOG = 1000;
const UNANSWERED_MILLISECONDS = 3000;
/** A node tries to reach the missing node for up to 7 s before it rejects a message addressed to it. */
const REFUSED_MILLISECONDS = 30_000;
/** The same queue declaration as in the architecture. */
const DECLARATION = {
  queue: QUEUE,
  durable: true,
  arguments: { 'x-queue-type': 'classic', 'x-queue-leader-locator': 'balanced' },
} as const;

const deployment = new Deployment({
  prefix: PREFIX,
  subnet: '172.30.74.0/24',
  architecture: 'ordinary',
  queues: [QUEUE, CHECKED],
});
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

describe('an ordinary cluster whose queue lost its home node', () => {
  let home: string;
  let published: readonly number[];
  const connections: Connection[] = [];

  /** Opens a connection to the remaining nodes. */
  async function elsewhere(): Promise<Connection> {
    const others = await Promise.all(BROKERS.filter((host) => host !== home).map(endpointOf));
    const connection = open({ ...outputs, amqp_endpoint: others.join(',') });
    connections.push(connection);
    return connection;
  }

  function messages(connection: Connection): Promise<number> {
    return connection.queueDeclare({ queue: QUEUE, passive: true }).then(({ messageCount }) => messageCount);
  }

  beforeAll(async () => {
    home = await cluster.home(QUEUE);
    ({ confirmed: published } = await publish(await elsewhere(), QUEUE, BACKLOG));
    await must('docker', 'kill', '--signal', 'KILL', home);
  });

  afterAll(() => {
    // Connections that are still waiting for a response cannot be closed gracefully.
    for (const connection of connections) connection.unsafeDestroy();
  });

  it('has the queue nowhere: nobody is answered who asks for it, or declares it again', async () => {
    const requests: ((connection: Connection) => Promise<unknown>)[] = [
      messages,
      (connection: Connection) => connection.queueDeclare(DECLARATION),
    ];
    await Promise.all(
      requests.map(async (request) => {
        const answer = request(await elsewhere());
        await expect(within(UNANSWERED_MILLISECONDS, answer)).rejects.toThrow('no answer');
      }),
    );
  });

  it.each([true, false])('rejects what is published to it, mandatory %s', async (mandatory) => {
    const publisher = (await elsewhere()).createPublisher({ confirm: true, maxAttempts: 1 });
    const answer = publisher.send({ routingKey: QUEUE, durable: true, mandatory }, { id: BACKLOG });
    await expect(within(REFUSED_MILLISECONDS, answer)).rejects.toThrow('rejected by server');
  });

  it('goes on with the queues of other nodes, and with new ones', async () => {
    const connection = await elsewhere();
    await connection.queueDeclare({ ...DECLARATION, queue: 'beside' });
    await publish(connection, 'beside', BACKLOG);
    expect((await drain(connection, 'beside', BACKLOG)).size).toBe(BACKLOG);
  });

  it('has the queue with all its messages again when the node is back, and nothing that it rejected', async () => {
    await must('docker', 'start', home);
    const started = performance.now();
    const kept = await eventually('the queue serves', 60, async () =>
      within(1000, messages(await elsewhere())),
    );
    const waited = ((performance.now() - started) / 1000).toFixed(1);
    const consumed = await drain(await elsewhere(), QUEUE, BACKLOG);
    const lost = published.filter((id) => !consumed.has(id));
    console.log(
      `ordinary, home killed: ${lost.length} of ${BACKLOG} confirmed messages lost, the queue served ${waited} s after its node was started`,
    );
    expect([kept, consumed.size, lost]).toEqual([BACKLOG, BACKLOG, []]);
  });
});

describe('an ordinary cluster under the checker', () => {
  it(
    'keeps confirmed messages, and has a queue available only while its home node runs',
    async () => {
      const home = await cluster.home(CHECKED);
      const target = (): Promise<string> => Promise.resolve(home);
      const outcome = await check({
        architecture: 'ordinary',
        programs: [await programOf(home)],
        publishers: [
          { group: 'publishers', site: siteOf(outputs), count: 4, routingKey: CHECKED },
          ...(await pinnedPublishers(outputs, BROKERS, CHECKED)),
        ],
        consumers: [{ group: 'consumers', site: siteOf(outputs), count: 3, queue: CHECKED }],
        faults: [kill('kill home', target), cutOff('cut home off', target, BROKERS)],
        moreFaults: [
          stop('stop home', target),
          pause('pause home', target, [2, 5]),
          kill('kill the proxy that has the VIP', () => cluster.holder()),
          diskAlarm(anyOf(BROKERS)),
          killAll(BROKERS),
        ],
        whole: async () => ((await cluster.allRun()) ? true : undefined),
        // The queue does not fail over, so publishers wait until its home node has restarted.
        promises: {
          lost: { atMost: 0 },
          unhealed: { atMost: 0 },
          waits: { 'kill home': { publishers: { atLeast: 3 } } },
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});
