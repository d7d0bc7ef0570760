/** Steps with a FIFO topic on two broker groups. */
import { expect } from 'vitest';
import { Fault } from '../checker/fault';
import { kill } from '../checker/host-faults';
import { run } from '../checker/run';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { createOrderedClients } from '../rocketmq/ordered-clients';
import { request, whichever } from '../rocketmq/servers';

const TOPIC = 351;
const [READ_ONLY, READ_WRITE] = [4, 6];
const TWO_GROUPS = { props: { groups: 2 } };

export function declareOrderSteps(life: LifeCycle): void {
  step('fifo: converts a topic that all groups take', async () => {
    const { cluster } = life;
    const listPermissions = (): Promise<unknown[]> =>
      Promise.all(
        cluster.names('1-broker-a', '1-broker-b', '2-broker-b').map(async (broker) => {
          const [, topic] = await request(broker, TOPIC, { topic: 'steps' });
          return (JSON.parse(topic) as { perm: number }).perm;
        }),
      );
    await cluster.outputOf(TWO_GROUPS);
    const create = `updateTopic -c ${cluster.group} -t steps -a +message.type=FIFO`;
    await cluster.succeeds('cli', cluster.group, '--', 'mqadmin', ...create.split(' '));
    expect(await cluster.outputOf({ fifo: {} })).toContain('converted FIFO topic steps');
    expect(await listPermissions()).toEqual([READ_WRITE, READ_ONLY, READ_ONLY]);
    await cluster.succeeds('status');
  });

  step(
    'fifo: keeps the order of a backlog through a rolling change, a failover and other groups',
    async () => {
      const { cluster } = life;
      const { value } = cluster.settings;
      await cluster.outputOf({ ...TWO_GROUPS, fifo: {} });
      // The clients have their credentials already.
      const site = { endpoints: [], username: '', password: '' };
      const findings = await run({
        clients: createOrderedClients(await cluster.loginOf('app')),
        publishers: [{ group: 'publishers', site, count: 6, routingKey: 'steps', messagesPerSecond: 1 }],
        consumers: [{ group: 'latecomers', site, count: 1, queue: 'steps', start: 'after publishing' }],
        faults: [
          describeDeploy('rolling change', () => cluster.outputOf({ value: value + 1 })),
          kill('kill master', whichever(cluster.servers, 'master of'), [12, 15]),
          describeDeploy('shrink and grow', async () => {
            await cluster.outputOf({ props: {} });
            await cluster.outputOf(TWO_GROUPS);
          }),
        ],
        whole: () => cluster.succeeds('status').then(() => true),
        healSeconds: 240,
        quietSeconds: 45,
        seconds: 0,
        seed: 1,
        say: console.log,
      });
      const waits = findings.faults.map(
        ({ fault, waits: its }) => `${fault}: ${its.get('publishers')?.toFixed()} ms`,
      );
      console.log(`${findings.confirmed} confirmed. Longest waits of a publisher: ${waits.join(', ')}`);
      expect(findings, findings.examples.join('\n')).toMatchObject({ lost: 0, reordered: 0 });
      expect(findings.faults.filter(({ healedAt }) => healedAt === undefined)).toEqual([]);
      expect(findings.confirmed).toBeGreaterThan(500);
      await cluster.outputOf({ props: {}, fifo: undefined });
    },
  );
}

function describeDeploy(name: string, work: () => Promise<unknown>): Fault {
  return {
    name,
    holdSeconds: [1, 1],
    aim: () => Promise.resolve({ target: 'the cluster', inject: [], heal: [], work }),
  };
}
