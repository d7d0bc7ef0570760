import { expect } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { step } from '../contract/step';
import { expectDegraded, repairAsPrinted } from './degraded';
import { declareBootStep } from './java-boot';

const NODE = '/opt/brokers/bin/zookeeper-node';
const CONF = 'exec 3<>/dev/tcp/127.0.0.1/2181; echo conf >&3; cat <&3';

const exec = (cluster: DeployedRow, id: number, ...command: readonly string[]): Promise<string> =>
  must('docker', 'exec', ...cluster.names(id), ...command);

/** Waits until member `id` serves with these roles, of the servers from 1 on. */
function expectRoles(cluster: DeployedRow, id: number, roles: readonly string[]): Promise<string> {
  return eventually(`the roles ${roles.join()}`, 60, async () => {
    const conf = await exec(cluster, id, 'bash', '-c', CONF);
    expect(conf.match(/(?<=:3888:)\w+/g), conf).toEqual(roles);
    return conf;
  });
}

/** Gives the servers from 1 on these roles. Those after the third get unused addresses of the subnet. */
async function reconfigure(cluster: DeployedRow, roles: readonly string[], ...more: string[]): Promise<void> {
  const addresses = await cluster.addresses();
  const servers = roles.map((role, index) => {
    const address = addresses[index] ?? addresses[0]?.replace(/\d+$/, String(240 + index));
    return `server.${index + 1}=${address}:2888:3888:${role}`;
  });
  // The answer is lost if the leader changes.
  const reconfig = [NODE, 'client', 'reconfig', '-members', [...servers, ...more].join()];
  console.log((await run('docker', ['exec', ...cluster.names(1), ...reconfig])).output);
  await expectRoles(cluster, 1, roles);
}

const [VOTER, OBSERVER] = ['participant', 'observer'];
const DECLARED = [VOTER, VOTER, VOTER];

/** Declares the steps in which the dynamic configuration no longer protects against the next fault. */
export function declareProtectionSteps(life: LifeCycle): void {
  step('protection: reports observers, also after their restart, and gives them their votes', async () => {
    const { cluster } = life;
    await reconfigure(cluster, [VOTER, OBSERVER, OBSERVER]);
    await must('docker', 'restart', ...cluster.names(3));
    expect(await expectRoles(cluster, 3, [VOTER, OBSERVER, OBSERVER])).toContain('peerType=1');
    const sentences = cluster.names(2, 3).map((host) => `${host} has no vote, because it is an observer`);
    await repairAsPrinted(cluster, await expectDegraded(cluster, sentences));
    await expectRoles(cluster, 3, DECLARED);
  });

  step('protection: gives an observer its vote, and drops dead voters, before a member stops', async () => {
    const { cluster } = life;
    await reconfigure(cluster, [VOTER, VOTER, OBSERVER, VOTER]);
    await expectDegraded(cluster, ['server 4 votes, but is not declared']);
    await cluster.underTraffic('a restart with lost votes', () =>
      cluster.succeeds('restart', ...cluster.names(2)),
    );
    await expectRoles(cluster, 2, DECLARED);
  });

  step(
    'protection: has a deploy that reverts the weights of voters, and an observer with a low id',
    async () => {
      const { cluster } = life;
      await reconfigure(cluster, DECLARED, 'group.1=1:2:3', 'weight.1=1', 'weight.2=1', 'weight.3=0');
      await must('docker', 'restart', ...cluster.names(2));
      expect(await expectRoles(cluster, 2, DECLARED)).toContain('weight.3=0');
      expect((await cluster.plan()).output).toContain('the voters have groups and weights');
      await cluster.mustApply();
      expect(await expectRoles(cluster, 2, DECLARED)).not.toContain('weight');

      await reconfigure(cluster, [VOTER, OBSERVER, VOTER]);
      await must('docker', 'restart', ...cluster.names(2));
      await cluster.mustApply();
      await expectRoles(cluster, 2, DECLARED);
      await cluster.expectEmptyPlan();
    },
  );

  step('protection: waits for the command of a killed shrink, and then reverts it', async () => {
    const { cluster } = life;
    const leaving = exec(cluster, 1, NODE, 'leave', ...cluster.names(3));
    await eventually('the shrink', 30, () =>
      exec(cluster, 1, 'sh', '-c', 'grep -qs "[r]econfig" /proc/*/cmdline'),
    );
    expect(await exec(cluster, 1, NODE, 'joined')).toContain('the voters are');
    await leaving;
    await expectRoles(cluster, 1, DECLARED);
  });

  declareBootStep(life, '3');
}
