import { Connection } from 'rabbitmq-client';
import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { accessOf } from '../contract/rabbitmq';
import { step } from '../contract/step';
import { ask, statusFor, tell } from '../support/management';
import { connect, drain, hold, publish } from '../support/traffic';
import { declareNightStep, expectBacklog, followPage, readBacklogs, showBacklogs } from './everyday';

/** More than RabbitMQ's default delivery limit. */
const LOOKS = 25;
const ODD_NAME = 'it\'s "odd" \u001b[2J $(订单)';

/** Declares the steps that follow docs/everyday.md. */
export function declareEverydaySteps(life: LifeCycle): void {
  const follow = (title: string): Promise<string> => followPage(life.cluster, title, 'rabbitmq');
  const findApi = async () => {
    const [address] = await life.cluster.addresses();
    return [accessOf(await life.cluster.loginOf()), `http://${address}:15672`] as const;
  };
  const open = async (): Promise<Connection> => connect(accessOf(await life.cluster.loginOf()));

  step('everyday: shows the largest backlogs, also without a host, and purges one', async () => {
    const { site, cluster } = life;
    const [connection, consuming] = [await open(), await open()];
    await connection.queuePurge('orders');
    await publish(connection, 'orders', 300);
    hold(consuming, 'orders', 1);
    const queues = [ODD_NAME, 'second', 'third', 'fourth', 'fifth'];
    for (const [index, queue] of queues.entries()) await fill(connection, queue, 250 - 10 * index);
    await fill(connection, 'history', 400, { 'x-queue-type': 'stream' });
    await expectBacklog(cluster, { queue: 'fourth', vhost: '/', messages: 220, consumers: 0 });
    const shown = await showBacklogs(cluster);
    expect(shown).toMatch(/backlogs:\n +300 messages +1 consumer +queue orders in vhost \/\n +250 messages/);
    expect(shown).toContain(`queue ${ODD_NAME.replace('\u001b', '?')} in vhost /`);
    expect(shown).not.toMatch(/queue (fifth|history)/);
    expect(await cluster.succeeds('status', '--json')).not.toContain('backlogs');
    expect(await follow('Find a backlog')).toMatch(/^orders\t299\t1\t1$/m);
    consuming.unsafeDestroy();

    await fill(connection, 'local', 1, { 'x-queue-type': 'classic' });
    const { node } = await ask<{ node: string }>(...(await findApi()), '/api/queues/%2F/local');
    await site.stop(node.replace('rabbit@', ''));
    await expectBacklog(cluster, { queue: ODD_NAME, vhost: '/', messages: 250, consumers: 0 });
    expect((await readBacklogs(cluster))?.problem).toMatch(/^no leader reports the length of \d+ of/);
    await cluster.succeeds('repair');

    await follow('Purge a backlog');
    expect(await countMessages(connection, 'orders')).toBe(0);
    for (const queue of [...queues, 'history', 'local']) await connection.queueDelete(queue);
    await connection.close();
  });

  step(`everyday: keeps dead letters that are looked at ${LOOKS} times, and replays them`, async () => {
    const { cluster } = life;
    await cluster.outputOf({ props: { plugins: ['rabbitmq_shovel'] } });
    const connection = await open();
    await connection.queuePurge('orders');
    await fill(connection, 'failed', 0);
    await fill(connection, 'expiring', 3, {
      'x-message-ttl': 0,
      'x-dead-letter-exchange': '',
      'x-dead-letter-routing-key': 'failed',
    });
    // This one shows that each look counts as a delivery.
    await fill(connection, 'limited', 3, { 'x-delivery-limit': 20 });
    const api = await findApi();
    await expect.poll(() => countMessages(connection, 'failed'), { timeout: 60_000 }).toBe(3);
    expect(await follow('Look at dead letters')).toMatch(/x-first-death-reason.* expired/);
    const queues = ['failed', 'limited'];
    const look = { count: 3, ackmode: 'reject_requeue_true', encoding: 'auto' };
    for (let round = 0; round < LOOKS; round++)
      for (const queue of queues) await tell(...api, 'POST', `/api/queues/%2F/${queue}/get`, look);
    const countAll = () => Promise.all(queues.map((queue) => countMessages(connection, queue)));
    await expect.poll(countAll, { timeout: 60_000 }).toEqual([3, 0]);

    await follow('Replay dead letters');
    expect((await drain(connection, 'orders', 3)).size).toBe(3);
    await expect.poll(() => ask(...api, '/api/parameters/shovel'), { timeout: 60_000 }).toEqual([]);
    expect(await countMessages(connection, 'failed')).toBe(0);
    for (const queue of [...queues, 'expiring']) await connection.queueDelete(queue);
    await connection.close();
    await cluster.outputOf({ props: {} });
  });

  step("everyday: limits a client's queue with a policy, and opens the management page", async () => {
    const api = await findApi();
    await tell(...api, 'PUT', '/api/queues/%2F/jobs', { durable: true });
    await follow("Change a queue's arguments");
    await eventually('the policy', 60, async () => {
      expect(await ask(...api, '/api/queues/%2F/jobs')).toMatchObject({
        effective_policy_definition: { 'max-length': 100_000, overflow: 'reject-publish' },
      });
      return true;
    });
    await life.cluster.expectEmptyPlan();
    for (const path of ['policies/%2F/limit-jobs', 'queues/%2F/jobs'])
      await tell(...api, 'DELETE', `/api/${path}`);

    // This command is asked for the password, and later steps search the transcript for secrets.
    const { transcript } = life.cluster;
    const page = await follow('Open the management page');
    life.cluster.transcript = transcript;
    const [, address, user = '', password = ''] =
      /URL: +\w+:\/\/(.*):.*\nUser: +(.*)\nPassword: (.*)/.exec(page) ?? [];
    expect(await life.cluster.addresses()).toContain(address);
    expect(await statusFor(`http://${address}:15672`, user, password)).toBe(200);
  });

  declareNightStep(life, async () => {
    const evening = await open();
    await fill(evening, 'overnight', 10);
    await evening.close();
    return async () => {
      const morning = await open();
      expect((await drain(morning, 'overnight', 10)).size).toBe(10);
      await morning.queueDelete('overnight');
      await morning.close();
    };
  });
}

/** Declares a queue, which is a quorum queue unless `options` give another type, and publishes to it. */
async function fill(connection: Connection, queue: string, count: number, options = {}): Promise<void> {
  await connection.queueDeclare({
    queue,
    durable: true,
    arguments: { 'x-queue-type': 'quorum', ...options },
  });
  await publish(connection, queue, count);
}

async function countMessages(connection: Connection, queue: string): Promise<number> {
  return (await connection.queueDeclare({ queue, passive: true })).messageCount;
}
