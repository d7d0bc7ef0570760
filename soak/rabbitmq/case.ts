import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { CommandResult, run } from '../../scripts/command';
import type { CaseSettings } from '../../test/e2e/apps/rabbitmq-cases';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { evaluate } from '../../test/e2e/support/broker';
import { Deployment } from '../../test/e2e/support/deployment';
import { open } from '../../test/e2e/traffic/rabbitmq';

/** A deployment of the app `rabbitmq-cases`, with the queries that its tests share. */
export class Case extends Deployment<CaseSettings> {
  private readonly group: string;

  public constructor(settings: CaseSettings) {
    super(settings, 'rabbitmq-cases');
    this.group = `${settings.prefix}-it`;
  }

  /** Returns the name of a host's container. */
  public host(number = 1): string {
    return `${this.group}-${number}`;
  }

  public hosts(): Promise<Hosts> {
    return Hosts.of(this.directory, this.group);
  }

  public write(name: string, definitions: object): void {
    writeFileSync(join(this.directory, name), JSON.stringify(definitions));
  }

  /** Deploys with `settings`. Keeps only Terraform's error, with its wrapped lines joined. */
  public async applyWith(settings: Partial<CaseSettings>): Promise<CommandResult> {
    this.change(settings);
    const result = await this.apply();
    return { ...result, output: result.output.replace(/^[^]*?^Error: /m, '').replace(/\s+/g, ' ') };
  }

  /** Resolves to the reason that `status` prints for an unhealthy host, or to `serves` for a healthy one. */
  public async state(number = 1): Promise<string> {
    const ready = ['exec', this.host(number), '/opt/brokers/bin/rabbitmq-node', 'ready', '--explain'];
    const { code, output } = await run('docker', ready);
    return code === 0 ? 'serves' : output.replace(/^cause: .*\n/, '').trim();
  }

  /** Lists the names of the queues that a host knows. */
  public async queues(number = 1): Promise<readonly string[]> {
    const names = await evaluate(
      this.host(number),
      '[Name || {_, _, _, Name} <- rabbit_amqqueue:list_names()].',
    );
    return [...names.matchAll(/<<"(.*?)">>/g)].map(([, name = '']) => name).sort();
  }

  /** Counts the ready messages of a queue in the vhost `/`. */
  public async count(queue: string, number = 1): Promise<number> {
    const found = `{ok, Queue} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"${queue}">>})`;
    return Number(await evaluate(this.host(number), `${found}, element(2, rabbit_amqqueue:stat(Queue)).`));
  }

  /** Runs `work` on a new connection, to host `number` or to any. */
  public async connected<Result>(
    work: (connection: Connection) => Promise<Result>,
    number?: number,
  ): Promise<Result> {
    const outputs = await this.outputs();
    const endpoints = outputs.amqp_endpoint
      .split(',')
      .filter((_, index) => number === undefined || index + 1 === number);
    const connection = open({ ...outputs, amqp_endpoint: endpoints.join() }, 5000);
    try {
      return await work(connection);
    } finally {
      connection.unsafeDestroy();
    }
  }

  /** Publishes each message once. Resolves to the number of confirms. */
  public offer(queue: string, count: number, body: unknown = {}, number?: number): Promise<number> {
    return this.connected(async (connection) => {
      const publisher = connection.createPublisher({ confirm: true, maxAttempts: 1 });
      let confirmed = 0;
      for (let sent = 0; sent < count; sent += 1) {
        const answer = publisher.send({ routingKey: queue, durable: true }, body);
        confirmed += await answer.then(
          () => 1,
          () => 0,
        );
      }
      return confirmed;
    }, number);
  }
}
