import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { loginOf } from '../contract/kafka';
import { step } from '../contract/step';
import { KafkaAdmin, kafkaTool } from '../kafka/administration';
import { commandOf, listTree } from '../support/process-tree';
import { isLocked } from './cancel';

/** Of 100 kB each, which takes over six minutes at 1 MiB/s. */
const RECORDS = 4000;
const PROGRESS = '[1-9]\\d* MiB copied, [1-9]\\d* MiB left';

const tool = async (cluster: DeployedRow, name: string, line: string): Promise<string> =>
  kafkaTool(loginOf(await cluster.loginOf()), name, ...line.split(' '));
const readThrottles = (cluster: DeployedRow): Promise<string> =>
  tool(cluster, 'ConfigCommand', '--describe --broker 1');

async function listReplicas(cluster: DeployedRow): Promise<readonly string[]> {
  const admin = new KafkaAdmin(loginOf(await cluster.loginOf()));
  const { partitions } = await admin.state().finally(() => admin.close());
  return partitions.map(({ topic, replicas }) => `${topic} ${replicas.join()}`).sort();
}

async function cancelSlowShrink(cluster: DeployedRow): Promise<void> {
  cluster.change({ props: { moveMiBPerSecond: 1 } });
  const pid = await cluster.startDeploy('terraform', new RegExp(PROGRESS));
  const processes = listTree(pid);
  process.kill(-pid, 'SIGINT');
  await eventually('the end of all processes', 10, () =>
    Promise.resolve(processes.every((each) => commandOf(each) === '') || undefined),
  );
  expect(await isLocked(cluster)).toBe(false);
}

export function cancelledShrinkStep(life: LifeCycle): void {
  step('shows a cancelled shrink, reverts it, and resumes another at a new rate', async () => {
    const { site, cluster } = life;
    const servers = [...cluster.servers, ...cluster.names(4)];
    await cluster.outputOf({ props: { hosts: 4 } });
    // The empty partition has moved by the time of the cancel.
    await tool(cluster, 'TopicCommand', '--create --topic empty --replica-assignment 4:2:3');
    await tool(cluster, 'TopicCommand', '--create --topic large --replica-assignment 4:1');
    const load = `--topic large --num-records ${RECORDS} --record-size 100000 --throughput -1`;
    await tool(cluster, 'ProducerPerformance', load);

    await cluster.underTraffic('a cancelled shrink', async () => {
      const [replicas, restarts] = [await listReplicas(cluster), await site.restartsOf(servers)];
      await cancelSlowShrink(cluster);
      expect(await readThrottles(cluster)).toContain('throttled.rate=1048576');
      expect(await cluster.fails('status')).toMatch(new RegExp(`is moving replicas: ${PROGRESS}`));

      expect(await cluster.outputOf({ props: { hosts: 4 } })).toMatch(/cancelled the move of .*large-0/);
      expect(await listReplicas(cluster)).toEqual(replicas);
      expect(await site.restartsOf(servers)).toEqual(restarts);

      await cancelSlowShrink(cluster);
      const resumed = await cluster.outputOf({ props: {} });
      expect(resumed).toMatch(/finished the move of .*large-0[^]*unregistered broker 4/);
    });
    expect(await readThrottles(cluster)).not.toContain('throttled');
    expect(await tool(cluster, 'TopicCommand', '--describe')).not.toContain('throttled');
    expect(await tool(cluster, 'GetOffsetShell', '--topic large')).toContain(`large:0:${RECORDS}`);
    await tool(cluster, 'TopicCommand', '--delete --topic large,empty');
    expect(await cluster.succeeds('status')).not.toContain('copied');
  });
}
