import { JavaProcess, Words } from '../support/java-process';
import { ConsumerGroup, IClientMaker, IConsumer, IPublisher, Observer, PublisherGroup } from './clients';

/**
 * Parses a line and passes the event to `observer`. A line is `sent PUBLISHER SEQUENCE`, `confirmed …` or
 * `delivered CONSUMER PUBLISHER SEQUENCE [TIMES]`.
 */
export function passOn(line: string, observer: Observer): void {
  const [what, ...words] = line.split(' ');
  const [first = 0, second = 0, third = 0, timesBefore = 0] = words.map(Number);
  if (what === 'sent' || what === 'confirmed') observer[what]({ publisher: first, sequence: second });
  if (what === 'delivered')
    observer.delivered(first, { publisher: second, sequence: third }, timesBefore > 0);
}

/**
 * Runs all clients of a run in one Java process, because one process per client would starve the servers of
 * CPU.
 */
export abstract class JavaClients implements IClientMaker {
  private process: JavaProcess | undefined;
  private working = 0;
  /** Publishers that wait for a confirm. */
  private readonly waiting = new Set<number>();

  /** The tail of the clients' log. */
  public get log(): string {
    return this.process?.log ?? '';
  }

  public publisher(run: string, number: number, group: PublisherGroup, observer: Observer): IPublisher {
    const { start, stop } = this.worker(this.publishing(run, number, group), observer);
    const isWaiting = (): boolean => this.waiting.has(number);
    return {
      publish: start,
      finish: () => this.process?.tell('finish'),
      get finished() {
        return !isWaiting();
      },
      stop,
    };
  }

  public consumer(run: string, number: number, group: ConsumerGroup, observer: Observer): IConsumer {
    const { start, stop } = this.worker(this.consuming(run, number, group), observer);
    return { consume: start, stop };
  }

  /** Starts the process, and logs in. */
  protected abstract open(hear: (line: string) => void): JavaProcess;

  protected abstract publishing(run: string, number: number, group: PublisherGroup): Words;

  protected abstract consuming(run: string, number: number, group: ConsumerGroup): Words;

  protected hear(line: string, observer: Observer): void {
    passOn(line, observer);
  }

  /** The process starts with the first client, and ends when the last one stops. */
  private worker(work: Words, observer: Observer): { start: () => Promise<void>; stop: () => void } {
    let stopped = false;
    this.working += 1;
    return {
      start: async () => {
        this.process ??= this.open((line) => {
          this.hear(line, this.watching(observer));
        });
        this.process.tell(...work);
        const code = await this.process.ended;
        if (code !== 0 || !stopped) throw new Error(`the clients ended with ${code}: ${this.log}`);
      },
      stop: () => {
        if (!stopped) this.working -= 1;
        stopped = true;
        if (this.working === 0) void this.process?.close();
      },
    };
  }

  private watching(observer: Observer): Observer {
    return {
      ...observer,
      sent: (id) => {
        this.waiting.add(id.publisher);
        observer.sent(id);
      },
      confirmed: (id) => {
        this.waiting.delete(id.publisher);
        observer.confirmed(id);
      },
    };
  }
}
