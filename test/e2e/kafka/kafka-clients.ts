import {
  ConsumerGroup,
  IClientMaker,
  IConsumer,
  IPublisher,
  Observer,
  PublisherGroup,
} from '../checker/clients';
import { MessageId } from '../checker/message-id';
import { ClientProcess, KafkaLogin } from './client-process';
import { Transactions } from './transactions';

const MESSAGES_PER_SECOND = 50;

/** The publishers of this group send transactions. Each transaction counts as one message. */
export const TRANSACTIONS = 'transactions';

/**
 * Clients of a run of the checker, all in one Java process. Each publisher keeps to one partition.
 * Consumers read committed messages, and each audience is a consumer group.
 */
export class KafkaClients implements IClientMaker {
  public readonly transactions = new Transactions();
  private process: ClientProcess | undefined;
  private working = 0;
  /** Publishers that wait for a confirm. */
  private readonly waiting = new Set<number>();
  private readonly audiences = new Map<number, string>();

  public constructor(private readonly login: KafkaLogin) {}

  /** The end of what the clients have logged. */
  public get log(): string {
    return this.process?.log ?? '';
  }

  public publisher(run: string, number: number, group: PublisherGroup, observer: Observer): IPublisher {
    const { routingKey: topic, messagesPerSecond = MESSAGES_PER_SECOND } = group;
    const words = [number, run, topic, messagesPerSecond];
    const id = `${this.login.user}-${run}-${number}`;
    const work = group.group === TRANSACTIONS ? ['transact', ...words, id] : ['publish', ...words];
    const { start, stop } = this.worker(work, observer);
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
    const { queue: topic, audience = 'all' } = group;
    this.audiences.set(number, audience);
    const { start, stop } = this.worker(['consume', number, run, topic, `${run}-${audience}`], observer);
    return { consume: start, stop };
  }

  /** The process starts with the first client, and ends when the last one stops. */
  private worker(
    work: readonly (string | number)[],
    observer: Observer,
  ): { readonly start: () => Promise<void>; readonly stop: () => void } {
    let stopped = false;
    this.working += 1;
    return {
      start: async () => {
        this.process ??= new ClientProcess(this.login, {
          hear: (line) => {
            this.hear(line, observer);
          },
        });
        this.process.tell(...work);
        const code = await this.process.ended;
        if (!stopped) throw new Error(`the clients ended with ${code}: ${this.log}`);
      },
      stop: () => {
        if (!stopped) this.working -= 1;
        stopped = true;
        if (this.working === 0) void this.process?.close();
      },
    };
  }

  private hear(line: string, observer: Observer): void {
    passOn(line, {
      sent: (id) => {
        this.waiting.add(id.publisher);
        observer.sent(id);
      },
      confirmed: (id) => {
        this.waiting.delete(id.publisher);
        observer.confirmed(id);
      },
      delivered: (consumer, id, again) => {
        if (this.isWhole(consumer, line)) observer.delivered(consumer, id, again);
      },
    });
  }

  /** Tells whether a delivery is a plain message, or completes a transaction. */
  private isWhole(consumer: number, line: string): boolean {
    const [partition, body = ''] = line.split(' ').slice(-2);
    const [, , attempt, parts] = body.split('.');
    if (attempt === undefined) return true;
    return this.transactions.completes({
      transaction: `${body} for ${this.audiences.get(consumer)}`,
      partition: Number(partition),
      parts: Number(parts),
      aborted: attempt === 'aborted',
    });
  }
}

/** Tells `observer` what a line of `Clients.java` says about a message. */
export function passOn(line: string, observer: Observer): void {
  const [what, ...words] = line.split(' ');
  if (what === 'sent' || what === 'confirmed') observer[what](idOf(words));
  if (what !== 'delivered') return;
  const [consumer, again, , body = ''] = words;
  observer.delivered(Number(consumer), idOf(body.split('.')), again === 'true');
}

function idOf([publisher, sequence]: readonly string[]): MessageId {
  return { publisher: Number(publisher), sequence: Number(sequence) };
}
