import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { anyOf, kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { cut } from '../../test/e2e/checker/network-cut';
import { Bound } from '../../test/e2e/checker/promises';
import { broken } from '../../test/e2e/checker/report';
import { pick } from '../../test/e2e/checker/schedule';
import { programOf } from '../../test/e2e/support/broker';
import { eventually, must } from '../../scripts/command';
import { Deployment } from '../../test/e2e/support/deployment';
import { stopInOrder } from '../../test/e2e/support/orderly-stop';
import {
  between,
  RunningSite,
  SitesOutputs,
  SitesSettings,
  visible,
  whileCut,
} from '../../test/e2e/support/sites';
import { provideImages } from '../../test/e2e/support/test-images';
import { announce, connect, drain, publish } from '../../test/e2e/support/traffic';
import { describeLinkOptions } from '../rabbitmq/link-options';

const PREFIX = 'e2e-l';
/** One queue is emptied by a dynamic shovel, and one by a static shovel. */
const QUEUES = ['orders', 'invoices'];
/**
 * The longest wait allowed for clients at the near site during a fault elsewhere. Measured: 0.5 s, and 1.7 s
 * with busy CPUs.
 */
const LOCAL_WAIT_SECONDS = 5;
/**
 * The time allowed for a shovel and its source queue to resume on another node. Measured with 4.3.6: 7.4 to
 * 8.1 s. If the failed node was also the leader of the metadata store, the first metadata write of the node
 * that takes over blocks for that long, although a new leader is elected after 0.3 s. The failed node stays
 * down for at least 15 s.
 */
const TAKEOVER_SECONDS = 12;
const deployment = new Deployment<SitesSettings>(
  {
    prefix: PREFIX,
    subnet: '172.30.50.0/24',
    kind: 'shovel',
    staticQueues: ['invoices'],
    // Gives the shovels other nodes to fail over to.
    hosts: { near: 3 },
  },
  'sites',
);
let near: RunningSite;
let far: RunningSite;

async function shovelsRun(count = QUEUES.length): Promise<void> {
  await eventually(`${count} shovels run`, 90, async () =>
    (await near.shovelsRunning()) === count ? true : undefined,
  );
}

/** Creates a shovel manually at the near site, with the password of the far site's administrator. */
async function byHand(name: string, settings: Record<string, unknown>): Promise<void> {
  const { administrator_name: user, administrator_password: password, amqp_endpoint } = far.access;
  await near.setParameter('shovel', name, {
    'src-uri': 'amqp:///%2F',
    'dest-uri': `amqp://${user}:${password}@${amqp_endpoint}/%2F?heartbeat=5&connection_timeout=5000`,
    'reconnect-delay': 1,
    ...settings,
  });
  // The test may have removed the shovel already.
  onTestFinished(() => near.clearParameter('shovel', name).catch(() => undefined));
}

/** Reads the passwords of the links as they are stored on the node. */
async function linkPasswords(): Promise<string[]> {
  const names = await must('docker', 'exec', near.host, 'ls', '/etc/brokers/secrets');
  const links = names.split('\n').filter((name) => name.includes('shovel'));
  expect(links).toEqual(['shovel-destination-orders', 'static-shovel-destination-invoices']);
  return Promise.all(
    links.map((name) => must('docker', 'exec', near.host, 'cat', `/etc/brokers/secrets/${name}`)),
  );
}

function filesBelow(directory: string): string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    return statSync(path).isDirectory() ? filesBelow(path) : [path];
  });
}

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  const outputs = await deployment.outputs<SitesOutputs>();
  near = new RunningSite(PREFIX, 'near', outputs);
  far = new RunningSite(PREFIX, 'far', outputs);
  await shovelsRun();
  await eventually('both sites are federated', 30, async () =>
    (await near.federationLinksRunning()) + (await far.federationLinksRunning()) === 2 ? true : undefined,
  );
});

afterAll(async () => {
  await deployment.remove();
});

