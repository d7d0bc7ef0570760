import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { begin, end } from '../../test/e2e/checker/fault';
import { kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { addressOf } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import type { KafkaSettings } from '../../test/e2e/apps/products';
import { CheckedKafka, holdDisk, loseDisk, PLAIN_WAITS, UNTIL_FAIL_OVER, whenCalm } from '../kafka/checked';
import { TRANSACTIONS } from '../../test/e2e/kafka/kafka-clients';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';

const PREFIX = 'e2e-checked';
const NAME = `${PREFIX}-kafka`;
/** The broker with a disk that can be filled. */
const SMALL = 3;

const deployment = new Deployment<KafkaSettings>(
  {
    prefix: PREFIX,
    subnet: '172.26.21.0/24',
    smallVolume: `${NAME}-${SMALL}-broker-data`,
    timeouts: 'fast',
    readyTimeoutSeconds: 900,
  },
  'kafka',
);
let kafka: CheckedKafka;
let releaseDisk: () => Promise<unknown>;

beforeAll(async () => {
  await deployment.mustApply();
  releaseDisk = await holdDisk(`${NAME}-${SMALL}-broker`);
  kafka = new CheckedKafka(NAME, await deployment.outputs());
});

afterAll(() => takeAway(deployment));

/** Opens a TCP connection, as the health check of a front end does. */
function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1000 });
    for (const event of ['connect', 'timeout', 'error'])
      socket.once(event, () => {
        socket.destroy();
        resolve(event === 'connect');
      });
  });
}

describe('Kafka under the checker', () => {
  it('fails the health checks of front ends while a broker is cut off from its peers', async () => {
    const cut = await kafka.cutOff('cut', 'standby', { keepsClients: true }).aim(0);
    const address = await addressOf(cut.isolated?.[0] ?? '');
    const becomes = (wanted: boolean, seconds: number): Promise<boolean> =>
      eventually(`a health check gives ${wanted}`, seconds, async () =>
        (await accepts(address, 9092)) === wanted ? true : undefined,
      );
    expect(await accepts(address, 9092)).toBe(true);
    await begin(cut);
    await becomes(false, 20).finally(() => end(cut));
    await becomes(true, 30);
    await eventually('the cluster heals', 180, () => kafka.admin.whole());
  });

  it(
    'loses nothing that it acknowledged, keeps transactions and offsets, and heals by itself, whatever fails',
    async ({ onTestFinished }) => {
      onTestFinished(async () => {
        await Promise.all([kafka.admin.close(), releaseDisk()]);
      });
      const { leader, activeController, brokers, controllers, clients } = kafka;
      const outcome = await check({
        // A higher message rate would saturate two CPU cores, and the waits would then measure the CPU load.
        ...kafka.workload(15),
        architecture: 'kafka',
        faults: [
          whenCalm(kill('kill leader', leader, UNTIL_FAIL_OVER)),
          stop('stop leader', leader),
          pause('pause leader', leader, UNTIL_FAIL_OVER),
          whenCalm(kafka.cutOff('cut leader off', 'standby')),
          whenCalm(kafka.cutOff('cut leader and active controller off', 'active')),
          whenCalm(kafka.cutOff('cut leader off from its peers', 'active', { keepsClients: true })),
          kill('kill active controller', activeController),
          stop('stop active controller', activeController),
          pause('pause active controller', activeController),
          kafka.fillDisk('fill disk of a leader', SMALL),
          loseDisk('lose disk of a leader', leader),
          loseDisk('lose disk of the active controller', activeController),
          killAll([...brokers, ...controllers]),
        ],
        promises: {
          lost: { atMost: 0 },
          duplicated: { atMost: 0 },
          reordered: { atMost: 0 },
          unhealed: { atMost: 0 },
          waits: {
            ...PLAIN_WAITS,
            'cut leader off': { publishers: { atMost: 5 } },
            'cut leader off from its peers': { consumers: { atMost: 30 }, [TRANSACTIONS]: { atMost: 30 } },
          },
        },
      });
      expect([...broken(outcome), ...clients.transactions.broken]).toEqual([]);
      expect(clients.transactions.whole).toBeGreaterThan(100);
      expect(clients.offsets.rewound).toEqual([]);
      expect(clients.offsets.kept).toBeGreaterThan(100);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    CHECK_TIMEOUT_MILLISECONDS + 600_000,
  );
});
