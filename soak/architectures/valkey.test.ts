import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { Fault } from '../../test/e2e/checker/fault';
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
import { takeAway } from '../../test/e2e/support/take-away';
import {
  CheckedValkey,
  PAIR_CLIENTS,
  serverOn,
  servicesOf,
  stallProcess,
} from '../../test/e2e/valkey/checked';
import { DefaultReplication } from '../../test/e2e/valkey/default-replication';
import { Disks } from '../recovery/disks';

/** What release 0.7.0 lost in one round of the run `valkey`. That run may lose a fifth of it. */
const VALKEY_LOST_BY_0_7 = 581;

/** The default of `downAfterMilliseconds`. */
const TIMEOUT_SECONDS = 5;
const CUT = 'cut primary off';
const STOP_HOST = 'stop host of the primary';
const ALWAYS: Promises = { reordered: { atMost: 0 }, unhealed: { atMost: 0 } };
const TIMEOUT_MILLISECONDS = CHECK_TIMEOUT_MILLISECONDS + 300_000;

const deployment = new DefaultReplication({ prefix: 'e2e-check-val', subnet: '172.26.65.0/24' });
const disks = new Disks(deployment);
let valkey: CheckedValkey;

/** Adds that clients of the pair write again at most 4.5 s after the sentinels' timeout. */
function promiseFailover(): Promises {
  const inTime = { [PAIR_CLIENTS]: { atMost: TIMEOUT_SECONDS + 4.5 } };
  const names = ['kill primary', 'pause primary', 'crash primary', CUT];
  // A primary that is stopped hands over, so the timeout does not matter.
  const atOnce = { [PAIR_CLIENTS]: { atMost: 2.5 } };
  const stops = { 'stop primary': atOnce, [STOP_HOST]: atOnce };
  return { ...ALWAYS, waits: { ...Object.fromEntries(names.map((name) => [name, inTime])), ...stops } };
}

function faults(): Fault[] {
  // Longer than any wait limit, so that a limit is met by the failover and not by the old primary's return.
  const untilFailover = [TIMEOUT_SECONDS + 7.5, TIMEOUT_SECONDS + 9.5] as const;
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
    disks.powerCut(),
    stallProcess('stall primary briefly', serverOn(primary), [2, 3]),
    until(valkey.awaitFailover(), stallProcess('stall primary', serverOn(primary), [0, 1])),
  ];
}

/** Freezes the primary together with its watchdog, so that both wake up during the failover. */
function freeze(): Fault {
  return until(valkey.awaitFailover(), pause('freeze primary', serverOn(valkey.primary), [0, 1]));
}

beforeAll(async () => {
  await disks.create();
  await deployment.mustApply();
  valkey = await deployment.checked();
});

afterAll(async () => {
  await takeAway(deployment);
  await disks.remove();
});

describe('Valkey under the checker', () => {
  it(
    'loses at most a fifth of what release 0.7.0 loses without WAIT, and status reports it',
    async () => {
      const outcome = await check({
        ...valkey.workload('primary'),
        architecture: 'valkey',
        faults: [...faults(), freeze()],
        promises: (findings) => {
          const rounds = findings.faults.filter(({ fault }) => fault === CUT).length;
          return {
            ...promiseFailover(),
            lost: { atLeast: 1, atMost: Math.floor((rounds * VALKEY_LOST_BY_0_7) / 5) },
          };
        },
      });
      const reported = await deployment.countDiscarded();
      console.log(`status reports ${reported} discarded writes`);
      expect(reported).toBeGreaterThanOrEqual(outcome.findings.lost);
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    TIMEOUT_MILLISECONDS,
  );

  it(
    'loses no write that WAIT 1 has confirmed, unless the watchdog is frozen too',
    async () => {
      const outcome = await check({
        ...valkey.workload('replica'),
        architecture: 'valkey-wait',
        faults: faults(),
        promises: { ...promiseFailover(), lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    TIMEOUT_MILLISECONDS,
  );

  it(
    'loses no write that WAIT 2 has confirmed, not even then',
    async () => {
      const outcome = await check({
        ...valkey.workload('all replicas'),
        architecture: 'valkey-wait-all',
        faults: [...faults(), freeze()],
        promises: { ...ALWAYS, lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(500);
    },
    TIMEOUT_MILLISECONDS,
  );
});
