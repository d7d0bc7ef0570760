import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { check, CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { Fault } from '../../test/e2e/checker/fault';
import { kill, killAll, killTogether, pause, stop } from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { Promises } from '../../test/e2e/checker/promises';
import { broken } from '../../test/e2e/checker/report';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { CheckedValkey, PAIR_CLIENTS, PUBLISHERS, serverOn, servicesOf } from '../valkey/checked';
import { WRITES_PER_SECOND } from '../../test/e2e/valkey/checked-clients';

const PREFIX = 'e2e-check-val';
/** Longer than any wait limit, so that a limit is met by the failover and not by the old primary's return. */
const UNTIL_FAIL_OVER: Fault['holdSeconds'] = [9, 11];
const CUT = 'cut primary off';
/** The longest time for which a primary accepts writes after its replicas have stopped responding. */
const SECONDS_ALONE = 4;
const IN_TIME = { [PAIR_CLIENTS]: { atMost: 6 } };
const ALWAYS: Promises = {
  reordered: { atMost: 0 },
  unhealed: { atMost: 0 },
  waits: {
    'kill primary': IN_TIME,
    'stop primary': IN_TIME,
    'pause primary': IN_TIME,
    'crash primary': IN_TIME,
    [CUT]: IN_TIME,
  },
};

const deployment = new Deployment({ prefix: PREFIX, subnet: '172.26.65.0/24' }, 'valkey');
let valkey: CheckedValkey;

function faults(): Fault[] {
  const { primary, replica, hosts } = valkey;
  return [
    killTogether('kill primary', (draw) => primary(draw).then(servicesOf), UNTIL_FAIL_OVER),
    stop('stop primary', serverOn(primary), UNTIL_FAIL_OVER),
    pause('pause primary', serverOn(primary), UNTIL_FAIL_OVER),
    // The HAProxy pair and the clients can still reach the primary and its sentinel.
    cutOff(CUT, primary, hosts),
    // The container restarts immediately.
    kill('crash primary', serverOn(primary), [0, 0]),
    killTogether('kill replica', (draw) => replica(draw).then(servicesOf)),
    killAll(hosts.flatMap(servicesOf)),
  ];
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
        faults: faults(),
        promises: (findings) => {
          const cuts = findings.faults.filter(({ fault }) => fault === CUT).length;
          const writesPerSecond = PUBLISHERS * WRITES_PER_SECOND;
          return { ...ALWAYS, lost: { atMost: cuts * SECONDS_ALONE * writesPerSecond } };
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.lost).toBeGreaterThan(0);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );

  it(
    'loses no write that WAIT has confirmed',
    async () => {
      const outcome = await check({
        ...valkey.workload('replica'),
        architecture: 'valkey-wait',
        faults: faults(),
        promises: { ...ALWAYS, lost: { atMost: 0 } },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    CHECK_TIMEOUT_MILLISECONDS + 300_000,
  );
});
