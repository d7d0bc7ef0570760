import { expect } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { loginOf } from '../contract/kafka';
import { runCommands } from '../contract/manual-commands';
import { step } from '../contract/step';
import { kafkaTool } from '../kafka/administration';
import { ClientProcess } from '../kafka/client-process';
import { roundTrip } from '../traffic/kafka';
import { expectBacklog, followPage, readBacklogs, showBacklogs } from './everyday';

/** Declares the steps that follow docs/everyday.md. */
export function declareEverydaySteps(life: LifeCycle): void {
  const follow = (title: string): Promise<string> => followPage(life.cluster, title, 'kafka');
  const login = async () => loginOf(await life.cluster.loginOf());
  const tool = async (name: string, line: string): Promise<string> =>
    kafkaTool(await login(), name, ...line.split(' '));
  const billing = { consumerGroup: 'billing', topic: 'orders' };

  step(
    'everyday: shows the lag of a group, also without a host, resets its offsets and skips it',
    async () => {
      const { site, cluster } = life;
      // Each group protocol has its own request for the members.
      for (const [group, protocol] of [
        ['shipping', 'consumer'],
        ['billing', 'classic'],
      ] as const) {
        await roundTrip(await login(), 'orders', { group });
        await roundTrip(await login(), 'orders', { count: 30 });
        const settings = { 'enable.auto.commit': 'false', 'group.protocol': protocol };
        const consumer = new ClientProcess({ ...(await login()), settings });
        consumer.tell('consume', 0, 'none', 'orders', group);
        const lag = { consumerGroup: group, topic: 'orders', messages: 30, consumers: 1 };
        await expectBacklog(cluster, lag).finally(() => consumer.close());
      }
      expect(await follow('Find a backlog')).toMatch(/^billing +orders +0 +\d+ +\d+ +10 /m);
      await site.stop(cluster.servers[0] ?? '');
      await expectBacklog(cluster, { ...billing, messages: 30, consumers: 0 });
      await cluster.succeeds('repair');

      await follow('Reset offsets');
      const [, lag] =
        /(\S+) messages +0 consumers +group billing on topic orders/.exec(await showBacklogs(cluster)) ?? [];
      expect(Number(lag?.replaceAll(',', ''))).toBeGreaterThanOrEqual(36);
      await follow('Purge a backlog');
      expect((await readBacklogs(cluster))?.largest).not.toContainEqual(expect.objectContaining(billing));
      await tool('consumer.group.ConsumerGroupCommand', '--delete --group billing --group shipping');
    },
  );

  step("everyday: shows dead letters, and changes a client's topic", async () => {
    const { cluster } = life;
    for (const topic of ['orders-dlt', 'jobs'])
      await tool('TopicCommand', `--create --topic ${topic} --partitions 1`);
    const cli = 'npx cdktf-brokers cli kafka --';
    await runCommands(cluster, [
      `printf 'order-17\\tfailed once\\n' | ${cli} kafka-console-producer --topic orders-dlt --reader-property parse.key=true`,
    ]);
    expect(await follow('Look at dead letters')).toContain('order-17\tfailed once');

    await follow("Change a queue's arguments");
    expect(await tool('TopicCommand', '--describe --topic jobs')).toContain('max.message.bytes=4194304');
    await cluster.expectEmptyPlan();
    await tool('TopicCommand', '--delete --topic orders-dlt,jobs');
  });
}
