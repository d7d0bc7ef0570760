import { join } from 'node:path';
import { Channel, Connection } from 'rabbitmq-client';
import { must } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import type { DefaultsSettings } from '../apps/rabbitmq-defaults';
import { evaluate } from '../support/broker';
import { Deployment } from '../support/deployment';

export const PROGRAM = 'test/e2e/apps/rabbitmq-defaults';
/** More than the 20 deliveries that RabbitMQ 4 allows by default. */
export const CRASHES = 25;

/** A deployment of the program `rabbitmq-defaults`, and what clients do with it. */
export class DefaultCluster extends Deployment<DefaultsSettings> {
  public constructor(settings: DefaultsSettings) {
    super(settings);
    this.useCurrentRelease();
  }

  public useCurrentRelease(): void {
    this.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  }

  public evaluate(expressions: string, host = 1): Promise<string> {
    return evaluate(this.host(host), expressions);
  }

  public rabbitmqctl(...words: readonly string[]): Promise<string> {
    return must('docker', 'exec', this.host(1), '/opt/brokers/bin/rabbitmq-cli', 'rabbitmqctl', ...words);
  }

  public host(number: number): string {
    return `${this.settings.prefix}-it-${number}`;
  }

  /** Runs `work` on a new connection, and then drops that without acknowledging anything, as a crash does. */
  public async onChannel<Result>(
    vhost: string,
    work: (channel: Channel) => Promise<Result>,
  ): Promise<Result> {
    const outputs = await this.outputs();
    const connection = new Connection({
      hosts: outputs.amqp_endpoint.split(','),
      username: outputs.administrator_name,
      password: outputs.administrator_password,
      vhost,
    });
    connection.on('error', () => undefined);
    try {
      return await work(await connection.acquire());
    } finally {
      connection.unsafeDestroy();
    }
  }

  /** Declares a durable queue without a type. */
  public async declare(queue: string, vhost = '/', values: Record<string, unknown> = {}): Promise<void> {
    await this.onChannel(vhost, (channel) =>
      channel.queueDeclare({ queue, durable: true, arguments: values }),
    );
  }

  /** Publishes one message after the other. Resolves to the number of confirms. */
  public publish(queue: string, count: number, vhost = '/'): Promise<number> {
    return this.onChannel(vhost, async (channel) => {
      await channel.confirmSelect();
      let confirmed = 0;
      for (let sent = 0; sent < count; sent += 1) {
        const answer = channel.basicPublish({ routingKey: queue, durable: true }, String(sent));
        confirmed += await answer.then(
          () => 1,
          () => 0,
        );
      }
      return confirmed;
    });
  }

  /** Counts the ready messages. */
  public count(queue: string, vhost = '/'): Promise<number> {
    return this.onChannel(vhost, async (channel) => {
      return (await channel.queueDeclare({ queue, passive: true })).messageCount;
    });
  }

  /** Takes all messages and crashes, `CRASHES` times or until none comes back. */
  public async crashOn(queue: string, vhost = '/'): Promise<void> {
    for (let crash = 0; crash < CRASHES; crash += 1) {
      const hasTaken = await this.onChannel(vhost, async (channel) => {
        const first = Promise.withResolvers<boolean>();
        await channel.basicConsume({ queue }, () => {
          first.resolve(true);
        });
        const timer = setTimeout(first.resolve, 5000, false);
        return first.promise.finally(() => {
          clearTimeout(timer);
        });
      });
      if (!hasTaken) return;
    }
  }

  /** Names the type of a queue, and counts its replicas. */
  public async describe(queue: string, vhost = '/'): Promise<string> {
    const printed = await this.evaluate(
      `{ok, Queue} = rabbit_amqqueue:lookup({resource, <<"${vhost}">>, queue, <<"${queue}">>}), ` +
        '[{type, Type}, {members, Members}] = rabbit_amqqueue:info(Queue, [type, members]), ' +
        'lists:concat([Type, " on ", max(1, length(Members))]).',
    );
    return (JSON.parse(printed) as string).replace(/rabbit_|_queue/g, '');
  }
}
