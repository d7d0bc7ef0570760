import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { anyOf, kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { eventually, must } from '../../scripts/command';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { LocalCluster, proxiesOf } from '../../test/e2e/support/local-cluster';
import { stopInOrder } from '../../test/e2e/support/orderly-stop';
import { Publishing } from '../support/publishing';
import { provideImages } from '../../test/e2e/support/test-images';
import {
  accepts,
  connectionsOf,
  messagesOf,
  programOf,
  seconds,
  siteOf,
} from '../../test/e2e/support/broker';

const PREFIX = 'e2e-w';
const HOSTS = [`${PREFIX}-rabbitmq-1`, `${PREFIX}-rabbitmq-2`] as const;
const [ACTIVE, STANDBY] = HOSTS;
const QUEUE = 'orders';
const CONSUMERS = 3;
const PREFETCH = 50;

const deployment = new Deployment({ prefix: PREFIX, subnet: '172.30.90.0/24', architecture: 'warren' });
let outputs: Outputs;

async function users(host: string): Promise<string> {
  return must('docker', 'exec', host, '/opt/brokers/bin/rabbitmq-cli', 'rabbitmqctl', '-q', 'list_users');
}

function connectionsOfStandby(): Promise<number> {
  return connectionsOf(outputs, outputs.management_urls[1]);
}

/** Whether both brokers are healthy and all clients are on the active one. */
async function whole(): Promise<true | undefined> {
  const both = await Promise.all(HOSTS.map((host) => accepts(host)));
  return both.every(Boolean) && (await connectionsOfStandby()) === 0 ? true : undefined;
}

/** Whether, in addition, no message is left on the standby. */
async function handedBack(): Promise<true | undefined> {
  return (await whole()) === true && (await messagesOf(STANDBY)) === 0 ? true : undefined;
}

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

afterAll(async () => {
  await deployment.remove();
});

describe('a warren with independent stores', () => {
  let publishing: Publishing;

  it('gives all clients to the active broker', async () => {
    publishing = new Publishing(siteOf(outputs), QUEUE);
    await publishing.start(500);
    // The management API reports new connections after a short delay.
    await eventually('all connections count on the active broker', 30, async () =>
      (await connectionsOf(outputs, outputs.management_urls[0])) === 3 ? true : undefined,
    );
    expect(await connectionsOfStandby()).toBe(0);
  });

  it('goes on with the standby, which has none of the messages of the killed broker', async () => {
    const waited = await publishing.longestWait(() => must('docker', 'kill', '--signal', 'KILL', ACTIVE));
    await publishing.finish();
    const taken = await messagesOf(STANDBY);
    const unavailable = publishing.confirmed.size - taken;
    console.log(`killed ${ACTIVE}: publishers waited ${seconds(waited)}`);
    console.log(`${publishing.confirmed.size} confirmed, ${unavailable} of them away with ${ACTIVE}`);
    expect(waited).toBeLessThan(10_000);
    expect(unavailable).toBeGreaterThanOrEqual(500);
    expect(taken).toBeGreaterThan(0);
  });

  it('hands back to the active broker when that returns, and then has lost nothing', async () => {
    const left = await messagesOf(STANDBY);
    await publishing.start(100);
    let returned = 0;
    let over = 0;
    const waited = await publishing.longestWait(
      () => must('docker', 'start', ACTIVE),
      async () => {
        if (!(await accepts(ACTIVE))) return undefined;
        if (returned === 0) returned = performance.now();
        if ((await handedBack()) === undefined) return undefined;
        over = performance.now();
        return true;
      },
    );
    await publishing.finish();
    console.log(
      `${ACTIVE} is back: ${left} messages and more of ${STANDBY} moved within ${seconds(over - returned)}, ` +
        `publishers waited ${seconds(waited)}`,
    );
    expect(waited).toBeLessThan(10_000);
    await eventually('the standby is without clients', 30, async () =>
      (await connectionsOfStandby()) === 0 ? true : undefined,
    );

    const came = await publishing.consume();
    const lost = [...publishing.confirmed].filter((id) => !came.has(id));
    const again = [...came.values()].reduce((sum, times) => sum + times - 1, 0);
    console.log(`${publishing.confirmed.size} confirmed, ${lost.length} lost, ${again} came again`);
    expect(lost).toEqual([]);
  });

  it('leaves no user, no link and no password of the hand-back behind', async () => {
    await eventually('the user is gone', 30, async () =>
      (await users(ACTIVE)).includes('hand-back') ? undefined : true,
    );
    for (const host of HOSTS) {
      const parameters = ['rabbitmqctl', '-q', 'list_parameters', '--no-table-headers'];
      expect(await must('docker', 'exec', host, '/opt/brokers/bin/rabbitmq-cli', ...parameters)).toMatch(
        /^operator_policy\tcdktf-brokers\.deliveries\..*$/,
      );
      expect((await must('sh', '-c', `docker logs ${host} 2>&1`)).match(/hand-back:[^@\s]+@/g)).toBeNull();
    }
  });
});

describe('a warren with independent stores under the checker', () => {
  it(
    'gives every confirmed message back, late, twice or out of order',
    async () => {
      const active = anyOf([ACTIVE]);
      const publishers = { publishers: { atMost: 8 } };
      const outcome = await check({
        architecture: 'warren',
        programs: [await programOf(ACTIVE)],
        publishers: [{ group: 'publishers', site: siteOf(outputs), count: 4, routingKey: QUEUE }],
        consumers: [
          { group: 'consumers', site: siteOf(outputs), count: CONSUMERS, queue: QUEUE, prefetch: PREFETCH },
        ],
        faults: [
          stop('stop active', active),
          cutOff('cut active off', active, [...HOSTS, ...proxiesOf(PREFIX)]),
          kill('kill the proxy that has the VIP', () => new LocalCluster(PREFIX, outputs).holder()),
        ],
        moreFaults: [
          kill('kill active', active),
          // Longer than clients may wait, which shows that they resume on the standby before the fault ends.
          pause('pause active', active, [9, 14]),
          diskAlarm(active),
          killAll(HOSTS),
        ],
        whole,
        settled: handedBack,
        promises: ({ faults }) => ({
          lost: { atMost: 0 },
          // Messages that consumers had not acknowledged when they were moved back to the active broker.
          duplicated: { atMost: CONSUMERS * PREFETCH * faults.length },
          unhealed: { atMost: 0 },
          waits: {
            'kill active': publishers,
            'stop active': publishers,
            'pause active': publishers,
            'cut active off': publishers,
          },
        }),
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});

it('a stop of both brokers is one in order', async () => {
  await stopInOrder(HOSTS);
});