describe('shovels', () => {
  it.each(QUEUES)('move what is published at the near site to the queue %s of the far one', async (queue) => {
    const [from, to] = [connect(near.access), connect(far.access)];
    const { confirmed } = await publish(from, queue, 500);
    const moved = await drain(to, queue, confirmed.length);
    expect([...moved.keys()].sort((a, b) => a - b)).toEqual([...confirmed].sort((a, b) => a - b));
    await Promise.all([from.close(), to.close()]);
  });

  it('keep what is published while the link is cut, and move it afterwards; what was in no queue is gone', async () => {
    const [from, to] = [connect(near.access), connect(far.access)];
    await from.queueDeclare({ queue: 'unsafe', durable: true });
    await to.queueDeclare({ queue: 'unsafe', durable: true });
    await to.queueDeclare({ queue: 'from-exchange', durable: true });
    await byHand('without acks', { 'src-queue': 'unsafe', 'dest-queue': 'unsafe', 'ack-mode': 'no-ack' });
    await byHand('from an exchange', {
      'src-exchange': 'amq.fanout',
      'dest-queue': 'from-exchange',
      'ack-mode': 'on-confirm',
    });
    await shovelsRun(4);
    let healed = 0;
    const confirmed = new Map<string, readonly number[]>();
    await whileCut(far, [near], async () => {
      await Promise.all(
        [...QUEUES, 'unsafe'].map(async (queue) => {
          confirmed.set(queue, (await publish(from, queue, 1000)).confirmed);
        }),
      );
      // Wait until each shovel has noticed that its link is dead and has requeued its messages in flight.
      await eventually('no shovel runs', 60, async () =>
        (await near.shovelsRunning()) === 0 ? true : undefined,
      );
      const publisher = from.createPublisher({ confirm: true });
      for (let id = 0; id < 100; id++) {
        // The message is rejected while the queue that a shovel has bound to the exchange is being deleted.
        await eventually('the exchange takes a message', 30, async () => {
          await publisher.send({ exchange: 'amq.fanout', durable: true }, { id });
          return true;
        });
      }
      await publisher.close();
      await eventually('all that is acknowledged waits at the near site, and nothing else', 30, async () => {
        expect(await near.messages(...QUEUES, 'unsafe')).toEqual([1000, 1000, 0]);
        return true;
      });
      healed = performance.now();
    });
    const arrive = async (queue: string): Promise<void> => {
      const ids = confirmed.get(queue) ?? [];
      const moved = await drain(to, queue, ids.length);
      const lost = ids.filter((id) => !moved.has(id));
      const seconds = (performance.now() - healed) / 1000;
      console.log(
        `${queue}: ${ids.length} confirmed, ${lost.length} lost, all there ${seconds.toFixed(1)} s after the link`,
      );
      expect(lost).toEqual([]);
    };
    await Promise.all(QUEUES.map(arrive));
    // A message is received before its confirm reaches the source.
    await eventually('nothing is left at the near site', 30, async () =>
      (await near.messages(...QUEUES)).every((left) => left === 0) ? true : undefined,
    );
    await shovelsRun(4);
    const [unsafe = 0, fromExchange = 0] = await far.messages('unsafe', 'from-exchange');
    console.log(
      `no-ack: 1000 confirmed, ${1000 - unsafe} lost; exchange: 100 confirmed, ${100 - fromExchange} lost`,
    );
    expect([unsafe, fromExchange]).toEqual([0, 0]);
    await Promise.all([from.close(), to.close()]);
  });

  it('keep what a full destination rejects, though the source counts deliveries', async () => {
    const [from, to] = [connect(near.access), connect(far.access)];
    const quorum = { 'x-queue-type': 'quorum' } as const;
    const full = { ...quorum, 'x-max-length': 5, 'x-overflow': 'reject-publish' } as const;
    await to.queueDeclare({ queue: 'full', durable: true, arguments: full });
    const filler = to.createPublisher({ confirm: true, maxAttempts: 1 });
    // The queue accepts more messages than its limit before it rejects any.
    await eventually('the destination rejects', 30, () =>
      filler.send({ routingKey: 'full', durable: true }, { id: -1 }).then(
        () => undefined,
        () => true,
      ),
    );
    await filler.close();
    await from.queueDeclare({ queue: 'counting', durable: true, arguments: quorum });
    await publish(from, 'counting', 200);
    await byHand('counting', { 'src-queue': 'counting', 'dest-queue': 'full', 'ack-mode': 'on-confirm' });
    // Far more redeliveries than the delivery limit, which is 20.
    await eventually('all came back many times', 60, async () =>
      (await near.redeliveries('counting')) > 200 * 40 ? true : undefined,
    );
    await near.clearParameter('shovel', 'counting');
    const count = (deliveries: ReadonlyMap<number, number>): number =>
      [...deliveries].reduce((sum, [id, times]) => (id < 0 ? sum : sum + times), 0);
    const left = count(await drain(from, 'counting', 1));
    const arrived = count(await drain(to, 'full', 1));
    console.log(`full destination: 200 confirmed, ${arrived} arrived, ${left} wait`);
    expect(left + arrived).toBeGreaterThanOrEqual(200);
    await Promise.all([from.close(), to.close()]);
  });
});

