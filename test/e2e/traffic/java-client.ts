import { Observer } from '../checker/clients';
import { JavaProcess, Words } from '../support/java-process';
import { ITrafficClient } from './traffic';

/** Describes how to generate traffic with the `Clients.java` of a product. */
export interface JavaProgram {
  /** Starts the process, and logs in. */
  readonly open: (observer: Observer) => JavaProcess;
  readonly publish: (run: string, number: number) => Words;
  /** Returns the command that reads back all messages. */
  readonly read: (run: string) => Words | Promise<Words>;
}

/** Sends messages through a product's own Java client, and reads them back at the end. */
export class JavaClient implements ITrafficClient {
  private process: JavaProcess | undefined;
  private run = '';

  public constructor(
    public readonly publishers: number,
    private readonly program: JavaProgram,
  ) {}

  public get log(): string {
    return this.process?.log ?? '';
  }

  public start(run: string, observer: Observer): Promise<void> {
    this.run = run;
    this.process = this.program.open(observer);
    for (let number = 0; number < this.publishers; number++)
      this.process.tell(...this.program.publish(run, number));
    return Promise.resolve();
  }

  public finish(): void {
    this.process?.tell('finish');
  }

  public async readBack(): Promise<boolean> {
    await this.process?.mustDo(...(await this.program.read(this.run)));
    return true;
  }

  public async close(): Promise<void> {
    await this.process?.close();
  }
}
