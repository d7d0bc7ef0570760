import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { check, CheckProps, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { begin, end, Fault } from '../../test/e2e/checker/fault';
import { kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { addressOf } from '../../test/e2e/checker/network-cut';
import { Promises } from '../../test/e2e/checker/promises';
import { broken } from '../../test/e2e/checker/report';
import type { KafkaSettings } from '../../test/e2e/apps/products';
import { CheckedKafka, loseDisk, whenCalm } from '../kafka/checked';
import { Disks } from '../recovery/disks';
import { administratorOf, readPrintedLogin } from '../../test/e2e/kafka/client-process';
import { TRANSACTIONS } from '../../test/e2e/kafka/kafka-clients';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';

const PREFIX = 'e2e-checked';
const NAME = `${PREFIX}-kafka`;
/** The broker with a disk that can be filled. */
const SMALL = 3;

let deployment: Deployment<KafkaSettings>;
let kafka: CheckedKafka;
let disks: Disks;

/** Gives the tests of a `describe` a cluster of their own. */
function useCluster(settings: Pick<KafkaSettings, 'timeouts'>): void {
  beforeAll(async () => {
    const place = { prefix: PREFIX, subnet: '172.26.21.0/24' };
    deployment = new Deployment<KafkaSettings>({ ...place, readyTimeoutSeconds: 900, ...settings }, 'kafka');
    disks = new Disks(deployment);
    await disks.create({ [`${NAME}-${SMALL}-broker-data`]: 256 });
    await deployment.mustApply();
    const application = await readPrintedLogin(deployment, NAME, 'app');
    kafka = new CheckedKafka(NAME, application, administratorOf(await deployment.outputs()));
  });
  afterAll(async () => {
    await kafka.admin.close().finally(() => takeAway(deployment));
    await disks.remove();
  });
}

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

/** @param holdSeconds longer than the controllers take to detect a missing broker, and than a request timeout */
function listLeaderFaults(holdSeconds: Fault['holdSeconds']): readonly Fault[] {
  return [
    whenCalm(kill('kill leader', kafka.leader, holdSeconds)),
    pause('pause leader', kafka.leader, holdSeconds),
    whenCalm(kafka.cutOff('cut leader off', 'standby')),
    whenCalm(kafka.cutOff('cut leader and active controller off', 'active')),
  ];
}

async function expectNoLoss(
  run: Pick<CheckProps, 'architecture' | 'faults'>,
  waits: NonNullable<Promises['waits']>,
): Promise<void> {
  const none = { atMost: 0 };
  const outcome = await check({
    // A higher message rate would saturate two CPU cores, and the waits would then measure the CPU load.
    ...kafka.workload(15),
    ...run,
    promises: { lost: none, duplicated: none, reordered: none, unhealed: none, waits },
  });
  const { transactions, offsets } = kafka.clients;
  expect([...broken(outcome), ...transactions.broken]).toEqual([]);
  expect(transactions.whole).toBeGreaterThan(100);
  expect(offsets.rewound).toEqual([]);
  expect(offsets.kept).toBeGreaterThan(100);
  expect(outcome.findings.confirmed).toBeGreaterThan(1000);
  expect((await deployment.plan()).output).toContain('No changes.');
}

describe('Kafka with default timeouts under the checker', () => {
  useCluster({});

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
    async () => {
      const { leader, activeController, brokers, controllers } = kafka;
      const faults = [
        ...listLeaderFaults([14, 16]),
        stop('stop leader', leader),
        whenCalm(kafka.cutOff('cut leader off from its peers', 'active', { keepsClients: true })),
        kill('kill active controller', activeController),
        stop('stop active controller', activeController),
        pause('pause active controller', activeController),
        kafka.fillDisk('fill disk of a leader', SMALL),
        loseDisk('lose disk of a leader', leader),
        loseDisk('lose disk of the active controller', activeController),
        killAll([...brokers, ...controllers]),
        disks.powerCut(),
      ];
      await expectNoLoss(
        { architecture: 'kafka', faults },
        { 'cut leader off from its peers': { consumers: { atMost: 30 }, [TRANSACTIONS]: { atMost: 30 } } },
      );
    },
    CHECK_TIMEOUT_MILLISECONDS + 1_200_000,
  );
});

describe('Kafka with fast timeouts under the checker', () => {
  useCluster({ timeouts: 'fast' });

  it(
    'replaces a lost leader within seconds, and loses nothing',
    async () => {
      // The controllers detect a missing broker after 2.5 s, and a client gives up on it after 3 s.
      await expectNoLoss(
        { architecture: 'kafka-fast', faults: listLeaderFaults([7, 9]) },
        {
          'kill leader': { publishers: { atMost: 4 } },
          'cut leader off': { publishers: { atMost: 5 } },
          // The broker's session restarts after an election, and a split vote may cause a second election.
          'cut leader and active controller off': { publishers: { atMost: 8 } },
        },
      );
    },
    CHECK_TIMEOUT_MILLISECONDS + 600_000,
  );
});
