import { Observer } from '../checker/clients';
import { loginOf } from '../contract/kafka';
import { Login } from '../contract/row';
import { ClientProcess } from '../kafka/client-process';
import { passOnKafka } from '../kafka/kafka-clients';
import { paced } from '../traffic/pace';
import { ITrafficClient } from '../traffic/traffic';

const MESSAGES_PER_SECOND = 10;

/** Kafka's traffic client, which can switch to or from TLS together with the brokers. */
export class SwitchingClient implements ITrafficClient {
  public readonly publishers = 3;
  private process: ClientProcess | undefined;
  private open: ((login: Login) => ClientProcess) | undefined;
  private run = '';

  public constructor(private readonly login: Login) {}

  public get log(): string {
    return this.process?.log ?? '';
  }

  public start(run: string, observer: Observer): Promise<void> {
    this.run = run;
    // A message that the previous process was still sending is never confirmed, so nobody must wait for it.
    const confirmedOnly = { ...observer, sent: (): void => undefined };
    const hear = (line: string): void => {
      passOnKafka(line, confirmedOnly);
    };
    let number = 0;
    this.open = (login) => {
      const process = new ClientProcess(loginOf(login), { hear });
      for (let count = 0; count < this.publishers; count++)
        process.tell('publish', number++, run, 'orders', paced(MESSAGES_PER_SECOND));
      return process;
    };
    this.process = this.open(this.login);
    return Promise.resolve();
  }

  /** Continues with a new process. Its publishers have new numbers, so they repeat no message. */
  public async switchTo(login: Login): Promise<void> {
    await this.close();
    this.process = this.open?.(login);
  }

  public finish(): void {
    this.process?.tell('finish');
  }

  public async readBack(): Promise<boolean> {
    await this.process?.mustDo('read', 0, this.run, 'orders');
    return true;
  }

  public async close(): Promise<void> {
    await this.process?.close();
  }
}
