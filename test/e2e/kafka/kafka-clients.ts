import { ConsumerGroup, Observer, PublisherGroup } from '../checker/clients';
import { JavaClients, passOn } from '../checker/java-clients';
import { Words } from '../support/java-process';
import { ClientProcess, KafkaLogin } from './client-process';
import { Transactions } from './transactions';

const MESSAGES_PER_SECOND = 50;

/** The publishers of this group send transactions. Each transaction counts as one message. */
export const TRANSACTIONS = 'transactions';

/** Lets each publisher keep to one partition. Consumers read committed messages, and each audience is a consumer group. */
export class KafkaClients extends JavaClients {
  public readonly transactions = new Transactions();
  private readonly audiences = new Map<number, string>();

  public constructor(private readonly login: KafkaLogin) {
    super();
  }

  protected open(hear: (line: string) => void): ClientProcess {
    return new ClientProcess(this.login, { hear });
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
    const [what, consumer] = line.split(' ');
    if (what !== 'delivered' || this.isWhole(Number(consumer), line)) passOnKafka(line, observer);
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

/** Tells `observer` of a line, where a delivery reads `delivered CONSUMER AGAIN PARTITION BODY`. */
export function passOnKafka(line: string, observer: Observer): void {
  const [what, consumer, again, , body = ''] = line.split(' ');
  const [publisher = 0, sequence = 0] = body.split('.').map(Number);
  if (what === 'delivered') observer.delivered(Number(consumer), { publisher, sequence }, again === 'true');
  else passOn(line, observer);
}
