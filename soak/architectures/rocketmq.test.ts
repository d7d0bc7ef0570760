import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHECK_TIMEOUT_MILLISECONDS } from '../../test/e2e/checker/check';
import { begin, end } from '../../test/e2e/checker/fault';
import {
  kill,
  killAll,
  pause,
  restartAll,
  stop,
  stopTogether,
  Target,
} from '../../test/e2e/checker/host-faults';
import { cutOff } from '../../test/e2e/checker/network-cut';
import { broken } from '../../test/e2e/checker/report';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { Disks } from '../recovery/disks';
import { readPrintedLogin } from '../../test/e2e/rocketmq/printed-login';
import { clientsOf, fillDisk, loseDisk } from '../rocketmq/checked';
import { expectSameLog } from '../rocketmq/log';
import { allServe, whichever } from '../../test/e2e/rocketmq/servers';
import { checkWithWaiting } from '../rocketmq/waiting';
import { RocketMqAccess } from '../../test/e2e/traffic/rocketmq';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';

const PREFIX = 'e2e-mq4';
/** The containers that hold the hosts' IP addresses. */
const HOSTS = [1, 2, 3].map((host) => `${PREFIX}-rocketmq-${host}`);
/** The publishers send only to this group. */
const BROKERS = HOSTS.map((host) => `${host}-broker-a`);
const NAME_SERVERS = HOSTS.map((host) => `${host}-name-server`);
const SERVERS = [
  ...NAME_SERVERS,
  ...HOSTS.flatMap((host) => [`${host}-proxy`, `${host}-broker-b`]),
  ...BROKERS,
];
/** Starts after the last fault, so it shows what the brokers have kept. */
const LATECOMERS = 'latecomers';

const deployment = new Deployment<RocketMqSettings>(
  {
    prefix: PREFIX,
    subnet: '172.30.97.0/24',
    readers: [LATECOMERS],
    waiting: true,
    readyTimeoutSeconds: 600,
  },
  'rocketmq',
);
const disks = new Disks(deployment);
let access: RocketMqAccess;

const master = whichever(BROKERS, 'master of');
const itsHost: Target = async (draw) => (await master(draw)).replace('-broker-a', '');
const itsServers = async (draw: number): Promise<readonly string[]> => {
  const host = await itsHost(draw);
  return SERVERS.filter((name) => name.startsWith(host));
};

beforeAll(async () => {
  await disks.create();
  await deployment.mustApply();
  const grpc = await readPrintedLogin(deployment, `${PREFIX}-rocketmq`);
  const { endpoint, user, password } = await readPrintedLogin(deployment, `${PREFIX}-rocketmq`, 'spring');
  access = {
    grpc_endpoint: grpc.endpoint,
    remoting_endpoint: endpoint,
    app_name: user,
    app_password: password,
  };
});

afterAll(() => takeAway(deployment).finally(() => disks.remove()));

describe('RocketMQ without options under the checker', () => {
  it(
    'loses nothing that it confirmed, and lets a copy take over, whatever fails',
    async () => {
      const clients = clientsOf(access);
      const late = { group: LATECOMERS, audience: LATECOMERS, count: 1, start: 'after publishing' } as const;
      const outcome = await checkWithWaiting(access, {
        ...clients,
        consumers: clients.consumers.flatMap((each) => [each, { ...each, ...late }]),
        architecture: 'rocketmq',
        faults: [
          kill('kill master', master),
          stop('stop master', master),
          stopTogether('stop the host of the master', itsServers),
          pause('pause master', master, [20, 25]),
          cutOff('cut the host of the master off', itsHost, HOSTS),
          kill('kill leader of the controllers', whichever(NAME_SERVERS, 'leads the controllers')),
          fillDisk('fill disk of the master', master),
          killAll(BROKERS),
          restartAll(SERVERS),
          disks.powerCut(),
        ],
        moreFaults: [loseDisk('lose disk of the master', master)],
        whole: () => allServe(SERVERS),
        promises: {
          lost: { atMost: 0 },
          unhealed: { atMost: 0 },
          waits: {
            // No consumer waits for the timeout of its long poll, which is 30 s.
            'kill master': { consumers: { atMost: 20 } },
            // Longer than publishers wait without a fault, which proves that the disk was full.
            'fill disk of the master': { publishers: { atLeast: 5 } },
          },
        },
      });
      expect(broken(outcome)).toEqual([]);
      expect(outcome.findings.confirmed).toBeGreaterThan(1000);
      await expectSameLog(BROKERS);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    CHECK_TIMEOUT_MILLISECONDS + 1_500_000,
  );

  it('is not deployed while a controller is missing', async () => {
    const [, , host = ''] = HOSTS;
    const cut = await cutOff('cut off', () => Promise.resolve(host), HOSTS).aim(0);
    deployment.change({ topics: ['orders', 'returns'], readyTimeoutSeconds: 30 });
    await begin(cut);
    const { code, output } = await deployment.apply().finally(() => end(cut));
    expect(code, output).not.toBe(0);
    expect(output).toContain(`${host}, name-server: no controller leads`);
    await deployment.mustApply();
  });
});