describe('two sites that fetch an exchange from each other', () => {
  it('both get every message once, wherever it is published', async () => {
    const connections = [near, far].map(({ access }) => connect(access));
    await Promise.all(connections.map((connection, site) => announce(connection, 'ring', site * 200, 200)));
    for (const connection of connections) {
      const counts = await drain(connection, 'ring', 400);
      expect(counts.size).toBe(400);
      // eslint-disable-next-line own/weak-assertions -- there are 400
      expect([...counts.values()].every((count) => count === 1)).toBe(true);
      await connection.close();
    }
  });
});

describe('shovels under the checker', () => {
  it(
    'lose nothing that the near site confirmed, and keep none of its clients waiting for the far one',
    async () => {
      const [nearHost, farHost] = [anyOf(near.hosts), anyOf(far.hosts)];
      const outcome = await check({
        architecture: 'shovel',
        programs: [await programOf(near.host)],
        publishers: QUEUES.map((queue) => ({
          group: `publishers of ${queue}`,
          site: near.clients,
          count: 2,
          routingKey: queue,
        })),
        consumers: QUEUES.map((queue) => ({
          group: `consumers of ${queue}`,
          site: far.clients,
          count: 1,
          queue,
        })),
        faults: [
          // The broker stays down for longer than a shovel takes to resume on another node.
          kill('kill a near broker with a shovel', (draw) => near.hostOfShovel(pick(QUEUES, draw)), [8, 9]),
          kill('kill the far site', farHost),
          diskAlarm(farHost),
        ],
        moreFaults: [
          cut('cut the link', () => between(far, [near])),
          { ...killAll(near.hosts), name: 'kill the near site' },
          pause('pause the far site', farHost),
          stop('stop a near broker', nearHost),
          stop('stop the far site', farHost),
          pause('pause a near broker', nearHost, [2, 5]),
        ],
        whole: async () => {
          await near.isWhole();
          return near.runsShovels(...QUEUES);
        },
        promises: {
          lost: { atMost: 0 },
          unhealed: { atMost: 0 },
          waits: {
            ...Object.fromEntries(
              ['cut the link', 'kill the far site', 'pause the far site', 'disk alarm'].map((fault) => [
                fault,
                atMost('publishers', LOCAL_WAIT_SECONDS),
              ]),
            ),
            'kill a near broker with a shovel': atMost('consumers', TAKEOVER_SECONDS),
          },
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});

/** Returns the same wait limit for the clients of every queue. */
function atMost(role: 'publishers' | 'consumers', seconds: number): Readonly<Record<string, Bound>> {
  return Object.fromEntries(QUEUES.map((queue) => [`${role} of ${queue}`, { atMost: seconds }]));
}

describe('passwords of links', () => {
  it('are on the nodes, and in no synthesised file, output, diff, log, environment or process list', async () => {
    deployment.change({ reconnectDelaySeconds: 6 });
    const diff = await deployment.plan();
    expect(diff.output).toMatch(/reconnect-delay 5\b.* -> .*reconnect-delay 6\b/);
    const synthesised = filesBelow(join(deployment.directory, 'cdktf.out'))
      .filter((path) => !path.includes('.terraform'))
      .map((path) => readFileSync(path, 'utf8'));
    const shown = await visible([near, far]);
    const everything = [...synthesised, deployment.transcript, ...shown].join('\n');
    const passwords = [...(await linkPasswords()), far.access.administrator_password];
    for (const password of passwords) {
      expect(password).toMatch(/^[0-9a-f]{64}$/);
      expect(everything.includes(password)).toBe(false);
    }
  });
});

describeLinkOptions(deployment, () => [near, far]);

it('a stop of a broker is one in order, also where its log is freed of passwords', async () => {
  await stopInOrder([near.host]);
});
