import { Connection } from 'rabbitmq-client';
import { rabbitMqCommands } from '../../lib/rabbitmq/commands';
import { eventually } from '../../scripts/command';
import { provideSeries } from '../e2e/support/test-images';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const { warnings = [] } = rabbitMqCommands();
const FILES = {
  '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management,rabbitmq_shovel].',
  '/etc/rabbitmq/rabbitmq.conf':
    'default_user = administrator\ndefault_pass = test\ncollect_statistics_interval = 500\n',
  '/etc/brokers/cluster': 'khepri\nrabbit@mq-1\n',
  '/etc/rabbitmq/advanced.config': '[{rabbit, [{quorum_tick_interval, 500}]}].',
};
const ODD = '订单\t$(id)"';

describe.each(['3.10', '4.0', '4.3'])('the warnings of RabbitMQ %s', (series) => {
  let broker: Broker;
  let connection: Connection;
  const print = async (...command: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await broker.exec(...command);
    return stdout + stderr;
  };
  const expectWarning = (text: string | RegExp, seconds = 30): Promise<boolean> =>
    eventually('a warning', seconds, async () => {
      expect(await print(...warnings)).toMatch(text);
      return true;
    });
  const report = (): Promise<string> => print('/opt/brokers/bin/rabbitmq-report');

  /** Declares a quorum queue without a delivery limit, and publishes `count` messages. */
  async function fill(queue: string, count: number, more: object = {}): Promise<void> {
    const limit = series === '3.10' ? {} : { 'x-delivery-limit': -1 };
    const channel = await connection.acquire();
    await channel.confirmSelect();
    const all = { 'x-queue-type': 'quorum' as const, ...limit, ...more };
    await channel.queueDeclare({ queue, durable: true, arguments: all });
    await Promise.all(Array.from({ length: count }, () => channel.basicPublish(queue, 'body')));
    await channel.close();
  }

  /** Takes the first message `times` times, and returns it by a requeue or by closing the channel. */
  async function fail(queue: string, times: number, how: 'requeue' | 'crash'): Promise<void> {
    for (let time = 0; time < times; time++) {
      const channel = await connection.acquire();
      const { deliveryTag } = await eventually('a message', 10, () => channel.basicGet({ queue }));
      if (how === 'requeue') channel.basicNack({ deliveryTag, requeue: true });
      await channel.close();
    }
  }

  beforeAll(async () => {
    const options = ['--env=RABBITMQ_NODENAME=rabbit@mq-1'];
    broker = await Broker.start('mq-1', FILES, options, await provideSeries(series));
    const { name: username, password } = ADMINISTRATOR;
    connection = new Connection({ hosts: [`${broker.address}:5672`], username, password });
  });
  afterAll(async () => {
    connection.unsafeDestroy();
    await broker.remove();
  });

  it('name a queue whose consumer crashes 20 times, and none whose consumer restarts once', async () => {
    await fill('restarted', 300);
    await fail('restarted', 1, 'crash');
    await fill(ODD, 300);
    await fail(ODD, 20, 'crash');
    await expectWarning(/^queue 订单\?\$\(id\)" in vhost \/ has a message that was returned 20 times\..*\n$/);
    expect(await report()).toContain('queue_message_returns{vhost="/",queue="订单?$(id)\\""} 20\n');
  });

  it('name it while a consumer holds the message, and no longer once it is acknowledged', async () => {
    const channel = await connection.acquire();
    await channel.basicQos({ prefetchCount: 200 });
    const tags: number[] = [];
    await channel.basicConsume({ queue: ODD }, ({ deliveryTag }) => tags.push(deliveryTag));
    await expect.poll(() => tags.length, { timeout: 10_000 }).toBe(200);
    await expectWarning('returned 20 times');
    channel.basicAck({ deliveryTag: tags[0] ?? 0 });
    await channel.close();
    await expectWarning(/^$/);
    expect(await report()).toContain('queues_with_message_returns 0\n');
  });

  it('name a queue whose consumer requeues a message', async () => {
    await fill('requeued', 1);
    await fail('requeued', 25, 'requeue');
    await expectWarning(/queue requeued in vhost \/ has a message that was returned 2\d times/);
  });

  it('name a queue whose dead letters have no route, and none whose dead letters flow', async () => {
    const expiring = (target: string): object => ({
      'x-message-ttl': 1,
      'x-dead-letter-exchange': '',
      'x-dead-letter-routing-key': target,
      'x-dead-letter-strategy': 'at-least-once',
      'x-overflow': 'reject-publish',
    });
    await fill('unbound', 50, expiring('missing'));
    await fill('flowing', 50, expiring('restarted'));
    await expectWarning('queue unbound in vhost / holds 50 dead letters');
    expect((await report()).match(/.*waiting_dead_letters.*/g)).toEqual([
      'brokers_rabbitmq_queues_with_waiting_dead_letters 1',
      'brokers_rabbitmq_queue_waiting_dead_letters{vhost="/",queue="unbound"} 50',
    ]);
  });

  it('count the messages that were dropped, and not those that were dead-lettered', async () => {
    const target = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'restarted' };
    for (const [queue, more] of Object.entries({ limited: {}, diverted: target })) {
      await fill(queue, 1, { 'x-delivery-limit': 1, ...more });
      await fail(queue, 2, 'crash');
    }
    const channel = await connection.acquire();
    for (const routingKey of ['no', 'such', 'queue']) await channel.basicPublish(routingKey, 'body');
    await expectWarning(
      /dropped 3 messages that matched no binding.*\n.*dropped 1 messages at a delivery limit/,
    );
  });

  // In 3.10 such a shovel keeps its messages, and does not try again.
  if (series !== '3.10')
    it('name the source of a shovel whose destination is missing', async () => {
      await fill('shovelled', 5);
      const value = {
        'src-uri': 'amqp://',
        'src-queue': 'shovelled',
        'dest-uri': 'amqp://',
        'dest-exchange': 'missing',
        'reconnect-delay': 1,
      };
      await broker.evaluate(`fun(_) -> ok = rabbit_runtime_parameters:parse_set(
      <<"/">>, <<"shovel">>, <<"out">>, ${JSON.stringify(JSON.stringify(value))}, none), "" end`);
      await expectWarning('queue shovelled in vhost / has a message', 60);
    });
});
