import { expect } from 'vitest';
import { GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { accepts, evaluate } from '../support/broker';

const BIN = '/opt/brokers/bin';
const SET_ASIDE = '/var/lib/rabbitmq/set-aside';
const LEAVE_STARTS = /exec_start: .* env LEAVING=1 /;
const HOLD_LEAVE = 'touch /tmp/held; while [ -e /tmp/held ]; do sleep 0.2; done';
const FIND_WAITING = String.raw`cat /proc/[0-9]*/cmdline | tr '\0' ' ' | grep -q 'rollout-await-remova[l] [1-9]'`;

/** Declares the steps in which the members that the brokers know differ from the declared ones. */
export function declareMemberSteps(life: LifeCycle): void {
  const host = (number: number): string => `${life.cluster.group}-${number}`;
  const node = (number: number): string => `rabbit@${host(number)}`;
  const inHost = (number: number, ...command: string[]) => must('docker', 'exec', host(number), ...command);
  const runTool = (number: number, ...words: string[]) => inHost(number, `${BIN}/rabbitmq-cli`, ...words);
  const findQueue = (name: string): string =>
    `element(2, rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"${name}">>}))`;
  const countMembers = async (name: string, asked = 2): Promise<number> =>
    Number(
      await evaluate(
        host(asked),
        `length(element(2, hd(rabbit_amqqueue:info(${findQueue(name)}, [members])))).`,
      ),
    );
  const declareQueue = (name: string, type: string, more = ''): Promise<string> =>
    evaluate(
      host(2),
      `{new, _} = rabbit_amqqueue:declare({resource, <<"/">>, queue, <<"${name}">>}, true, false,
        [{<<"x-queue-type">>, longstr, <<"${type}">>}${more}], none, <<"client">>), ok.`,
    );
  const deleteQueue = (name: string) => runTool(2, 'rabbitmqctl', 'delete_queue', name);
  const readStatus = async (): Promise<GroupStatus> => {
    const { stdout } = await life.cluster.brokers('status', '--json');
    const { groups } = JSON.parse(stdout) as { groups: GroupStatus[] };
    return groups.find(({ name }) => name === life.cluster.group) as GroupStatus;
  };
  const listUnhealthy = ({ hosts }: GroupStatus): readonly string[] =>
    hosts.flatMap((each) => (each.problem === undefined ? [] : each.host));
  const listCauses = ({ nextSteps = [] }: GroupStatus): readonly string[] =>
    nextSteps.map(({ cause }) => cause);
  const readDrift = async (): Promise<string> => JSON.stringify((await readStatus()).drift ?? []);
  const awaitHealthy = () => eventually('a healthy cluster', 90, () => life.cluster.succeeds('status'));

  step('restores the membership of queues by repair and by a deploy, and keeps a chosen size', async () => {
    const { cluster } = life;
    await declareQueue('events', 'stream');
    await declareQueue('jobs', 'quorum');
    await declareQueue('scratch', 'quorum', ', {<<"x-quorum-initial-group-size">>, long, 1}');
    await cluster.underTraffic('lost members', async () => {
      await runTool(2, 'rabbitmq-queues', 'delete_member', 'orders', node(3));
      await runTool(2, 'rabbitmq-streams', 'delete_replica', 'events', node(1));
      await runTool(2, 'rabbitmq-queues', 'delete_member', 'jobs', node(1));
      await runTool(2, 'rabbitmq-queues', 'add_member', 'jobs', node(1), '--membership=non_voter');
      const drift = await readDrift();
      expect(drift).toContain(`queue orders in vhost / has no member on ${host(3)}`);
      expect(drift).toContain(`stream events in vhost / has no member on ${host(1)}`);
      expect(drift).toContain(`queue jobs in vhost / has a non-voter on ${host(1)}`);
      expect(drift).not.toContain('scratch');
      expect(await cluster.succeeds('repair')).toContain('matches the code again');
      expect(
        await Promise.all(['orders', 'events', 'jobs', 'scratch'].map((name) => countMembers(name))),
      ).toEqual([3, 3, 3, 1]);

      await runTool(2, 'rabbitmq-queues', 'delete_member', 'jobs', node(3));
      expect((await cluster.plan()).output).toContain('queue jobs in vhost /');
      await cluster.mustApply();
      expect(await countMembers('jobs')).toBe(3);
    });
    await cluster.succeeds('status');
    for (const name of ['events', 'jobs', 'scratch']) await deleteQueue(name);
  });

  step('restores the membership of a queue before a restart stops another host', async () => {
    const { cluster } = life;
    await cluster.underTraffic('a restart beside a lost member', async (traffic) => {
      await runTool(2, 'rabbitmq-queues', 'delete_member', 'orders', node(2));
      await readStatus();
      expect(await countMembers('orders')).toBe(2);
      const restarting = cluster.succeeds('restart', host(3));
      await expect.poll(() => accepts(host(3)), { timeout: 240_000 }).toBe(false);
      expect(await countMembers('orders')).toBe(3);
      await traffic.goesOn(2);
      expect(await restarting).toContain(`queue orders in vhost / is getting its member on ${host(2)} back`);
    });
  });

  step('restores the membership of a queue before a deploy stops a host', async () => {
    const { cluster } = life;
    const { value } = cluster.settings;
    const isOneDown = async (): Promise<boolean> =>
      (await Promise.all([1, 2, 3].map((number) => accepts(host(number))))).includes(false);
    await cluster.underTraffic('a rolling change beside a lost member', async (traffic) => {
      await runTool(2, 'rabbitmq-queues', 'delete_member', 'orders', node(2));
      const deploying = cluster.outputOf({ value: value + 1 });
      await expect.poll(isOneDown, { timeout: 240_000 }).toBe(true);
      expect(await countMembers('orders', (await accepts(host(2))) ? 2 : 1)).toBe(3);
      await traffic.goesOn(2);
      await deploying;
    });
  });

  step('names only the host that boots, whose membership the others are missing', async () => {
    await declareQueue('history', 'stream');
    await must('docker', 'restart', host(2));
    const seen: GroupStatus[] = [];
    await eventually('the end of the boot', 180, async () => {
      const status = await readStatus();
      seen.push(status);
      return status.state === 'healthy' || undefined;
    });
    const details = JSON.stringify(seen.map(({ hosts }) => hosts.map(({ problem }) => problem)));
    expect([...new Set(seen.flatMap(listUnhealthy))], details).toEqual([host(2)]);
    expect([...new Set(seen.flatMap(listCauses))], details).toEqual(['starting']);
    await deleteQueue('history');
  });

  const forget = (number: number) => runTool(2, 'rabbitmqctl', 'forget_cluster_node', node(number));
  const awaitBoot = (number: number) =>
    eventually('the boot', 60, () => evaluate(host(number), 'true = rabbit:is_booting().'));
  const expectForgotten = (number: number) =>
    eventually('the cause', 60, async () => {
      const status = await readStatus();
      expect([listUnhealthy(status), listCauses(status)], JSON.stringify(status)).toEqual([
        [host(number)],
        ['forgotten'],
      ]);
      return true;
    });
  const expectRejoined = async (number: number): Promise<void> => {
    expect(await countMembers('orders')).toBe(3);
    expect(await awaitHealthy()).toContain(SET_ASIDE);
    await inHost(number, 'sh', '-c', `test -d ${SET_ASIDE}/*/${node(number)}/quorum && rm -r ${SET_ASIDE}`);
  };

  step('gives a node that was forgotten by hand its membership back in one deploy', async () => {
    const { cluster } = life;
    await cluster.underTraffic('a forgotten node', async () => {
      await must('docker', 'stop', host(3));
      await forget(3);
      expect(await readDrift()).toContain(`does not have ${host(3)} as a member`);
      await cluster.mustApply();
      await expectRejoined(3);

      // It starts without this check, as when no other node answers in time, so its boot hangs.
      await inHost(1, 'mv', `${BIN}/rabbitmq-forgotten`, '/tmp');
      await inHost(1, 'install', '/dev/null', `${BIN}/rabbitmq-forgotten`);
      await must('docker', 'stop', host(1));
      await forget(1);
      await must('docker', 'start', host(1));
      await awaitBoot(1);
      await inHost(1, 'mv', '/tmp/rabbitmq-forgotten', BIN);
      await expectForgotten(1);
      expect(await cluster.outputOf({})).toContain('the cluster has forgotten this node');
      await expectRejoined(1);
    });
    await cluster.expectEmptyPlan();
  });

  step('gives a node that was forgotten after stop_app its membership back by repair', async () => {
    await life.cluster.underTraffic('a node that was forgotten after stop_app', async () => {
      await runTool(3, 'rabbitmqctl', 'stop_app');
      await forget(3);
      await expectForgotten(3);
      expect(await life.cluster.succeeds('repair')).toContain(`${host(3)} had been forgotten`);
      await expectRejoined(3);
    });
  });

  /** Kills a shrink whose command then goes on, but only once the deploy with `props` waits for it. */
  const retryKilledShrink = async (props: object): Promise<void> => {
    const holding = inHost(1, 'flock', '/run/brokers/leave.lock', 'sh', '-c', HOLD_LEAVE);
    life.cluster.change({ props: {} });
    await life.cluster.deployUntil(LEAVE_STARTS);
    const retry = life.cluster.outputOf({ props });
    await eventually('the retry waits', 120, () =>
      inHost(1, 'sh', '-c', `${FIND_WAITING} && echo yes`),
    ).finally(() => inHost(1, 'rm', '/tmp/held'));
    await holding;
    expect(await retry).toContain('waiting for the removal of a host, which an interrupted deploy has begun');
    await awaitHealthy();
  };

  step('converges on the declared membership after a killed shrink, and removes a further node', async () => {
    const { cluster } = life;
    await cluster.underTraffic('a killed shrink', async () => {
      await cluster.outputOf({ props: { hosts: 5 } });
      await retryKilledShrink({ hosts: 5 });
      expect(await countMembers('orders')).toBe(5);

      // To the first host, the last now looks like a node that was joined by hand.
      await inHost(1, 'sed', '-i', '$d', '/etc/brokers/cluster');
      await inHost(1, `${BIN}/rabbitmq-node`, 'ready');
      expect(await inHost(1, `${BIN}/rabbitmq-node`, 'drift')).toContain(`has the member ${host(5)}, which`);
      expect(await inHost(1, `${BIN}/rabbitmq-node`, 'repair')).toContain(`${host(5)} has left the cluster`);
      expect(await countMembers('orders')).toBe(4);

      await retryKilledShrink({});
      expect(await countMembers('orders')).toBe(3);
    });
    await cluster.expectEmptyPlan();
  });

  step('lets a forgotten node wait until a majority confirms that it has no membership', async () => {
    await must('docker', 'stop', host(3));
    await forget(3);
    await must('docker', 'pause', host(1));
    try {
      await must('docker', 'start', host(3));
      await awaitBoot(3);
      await inHost(3, 'test', '!', '-e', SET_ASIDE);
    } finally {
      await must('docker', 'unpause', host(1));
    }
    await eventually('the rejoin', 120, () => life.cluster.succeeds('status'));
    await expectRejoined(3);
  });
}
