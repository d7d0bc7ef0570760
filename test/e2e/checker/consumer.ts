import { Channel } from 'rabbitmq-client';
import { ConsumerGroup, IConsumer, Observer, sessions, within } from './clients';
import { parseId } from './message-id';

const ANSWER_MILLISECONDS = 5000;
const POLL_MILLISECONDS = 20;

/** Receives messages, reports each, and then acknowledges it. */
export class Consumer implements IConsumer {
  private stopped = false;
  private crashes = 0;

  public constructor(
    private readonly run: string,
    private readonly number: number,
    private readonly group: ConsumerGroup,
    private readonly observer: Observer,
  ) {}

  public async consume(): Promise<void> {
    const name = `checker-consumer-${this.number}`;
    await sessions(
      name,
      this.group.site,
      () => this.stopped,
      async (_, channel) => {
        const ended = await within(ANSWER_MILLISECONDS, this.subscribe(channel));
        while (!ended()) await new Promise((resolve) => setTimeout(resolve, POLL_MILLISECONDS));
      },
    );
  }

  public stop(): void {
    this.stopped = true;
  }

  /** Resolves once the subscription is active, to a function that returns whether it has ended. */
  private async subscribe(channel: Channel): Promise<() => boolean> {
    const { queue, prefetch = 100, holdSeconds, crashes = 0 } = this.group;
    const session = { hasEnded: false };
    const ended = (): boolean => this.stopped || session.hasEnded || !channel.active;
    channel.once('basic.cancel', () => (session.hasEnded = true));
    await channel.basicQos({ prefetchCount: prefetch });
    await channel.basicConsume({ queue }, ({ deliveryTag, messageId, redelivered }) => {
      if (!ended() && this.crashes < crashes) {
        this.crashes++;
        session.hasEnded = true;
      }
      const acknowledge = (): void => {
        // After the subscription has ended, a message cannot be acknowledged. It does not count as received,
        // because the broker will redeliver it.
        if (ended()) return;
        const id = parseId(this.run, messageId);
        if (id !== undefined) this.observer.delivered(this.number, id, redelivered);
        channel.basicAck({ deliveryTag });
      };
      if (holdSeconds === undefined) acknowledge();
      else setTimeout(acknowledge, holdSeconds * 1000);
    });
    return ended;
  }
}
