import { randomUUID } from 'node:crypto';
import { ConsumerGroup, Observer, PublisherGroup } from '../checker/clients';
import { JavaClients, passOn } from '../checker/java-clients';
import { Words } from '../support/java-process';
import { ClientProcess, KafkaLogin } from './client-process';
import { CommittedOffsets } from './committed-offsets';
import { Transactions } from './transactions';

const MESSAGES_PER_SECOND = 50;
/**
 * Group names that differ only in their last digit map to consecutive partitions, and so to different
 * coordinators.
 */
const COMMITTING_GROUPS = [0, 1, 2, 3, 4, 5];

/** The publishers of this group send transactions. Each transaction counts as one message. */
export const TRANSACTIONS = 'transactions';

/**
 * The checker's Kafka clients. Each publisher sticks to one partition, consumers read only committed
 * messages, and each audience is a consumer group.
 */
export class KafkaClients extends JavaClients {
  public readonly transactions = new Transactions();
  public readonly offsets = new CommittedOffsets();
  private readonly audiences = new Map<number, string>();

  /** @param topic the topic for which additional groups keep committing offsets and fetching them again */
  public constructor(
    private readonly login: KafkaLogin,
    private readonly topic: string,
  ) {
    super();
  }

  protected open(hear: (line: string) => void): ClientProcess {
    const clients = new ClientProcess(this.login, { hear });
    const name = randomUUID();
    clients.tell('commit', this.topic, ...COMMITTING_GROUPS.map((number) => `${name}-${number}`));
    return clients;
  }

  protected publishing(run: string, number: number, group: PublisherGroup): Words {
    const words = [number, run, group.routingKey, group.messagesPerSecond ?? MESSAGES_PER_SECOND];
    const id = `${this.login.user}-${run}-${number}`;
    return group.group === TRANSACTIONS ? ['transact', ...words, id] : ['publish', ...words];
  }

  protected consuming(run: string, number: number, { queue: topic, audience = 'all' }: ConsumerGroup): Words {
    this.audiences.set(number, audience);
    return ['consume', number, run, topic, `${run}-${audience}`];
  }

  protected override hear(line: string, observer: Observer): void {
    this.offsets.hear(line);
    const [what, consumer] = line.split(' ');
    if (what !== 'delivered' || this.isWhole(Number(consumer), line)) passOnKafka(line, observer);
  }

  /** Returns whether a delivery is a plain message, or completes a transaction. */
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

/**
 * Parses a line and passes the event to `observer`. A delivery is `delivered CONSUMER AGAIN PARTITION BODY`.
 */
export function passOnKafka(line: string, observer: Observer): void {
  const [what, consumer, again, , body = ''] = line.split(' ');
  const [publisher = 0, sequence = 0] = body.split('.').map(Number);
  if (what === 'delivered') observer.delivered(Number(consumer), { publisher, sequence }, again === 'true');
  else passOn(line, observer);
}
