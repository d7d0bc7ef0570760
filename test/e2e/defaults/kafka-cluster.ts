import { join } from 'node:path';
import { ROOT } from '../../../scripts/load';
import type { KafkaDefaultsSettings } from '../apps/kafka-defaults';
import { ClientProcess, KafkaLogin, readPrintedLogin } from '../kafka/client-process';
import { Deployment } from '../support/deployment';

export const PROGRAM = 'test/e2e/apps/kafka-defaults';
export const FLUSH = 'log.flush.interval.messages';

/** A deployment of the program `kafka-defaults`, and clients with exactly what `connect` prints. */
export class DefaultKafka extends Deployment<KafkaDefaultsSettings> {
  private printed: Promise<KafkaLogin> | undefined;

  public useCurrentRelease(): void {
    this.use(join(ROOT, 'dist', `${PROGRAM}.js`));
    this.printed = undefined;
  }

  public login(): Promise<KafkaLogin> {
    return (this.printed ??= readPrintedLogin(this, `${this.settings.prefix}-it`, 'app'));
  }

  public async fill(
    topic: string,
    count: number,
    { bytes = 10, ageDays = 0, ending = 'plain' } = {},
  ): Promise<void> {
    await this.asApplication('fill', topic, count, bytes, ageDays, ending);
  }

  /** Consumes up to the end, and commits. Resolves to the keys. */
  public drain(topic: string, group: string): Promise<readonly string[]> {
    return this.asApplication('drain', topic, group);
  }

  public cli(line: string): Promise<string> {
    return this.succeeds('cli', `${this.settings.prefix}-it`, '--', ...line.split(' '));
  }

  /** Lists the values of each property on all brokers. */
  public async readProperties(...names: readonly string[]): Promise<readonly string[][]> {
    const printed = await this.cli('kafka-configs --describe --all --entity-type brokers');
    return names.map((name) =>
      [...printed.matchAll(new RegExp(`^ *${name}=(\\d+) `, 'gm'))].map(([, value = '']) => value),
    );
  }

  private async asApplication(...words: readonly (string | number)[]): Promise<readonly string[]> {
    const client = new ClientProcess(await this.login());
    return client.mustDo(...words).finally(() => client.close());
  }
}
