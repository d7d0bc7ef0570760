import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ValkeySettings } from '../../test/e2e/apps/products';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { begin, end, Fault } from '../../test/e2e/checker/fault';
import {
  kill,
  killAll,
  killTogether,
  pause,
  restartAll,
  stop,
  stopTogether,
  until,
} from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { Promises } from '../../test/e2e/checker/promises';
import { broken } from '../../test/e2e/checker/report';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { CheckedValkey, PAIR_CLIENTS, PUBLISHERS, serverOn, servicesOf } from '../valkey/checked';
import { WRITES_PER_SECOND } from '../../test/e2e/valkey/checked-clients';

const PREFIX = 'e2e-check-val';
/** The default of `downAfterMilliseconds`, and the value that `init` writes. */
const [DEFAULT_SECONDS, INIT_SECONDS] = [1.5, 5];
const CUT = 'cut primary off';
const STOP_HOST = 'stop host of the primary';
/** The longest time for which a primary accepts writes after its replicas have stopped responding. */
const SECONDS_ALONE = 4;
const ALWAYS: Promises = { reordered: { atMost: 0 }, unhealed: { atMost: 0 } };

const deployment = new Deployment<ValkeySettings>(
  { prefix: PREFIX, subnet: '172.26.65.0/24', downAfterMilliseconds: 1000 * DEFAULT_SECONDS },
  'valkey',
);
let valkey: CheckedValkey;

/** Adds that clients of the pair write again at most 4.5 s after the sentinels' timeout. */
function promiseFailover(timeoutSeconds: number): Promises {
  const inTime = { [PAIR_CLIENTS]: { atMost: timeoutSeconds + 4.5 } };
  const names = ['kill primary', 'pause primary', 'crash primary', CUT];
  // A primary that is stopped hands over, so the timeout does not matter.
  const atOnce = { [PAIR_CLIENTS]: { atMost: 2.5 } };
  const stops = { 'stop primary': atOnce, [STOP_HOST]: atOnce };
  return { ...ALWAYS, waits: { ...Object.fromEntries(names.map((name) => [name, inTime])), ...stops } };
}

function faults(timeoutSeconds: number): Fault[] {
  // Longer than any wait limit, so that a limit is met by the failover and not by the old primary's return.
  const untilFailover = [timeoutSeconds + 7.5, timeoutSeconds + 9.5] as const;
  const { primary, replica, hosts } = valkey;
  return [
    killTogether('kill primary', (draw) => primary(draw).then(servicesOf), untilFailover),
    stop('stop primary', serverOn(primary), untilFailover),
    stopTogether(STOP_HOST, (draw) => primary(draw).then(servicesOf), untilFailover),
    pause('pause primary', serverOn(primary), untilFailover),
    // The HAProxy pair and the clients can still reach the primary and its sentinel.
    cutOff(CUT, primary, hosts),
    // The container restarts immediately.
    kill('crash primary', serverOn(primary), [0, 0]),
    killTogether('kill replica', (draw) => replica(draw).then(servicesOf)),
    killAll(hosts.flatMap(servicesOf)),
    restartAll(hosts.flatMap(servicesOf)),
  ];
}

/** Freezes the primary for about the sentinels' timeout, so that it wakes up during its failover. */
function stalls(): Fault[] {
  const stall = until(valkey.awaitFailover(), pause('stall primary', serverOn(valkey.primary), [0, 1]));
  // The second replica follows the old primary for under a second, which one stall may miss.
  return [stall, stall, stall];
}

beforeAll(async () => {
  await deployment.mustApply();
  valkey = new CheckedValkey(`${PREFIX}-valkey`, await deployment.outputs());
});

afterAll(() => takeAway(deployment));

describe('Valkey under the checker', () => {
  it(
    'loses the last seconds of a primary that is cut off, where the primary confirms alone',
    async () => {
      const outcome = await check({
        ...valkey.workload('primary'),
        architecture: 'valkey',
        faults: faults(DEFAULT_SECONDS),
        promises: (findings) => {
          const cuts = findings.faults.filter(({ fault }) => fault === CUT).length;
          const writesPerSecond = PUBLISHERS * WRITES_PER_SECOND;
          const lost = { atMost: cuts * SECONDS_ALONE * writesPerSecond };
          return { ...promiseFailover(DEFAULT_SECONDS), lost };
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.lost).toBeGreaterThan(0);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );

  it(
    'loses no write that WAIT 1 has confirmed, if the primary stays away until it is replaced',
    async () => {
      const outcome = await check({
        ...valkey.workload('replica'),
        architecture: 'valkey-wait',
        faults: faults(DEFAULT_SECONDS),
        promises: { ...promiseFailover(DEFAULT_SECONDS), lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );
});

describe('Valkey under the checker, with the timeout of new projects', () => {
  beforeAll(() => deployment.outputOf({ downAfterMilliseconds: 1000 * INIT_SECONDS }));

  it('keeps its primary through a stall of half the timeout', async () => {
    const primary = await valkey.primary(0);
    const injection = await pause('short stall', serverOn(valkey.primary)).aim(0);
    await begin(injection);
    await sleep(500 * INIT_SECONDS);
    await end(injection);
    // A failover that the stall has caused would be over by now.
    await sleep(3000);
    expect(await valkey.primary(0)).toBe(primary);
  });

  it(
    'loses writes that WAIT 1 has confirmed, if the primary wakes up during its failover',
    async () => {
      const outcome = await check({
        ...valkey.workload('replica'),
        architecture: 'valkey-stall',
        faults: stalls(),
        promises: { ...ALWAYS, lost: { atLeast: 1 } },
      });
      expect(broken(outcome)).toEqual([]);
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );

  it(
    'loses no write that WAIT 2 has confirmed, not even then',
    async () => {
      const outcome = await check({
        ...valkey.workload('all replicas'),
        architecture: 'valkey-wait-all',
        faults: [...stalls(), ...faults(INIT_SECONDS)],
        promises: { ...ALWAYS, lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(500);
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );

  it(
    'fails over in time, and keeps what WAIT 1 has confirmed in the other faults',
    async () => {
      const outcome = await check({
        ...valkey.workload('replica'),
        architecture: 'valkey-wait-5s',
        faults: faults(INIT_SECONDS),
        promises: { ...promiseFailover(INIT_SECONDS), lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );
});
