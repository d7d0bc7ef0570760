import { randomUUID } from 'node:crypto';
import { Observer, Site } from '../../test/e2e/checker/clients';
import { Consumer } from '../../test/e2e/checker/consumer';
import { formatId } from '../../test/e2e/checker/message-id';
import { Publisher } from '../../test/e2e/checker/publisher';
import { eventually } from '../../scripts/command';

const PUBLISHERS = 3;
const MESSAGES_PER_SECOND = 100;
const SECONDS = 60;

/** Publishes numbered messages continuously through any fault, and tracks what happens to them. */
export class Publishing {
  /** Ids that a broker confirmed. */
  public readonly confirmed = new Set<string>();
  private readonly run = randomUUID().slice(0, 8);
  private publishers: readonly Publisher[] = [];
  private started = 0;
  private working: Promise<unknown> = Promise.resolve();
  private last = 0;
  private longest = 0;

  public constructor(
    private readonly site: Site,
    private readonly queue: string,
  ) {}

  /**
   * Starts publishing, or restarts it after `finish`, and waits until `more` further messages are confirmed.
   */
  public async start(more: number): Promise<void> {
    const group = {
      group: 'publishers',
      site: this.site,
      count: PUBLISHERS,
      routingKey: this.queue,
      messagesPerSecond: MESSAGES_PER_SECOND,
    };
    const observer: Observer = {
      sent: () => undefined,
      confirmed: (id) => {
        this.note();
        this.confirmed.add(formatId(this.run, id));
      },
      delivered: () => undefined,
    };
    this.publishers = Array.from(
      { length: PUBLISHERS },
      () => new Publisher(this.run, this.started++, group, observer),
    );
    const confirmed = this.confirmed.size + more;
    this.last = performance.now();
    this.working = Promise.all(this.publishers.map((publisher) => publisher.publish()));
    await eventually(`${more} confirms`, SECONDS, () =>
      Promise.resolve(this.confirmed.size >= confirmed ? true : undefined),
    );
  }

  /**
   * Runs `act`, waits until `over` returns true, and then waits for further confirms. Returns the longest
   * time without a confirm.
   */
  public async longestWait(
    act: () => Promise<unknown>,
    over: () => Promise<true | undefined> = () => Promise.resolve(true),
  ): Promise<number> {
    this.longest = 0;
    await act();
    await eventually('its end', SECONDS, over);
    const confirmed = this.confirmed.size;
    // More confirms than there were messages in flight.
    await eventually('confirms after it', SECONDS, () =>
      Promise.resolve(this.confirmed.size > confirmed + 100 ? true : undefined),
    );
    return this.longest;
  }

  /** Stops publishing, and waits until all sent messages are confirmed. */
  public async finish(): Promise<void> {
    for (const publisher of this.publishers) publisher.finish();
    await eventually('the last confirms', SECONDS, () =>
      Promise.resolve(this.publishers.every(({ finished }) => finished) ? true : undefined),
    );
    for (const publisher of this.publishers) publisher.stop();
    await this.working;
  }

  /**
   * Consumes until every confirmed message has arrived, or until no more arrive. Returns how often each id
   * was received.
   */
  public async consume(): Promise<ReadonlyMap<string, number>> {
    const came = new Map<string, number>();
    let last = performance.now();
    const group = { group: 'consumers', site: this.site, count: 1, queue: this.queue };
    const consumer = new Consumer(this.run, 0, group, {
      sent: () => undefined,
      confirmed: () => undefined,
      delivered: (_, id) => {
        last = performance.now();
        const text = formatId(this.run, id);
        came.set(text, (came.get(text) ?? 0) + 1);
      },
    });
    const consuming = consumer.consume();
    await eventually('the end of the queue', SECONDS, () => {
      const all = [...this.confirmed].every((id) => came.has(id));
      return Promise.resolve(performance.now() - last > (all ? 500 : 10_000) ? true : undefined);
    });
    consumer.stop();
    await consuming;
    return came;
  }

  private note(): void {
    const now = performance.now();
    this.longest = Math.max(this.longest, now - this.last);
    this.last = now;
  }
}
