import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { Fault } from '../../test/e2e/checker/fault';
import { anyOf, kill, pause, stop } from '../../test/e2e/checker/host-faults';
import { cut } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { accepts, programOf, seconds, siteOf } from '../../test/e2e/support/broker';
import { must } from '../../scripts/command';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { Publishing } from '../support/publishing';
import { expectNoLoss, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { provideImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-m1';
const BROKER = `${PREFIX}-rabbitmq-1`;
const QUEUE = 'orders';

const deployment = new Deployment({ prefix: PREFIX, subnet: '172.30.70.0/24', architecture: 'single' });
let outputs: Outputs;

/** The broker's process dies, and the engine starts its container again. */
const crash: Fault = {
  name: 'crash',
  holdSeconds: [0, 0],
  aim: () =>
    Promise.resolve({
      target: BROKER,
      // The broker's container may not signal other users' processes, so the kill runs as the broker's user.
      inject: [
        {
          command: ['docker', 'exec', '--user', 'rabbitmq', BROKER, 'bash', '-c', 'kill -KILL -1 || true'],
        },
      ],
      heal: [],
    }),
};

/** Address from which clients on this machine reach the broker. */
async function gateway(): Promise<string> {
  const format = '{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}';
  return must('docker', 'inspect', '--format', format, BROKER);
}

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

afterAll(async () => {
  await deployment.remove();
});

describe('a single broker', () => {
  it('keeps its messages when its container is lost and a deploy makes a new one', async () => {
    const id = (): Promise<string> => must('docker', 'inspect', '--format', '{{.Id}}', BROKER);
    const before = await id();
    const replace = async (): Promise<void> => {
      await must('docker', 'rm', '--force', '--volumes', BROKER);
      await deployment.mustApply();
    };
    const publishing = new Publishing(siteOf(outputs), QUEUE);
    await publishing.start(500);
    const waited = await publishing.longestWait(replace);
    await publishing.finish();
    const came = await publishing.consume();
    const lost = [...publishing.confirmed].filter((message) => !came.has(message));
    console.log(
      `single, replaced: publishers waited ${seconds(waited)}, ${lost.length} of ${publishing.confirmed.size} confirmed messages lost`,
    );
    expect(waited).toBeGreaterThan(1000);
    expect(waited).toBeLessThan(90_000);
    expect(lost).toEqual([]);
    expect(await id()).not.toBe(before);
  });
});

describe('a setting that raises an alarm on the one broker', () => {
  it('fails the deploy at its end, and is taken back by another one; clients lose nothing', async () => {
    const traffic = new SteadyTraffic(outputs, QUEUE);
    await traffic.goesOn();
    const lines = ['disk_free_limit.absolute = 9000000MiB'];
    expect(await deployment.errorOf({ userLines: lines })).toContain('clients cannot write: a disk alarm');
    deployment.change({ userLines: [], readyTimeoutSeconds: 120 });
    await deployment.mustApply();
    expect(await accepts(BROKER)).toBe(true);
    await traffic.goesOn();
    await expectNoLoss('an alarm of the one broker', traffic);
  });
});

describe('a single broker under the checker', () => {
  it(
    'loses nothing that it confirmed, and comes back by itself when it crashes',
    async () => {
      const broker = anyOf([BROKER]);
      const outcome = await check({
        architecture: 'single',
        programs: [await programOf(BROKER)],
        publishers: [{ group: 'publishers', site: siteOf(outputs), count: 4, routingKey: QUEUE }],
        consumers: [{ group: 'consumers', site: siteOf(outputs), count: 3, queue: QUEUE }],
        faults: [
          crash,
          cut('cut off', async () => ({ hosts: [BROKER], from: [await gateway()] })),
          diskAlarm(broker),
        ],
        moreFaults: [kill('kill', broker), stop('stop', broker), pause('pause', broker)],
        whole: async () => ((await accepts(BROKER)) ? true : undefined),
        promises: { lost: { atMost: 0 }, reordered: { atMost: 0 }, unhealed: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});
