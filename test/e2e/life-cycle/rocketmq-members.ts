import { expect } from 'vitest';
import { GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { eventually, must, run } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { step } from '../contract/step';
import { readStatus, runPrinted } from '../rocketmq/printed-commands';
import { ask, readSetting, request, requestAt, sendTo, untilAllServe, whichever } from '../rocketmq/servers';

const [SET_OFFSET, CONFIGURE, IN_SYNC, CONFIGURE_CONTROLLER, FORGET, TAKE_ID] = [
  15, 25, 1006, 1009, 1011, 1013,
];
const LEAVE = '/opt/brokers/bin/rocketmq-leave';

interface Replica {
  readonly brokerAddress: string;
}
type Records = Record<string, { inSyncReplicas: Replica[]; notInSyncReplicas: Replica[] }>;

function askController(cluster: DeployedRow, code: number, fields: object, body = ''): Promise<unknown> {
  const [container = ''] = cluster.names('3-name-server');
  return requestAt(container, 'controller', code, { clusterName: cluster.group, ...fields }, body);
}

async function readRecords(cluster: DeployedRow): Promise<Records> {
  const answer = await askController(cluster, IN_SYNC, {}, '["broker-a", "broker-b"]');
  return (answer as { replicasInfoTable: Records }).replicasInfoTable;
}

/** Does what `mqadmin cleanBrokerMetadata` does for a slave that hangs. */
async function forgetWhilePaused(cluster: DeployedRow, slave: string): Promise<void> {
  const brokerControllerIdsToClean = await readSetting(slave, 'brokerId');
  await must('docker', 'pause', slave);
  await eventually('the controllers forget the slave', 60, async () => {
    expect((await readRecords(cluster))['broker-a']?.inSyncReplicas).toHaveLength(2);
    return askController(cluster, FORGET, { brokerName: 'broker-a', brokerControllerIdsToClean });
  }).finally(() => must('docker', 'unpause', slave));
}

/** Expects the controllers to know one group, with exactly the declared replicas, all of them in sync. */
async function expectDeclaredReplicas(cluster: DeployedRow): Promise<void> {
  const known = Object.entries(await readRecords(cluster)).map(
    ([group, { inSyncReplicas, notInSyncReplicas }]) => ({
      group,
      inSync: inSyncReplicas.map(({ brokerAddress }) => brokerAddress).sort(),
      others: notInSyncReplicas,
    }),
  );
  const inSync = (await cluster.addresses()).map((address) => `${address}:10911`).sort();
  expect(known).toEqual([{ group: 'broker-a', inSync, others: [] }]);
}

async function findRoles({ servers }: DeployedRow): Promise<readonly [string, string, string]> {
  const master = await whichever(servers, 'master of')(0);
  const [slave = '', other = ''] = servers.filter((name) => name !== master);
  return [master, slave, other];
}

/** Declares the steps in which the servers' view of the cluster differs from the code. */
export function declareMemberSteps(life: LifeCycle): void {
  step('members: reports and repairs undeclared replicas, and durability that was turned off', async () => {
    const { cluster } = life;
    const [master, slave] = await findRoles(cluster);
    const [address = ''] = await cluster.addresses();
    const changes = {
      allAckInSyncStateSet: ['false', 'true'],
      minInSyncReplicas: ['1', '2'],
      brokerRole: ['ASYNC_MASTER', 'SYNC_MASTER'],
      flushIntervalCommitLog: ['60000', '500'],
    };
    for (const [name, [value]] of Object.entries(changes))
      await request(master, CONFIGURE, {}, `${name}=${value}`);
    await request(slave, CONFIGURE, {}, 'flushDiskType=ASYNC_FLUSH');
    await requestAt(master, `${address}:9878`, CONFIGURE_CONTROLLER, {}, 'enableElectUncleanMaster=true');
    const registerCheckCode = `${address}:10999;0`;
    await askController(cluster, TAKE_ID, { brokerName: 'broker-a', appliedBrokerId: 99, registerCheckCode });

    const status = await readStatus(cluster, 1);
    expect(status).toContain('degraded');
    for (const [name, [value, declared]] of Object.entries(changes))
      expect(status).toMatch(
        new RegExp(`${name} of \\S+ on \\S+ is ${value}, but the code declares ${declared}`),
      );
    expect(status).toMatch(/enableElectUncleanMaster of the controller on \S+-1 is true/);
    expect(status).toContain(`the controllers count ${address}:10999 as a replica of broker-a`);
    await cluster.underTraffic('a repair', async () => {
      expect(await runPrinted(cluster, status, /^repair/)).toContain('matches the code again');
    });
    for (const [name, [, declared]] of Object.entries(changes))
      expect(await readSetting(master, name)).toBe(declared);
    expect(await readSetting(slave, 'flushDiskType')).toBe('SYNC_FLUSH');
    await expectDeclaredReplicas(cluster);
  });

  step(
    'members: one deploy readmits a forgotten replica, and the group then survives its master',
    async () => {
      const { cluster } = life;
      const [master, slave, other] = await findRoles(cluster);
      const [address = ''] = await cluster.addresses();
      const declared = await readSetting(other, 'controllerAddr');
      await cluster.underTraffic('a forgotten replica', async (traffic) => {
        await forgetWhilePaused(cluster, slave);
        await request(other, CONFIGURE, {}, `namesrvAddr=${address}:9876\ncontrollerAddr=${address}:9878`);
        const status = await readStatus(cluster, 1);
        expect(status).toContain('the controllers have forgotten broker-a on');
        expect(status).toMatch(/namesrvAddr of broker-a on \S+ is [\d.]+:9876, but/);
        expect(status).not.toContain('cdktf-brokers recover');
        expect((await ask(other, 'may-stop')).output).toContain('needs 2 replicas in sync');

        console.log(await cluster.outputOf({}));
        await expectDeclaredReplicas(cluster);
        expect(await readSetting(other, 'controllerAddr')).toBe(declared);
        await cluster.expectEmptyPlan();
        await must('docker', 'kill', master);
        await whichever([slave, other], 'master of')(0);
        await traffic.goesOn();
        await must('docker', 'start', master);
        await untilAllServe(cluster.servers, 180);
      });
    },
  );

  step('members: status names only the host whose name server boots', async () => {
    const { cluster } = life;
    const [server = ''] = cluster.names('2-name-server');
    const java = '"$(cat /run/rocketmq/pid)"';
    const expectOnlyThatHost = async (): Promise<void> => {
      const { stdout } = await cluster.brokers('status', '--json');
      const [group] = (JSON.parse(stdout) as { groups: GroupStatus[] }).groups;
      const unhealthy = group?.hosts.filter(({ problem }) => problem !== undefined);
      expect(unhealthy?.map(({ host, service }) => `${host}-${service}`)).toEqual([server]);
      expect(group?.drift).toBeUndefined();
    };
    await must('docker', 'restart', server);
    const halt = `until grep -qsx java /proc/${java}/comm; do sleep 0.02; done; kill -STOP ${java}`;
    await must('docker', 'exec', server, 'timeout', '120', 'sh', '-c', halt);
    await expectOnlyThatHost().finally(() =>
      must('docker', 'exec', server, 'sh', '-c', `kill -CONT ${java}`),
    );
    await untilAllServe([server, ...cluster.servers], 180);
  });

  step('members: a reverted growth keeps its messages, and a killed shrink converges', async () => {
    const { cluster } = life;
    const added = cluster.names('1-broker-b', '2-broker-b', '3-broker-b');
    const [coordinator = ''] = cluster.names('1-name-server');
    cluster.change({ props: { groups: 2 } });
    await cluster.deployUntil(/(?:broker-b: created[^]*){3}/);
    const master = await eventually('the new group takes a message', 240, async () => {
      const found = await whichever(added, 'master of')(0);
      return (await sendTo(found, 'orders')).code === 0 ? found : undefined;
    });
    expect(await must('docker', 'exec', coordinator, 'cat', '/etc/rocketmq/cluster.json')).not.toContain(
      'broker-b',
    );
    expect(await cluster.errorOf({ props: {} })).toMatch(/broker-b takes no more messages, and has \d+ of/);

    await request(master, SET_OFFSET, {
      consumerGroup: 'orders',
      topic: 'orders',
      queueId: 0,
      commitOffset: 9,
    });
    await cluster.deployUntil(/rocketmq-node leave --declared=/);
    await cluster.deployUntil(/broker-b: kill/);
    await run('docker', ['stop', ...added]);
    expect(await cluster.outputOf({})).toContain('the controllers know broker-b, but the code does not');
    expect(await must('docker', 'top', coordinator)).not.toContain(LEAVE);
    expect((await cluster.leftovers()).filter((name) => name.includes('broker-b'))).toEqual([]);
    await expectDeclaredReplicas(cluster);
    await cluster.expectEmptyPlan();
    await cluster.succeeds('status');
  });
}
