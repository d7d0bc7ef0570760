/** Runs a program without options on one broker of each series that has an image here. */
import { setTimeout as pause } from 'node:timers/promises';
import { provideSeries } from '../support/test-images';
import { CRASHES, DefaultCluster } from './default-cluster';

const SOON = { timeout: 60_000, interval: 500 };
/** The brokers compare their policies every second. */
const COMPARED_MILLISECONDS = 4000;

describe.each(['4.3', '4.0', '3.10'])('RabbitMQ %s', (series) => {
  const cluster = new DefaultCluster({
    prefix: 'e2e-defaults',
    subnet: '172.31.54.0/24',
    options: { hosts: 1 },
  });
  const expectKept = async (queue: string, count: number, vhost = '/'): Promise<void> => {
    expect(await cluster.publish(queue, count, vhost)).toBe(count);
    await cluster.crashOn(queue, vhost);
    await expect.poll(() => cluster.count(queue, vhost), SOON).toBe(count);
  };

  beforeAll(async () => {
    cluster.change({
      release: { series, image: await provideSeries(series) },
      policies: { all: { pattern: '^(orders|billing|tasks)$', definition: { 'message-ttl': 86_400_000 } } },
    });
    await cluster.mustApply();
  });
  afterAll(() => cluster.remove());

  it('keeps the messages of a declared queue whose consumer crashes, although a policy applies', () =>
    expectKept('orders', 100));

  it.each(['/', 'team', 'jobs'])(
    'gives clients of vhost %s quorum queues, and keeps their messages',
    async (vhost) => {
      await cluster.declare('tasks', vhost);
      expect(await cluster.describe('tasks', vhost)).toBe('quorum on 1');
      await expectKept('tasks', 30, vhost);
    },
  );

  it("keeps the delayed jobs of a client's queue that has a dead letter exchange", async () => {
    const values = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'tasks' };
    await cluster.declare('delayed', 'jobs', values);
    await pause(COMPARED_MILLISECONDS);
    await expectKept('delayed', 5, 'jobs');
  });

  it('keeps messages in a vhost and under an operator policy that were added by hand', async () => {
    await cluster.evaluate(
      'ok = rabbit_vhost:add(<<"hand">>, <<"test">>), ' +
        'ok = rabbit_auth_backend_internal:set_permissions(<<"administrator">>, <<"hand">>, <<".*">>, <<".*">>, <<".*">>, <<"test">>), ' +
        'ok = rabbit_policy:set_op(<<"hand">>, <<"short">>, <<"^short">>, [{<<"max-length">>, 9}], 3, <<"queues">>, <<"test">>).',
    );
    for (const queue of ['plain', 'short'])
      await cluster.declare(queue, 'hand', series === '3.10' ? { 'x-queue-type': 'quorum' } : {});
    await pause(COMPARED_MILLISECONDS);
    expect(await cluster.describe('plain', 'hand')).toBe('quorum on 1');
    await expectKept('plain', 11, 'hand');
    await expectKept('short', 9, 'hand');
    await cluster.publish('short', 4, 'hand');
    expect(await cluster.count('short', 'hand')).toBe(9);
  });

  it('lifts the limit of a queue that existed first, as after an upgrade', async () => {
    await cluster.evaluate('exit(whereis(rabbitmq_safe_policies), kill).');
    await cluster.rabbitmqctl('add_vhost', 'older');
    await cluster.rabbitmqctl('set_permissions', '--vhost=older', 'administrator', '.*', '.*', '.*');
    await cluster.declare('first', 'older', { 'x-queue-type': 'quorum' });
    expect(await cluster.publish('first', 13, 'older')).toBe(13);
    const drift = await cluster.evaluate('os:cmd("/opt/brokers/bin/rabbitmq-node drift").');
    expect(drift.includes('a generated policy of vhost older is missing')).toBe(series !== '3.10');
    await cluster.run('docker', 'exec', cluster.host(1), '/opt/brokers/bin/rabbitmq-node', 'safe-policies');
    await pause(COMPARED_MILLISECONDS);
    await cluster.crashOn('first', 'older');
    await expect.poll(() => cluster.count('first', 'older'), SOON).toBe(13);
  });

  it('still drops a message at a limit that the user wrote', async () => {
    await cluster.publish('limited', 2);
    await cluster.crashOn('limited');
    expect(await cluster.count('limited')).toBe(0);
  });

  it('dead-letters a poison message of a declared queue from series 4, and keeps it while it is viewed', async () => {
    await cluster.publish('billing', 1);
    await cluster.crashOn('billing');
    const queue = series === '3.10' ? 'billing' : 'failed';
    await expect.poll(() => cluster.count(queue), SOON).toBe(1);
    await cluster.onChannel('/', async (channel) => {
      for (let view = 0; view < CRASHES; view += 1) {
        const message = await channel.basicGet({ queue });
        if (message !== undefined) channel.basicReject({ deliveryTag: message.deliveryTag, requeue: true });
        await pause(50);
      }
    });
    await expect.poll(() => cluster.count(queue), SOON).toBe(1);
  });

  it("keeps a shovel's messages while its destination is missing", async () => {
    await cluster.evaluate(
      'rabbit_exchange:delete({resource, <<"/">>, exchange, <<"missing">>}, false, <<"test">>).',
    );
    expect(await cluster.publish('outbox', 50)).toBe(50);
    // Each restart of the shovel takes the messages again, and saves its pause of five seconds.
    const restart =
      'Value = rabbit_runtime_parameters:value(<<"/">>, <<"shovel">>, <<"outbox">>), ' +
      '[begin rabbit_runtime_parameters:clear(<<"/">>, <<"shovel">>, <<"outbox">>, <<"test">>), timer:sleep(100), ' +
      'ok = rabbit_runtime_parameters:set(<<"/">>, <<"shovel">>, <<"outbox">>, Value, none), timer:sleep(500) end ' +
      '|| _ <- lists:seq(1, 5)].';
    for (let round = 0; round < CRASHES / 5 + 1; round += 1) await cluster.evaluate(restart);
    await expect.poll(() => cluster.count('outbox'), SOON).toBe(50);
    await cluster.evaluate(
      'rabbit_runtime_parameters:clear(<<"/">>, <<"shovel">>, <<"outbox">>, <<"test">>).',
    );
  });

  it('rejects the publisher of a full declared queue, unless overflow says otherwise', async () => {
    const confirmed = await cluster.publish('bounded', 20);
    expect(confirmed).toBeLessThan(20);
    expect(await cluster.count('bounded')).toBeGreaterThanOrEqual(confirmed);
    expect([await cluster.publish('latest', 20), await cluster.count('latest')]).toEqual([20, 7]);
  });

  it("leaves the overflow of a client's queue alone", async () => {
    await cluster.declare('ring', '/', { 'x-max-length': 4, 'x-dead-letter-exchange': 'amq.fanout' });
    await pause(COMPARED_MILLISECONDS);
    expect([await cluster.publish('ring', 10), await cluster.count('ring')]).toEqual([10, 4]);
  });

  it('dead-letters at least once from many queues of clients, also after their policy has changed', async () => {
    const count = (key: string): Promise<string> =>
      cluster.evaluate(
        `length([Queue || Queue <- rabbit_amqqueue:list(<<"team">>), rabbit_policy:get(<<"${key}">>, Queue) =/= undefined]).`,
      );
    await cluster.onChannel('team', async (channel) => {
      for (let number = 0; number < 24; number += 1) {
        const queue = `${'a.(b'.repeat(50)}${number}`;
        await channel.queueDeclare({ queue, durable: true, arguments: { 'x-dead-letter-exchange': '' } });
      }
    });
    await expect.poll(() => count('dead-letter-strategy'), SOON).toBe('24');
    await cluster.rabbitmqctl('set_policy', '--vhost=team', 'many', '^a', '{"expires":86400000}');
    await expect.poll(() => count('expires'), SOON).toBe('24');
    await cluster.rabbitmqctl('clear_policy', '--vhost=team', 'many');
    await expect.poll(() => count('expires'), SOON).toBe('0');
    expect(await count('dead-letter-strategy')).toBe('24');
  });

  it('drops no backlog when a deploy adds a length limit, or removes a full queue from the code', async () => {
    const full = await cluster.count('bounded');
    await cluster.publish('due', 40);
    const short = { pattern: '^due$', definition: { 'max-length': 10 } };
    cluster.change({ policies: { short }, withoutBounded: true });
    await cluster.mustApply();
    await pause(COMPARED_MILLISECONDS);
    expect([await cluster.count('due'), await cluster.count('bounded')]).toEqual([40, full]);
    expect(await cluster.publish('bounded', 20)).toBeLessThan(20);
  });

  it('reports no drift for the generated policies, and maintains them after a restart', async () => {
    expect(await cluster.evaluate('os:cmd("/opt/brokers/bin/rabbitmq-node drift").')).toBe('[]');
    await cluster.run('docker', 'restart', cluster.host(1));
    const watcher = (): Promise<string> => cluster.evaluate('is_pid(whereis(rabbitmq_safe_policies)).');
    await expect.poll(watcher, { ...SOON, timeout: 180_000 }).toBe('true');
  });

  if (series === '4.3') return;
  it('stops a deploy in which only the default version would upgrade it', async () => {
    const error = await cluster.errorOf({ release: undefined });
    expect(error).toContain(`add the line version: RabbitMqVersion.of('${series}')`);
    expect(await cluster.evaluate('rabbit_misc:version().')).toContain(`"${series}.`);
  });
});
