import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { diskAlarm } from '../../test/e2e/checker/disk-alarm';
import { kill, killAll, pause, stop } from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import { eventually, must, run } from '../../scripts/command';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { LocalCluster, proxiesOf } from '../../test/e2e/support/local-cluster';
import { exitCode, stopInOrder } from '../../test/e2e/support/orderly-stop';
import { Publishing } from '../support/publishing';
import { provideImages } from '../../test/e2e/support/test-images';
import { accepts, messagesOf, programOf, seconds, siteOf } from '../../test/e2e/support/broker';

const PREFIX = 'e2e-wm';
const HOSTS = [`${PREFIX}-rabbitmq-1`, `${PREFIX}-rabbitmq-2`] as const;
const QUEUE = 'orders';

const deployment = new Deployment({
  prefix: PREFIX,
  subnet: '172.30.91.0/24',
  architecture: 'warren-moving-store',
});
let outputs: Outputs;
let publishing: Publishing;

/** Returns the host whose broker holds the message store, and the standby host. */
async function roles(): Promise<{ readonly active: string; readonly standby: string }> {
  return eventually('one broker that accepts connections', 60, async () => {
    const [first, second] = await Promise.all(HOSTS.map((host) => accepts(host)));
    if (first === second) return undefined;
    const [one, other] = HOSTS;
    return first === true ? { active: one, standby: other } : { active: other, standby: one };
  });
}

async function holdsStore(host: string): Promise<boolean> {
  return (await run('docker', ['exec', host, 'test', '-e', '/run/brokers/holds-store'])).code === 0;
}

/** Whether `host` is running as the standby. */
async function standsBy(host: string): Promise<true | undefined> {
  const ready = ['/opt/brokers/bin/warren-if-active', 'false'];
  return (await run('docker', ['exec', host, ...ready])).code === 0 ? true : undefined;
}

/** Waits until `active` is healthy and `standby` is running as the standby. */
async function haveRoles(active: string, standby: string): Promise<void> {
  await eventually(`${active} serves and ${standby} stands by`, 60, async () =>
    (await accepts(active)) ? standsBy(standby) : undefined,
  );
}

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  outputs = await deployment.outputs();
  publishing = new Publishing(siteOf(outputs), QUEUE);
});

afterAll(async () => {
  await deployment.remove();
});

describe('a warren whose store moves', () => {
  it('has one broker with the store; the other host runs none, and is healthy', async () => {
    const { active, standby } = await roles();
    expect([await holdsStore(active), await holdsStore(standby)]).toEqual([true, false]);
    const brokers = await run('docker', ['exec', standby, 'pgrep', '-c', 'beam.smp']);
    expect(brokers.stdout.trim()).toBe('0');
    await eventually('a healthy standby', 90, async () =>
      (await must('docker', 'inspect', '--format', '{{.State.Health.Status}}', standby)) === 'healthy'
        ? true
        : undefined,
    );
  });

  it('goes on with all messages when the broker is killed, which stands by when it returns', async () => {
    await publishing.start(500);
    const { active, standby } = await roles();
    const waited = await publishing.longestWait(() => must('docker', 'kill', '--signal', 'KILL', active));
    await publishing.finish();
    console.log(`killed ${active}: publishers waited ${seconds(waited)}`);
    // The killed broker is still down here, and no message is unavailable because of that.
    expect(await messagesOf(standby)).toBeGreaterThanOrEqual(publishing.confirmed.size);
    const came = await publishing.consume();
    const lost = [...publishing.confirmed].filter((id) => !came.has(id));
    console.log(`${publishing.confirmed.size} confirmed, ${lost.length} lost`);
    expect(lost).toEqual([]);

    await must('docker', 'start', active);
    await haveRoles(standby, active);
    expect(waited).toBeLessThan(20_000);
  });

  it('moves in an orderly way when the active host is restarted', async () => {
    const { active, standby } = await roles();
    await must('docker', 'restart', '--time', '60', active);
    await expect(haveRoles(standby, active)).resolves.toBeUndefined();
  });

  it('gives the store away when the broker dies and its container does not', async () => {
    const { active, standby } = await roles();
    // The command's result may be lost, because the container restarts immediately.
    await run('docker', ['exec', '--user', 'rabbitmq', active, 'pkill', '-KILL', 'beam.smp']);
    await expect(haveRoles(standby, active)).resolves.toBeUndefined();
  });

  it('moves once for a change that restarts both brokers', async () => {
    const { active, standby } = await roles();
    const said = deployment.transcript.length;
    deployment.change({ userLines: ['channel_max = 100'] });
    await deployment.mustApply();
    const restarted = deployment.transcript.slice(said).matchAll(/(\S+): restarting \(/g);
    expect([...restarted].map(([, host]) => host)).toEqual([standby, active]);
    await haveRoles(standby, active);
  });
});

describe('a warren whose store moves under the checker', () => {
  it(
    'loses nothing, and stands still while the broker that has the store does',
    async () => {
      const active = async (): Promise<string> => (await roles()).active;
      const publishers = { publishers: { atMost: 30 } };
      const outcome = await check({
        architecture: 'warren-moving-store',
        programs: [await programOf((await roles()).active)],
        publishers: [{ group: 'publishers', site: siteOf(outputs), count: 4, routingKey: QUEUE }],
        consumers: [{ group: 'consumers', site: siteOf(outputs), count: 3, queue: QUEUE }],
        faults: [cutOff('cut active off', active, [...HOSTS, ...proxiesOf(PREFIX)]), killAll(HOSTS)],
        moreFaults: [
          kill('kill active', active),
          stop('stop active', active),
          pause('pause active', active, [8, 12]),
          kill('kill the proxy that has the VIP', () => new LocalCluster(PREFIX, outputs).holder()),
          diskAlarm(active),
        ],
        whole: async () => standsBy((await roles()).standby),
        promises: {
          lost: { atMost: 0 },
          reordered: { atMost: 0 },
          unhealed: { atMost: 0 },
          waits: {
            'kill active': publishers,
            'stop active': publishers,
            // A paused or isolated broker keeps its lock on the store.
            'pause active': { publishers: { atLeast: 8 } },
            'cut active off': { publishers: { atLeast: 8 } },
          },
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS,
  );
});

it('a stop of both hosts is one in order, also where no broker runs', async () => {
  const { active, standby } = await roles();
  await must('docker', 'stop', standby);
  expect(await exitCode(standby)).toBe('0');
  await stopInOrder([active]);
});
