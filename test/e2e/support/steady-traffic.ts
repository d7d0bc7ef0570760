import { randomUUID } from 'node:crypto';
import { Connection } from 'rabbitmq-client';
import { expect, onTestFailed } from 'vitest';
import { stretched } from '../../../scripts/patience';
import { eventually } from '../../../scripts/command';
import { Access, open } from './traffic';

/** Each message costs three brokers together some milliseconds of a processor that the change needs. */
const PERIOD_MILLISECONDS = 50;
/** Fewer messages would not show that a change loses none. */
const LEAST_CONFIRMED = 100;
/** How long a cluster that serves may take for some messages. */
const SERVES_SECONDS = 30;
/**
 * From 4.3 on a quorum queue keeps what a consumer had that is cut off for a minute before others get it; see
 * "consumer_disconnected_timeout" in its documentation.
 */
const DELIVERY_SECONDS = 90;

/** What clients saw of a change. */
export interface TrafficReport {
  readonly confirmed: number;
  /** Confirmed, and never delivered. */
  readonly lost: readonly number[];
  /** Confirms that failed and came by one more try. */
  readonly retried: number;
  /** Messages whose confirm failed, and that one retry within 5 s did not bring through. */
  readonly uncured: readonly string[];
  /** Connections that were cut and made again. */
  readonly reconnected: number;
  /** From the first try of a message to its confirm. */
  readonly longestWaitSeconds: number;
  /** Until everything was delivered, from the moment when nothing was published any more. */
  readonly deliveredAfterSeconds: number;
}

/**
 * One publisher with confirms and one consumer, each with a connection through the floating address, from its making in a test until
 * they are told to stop, or the test fails.
 */
export class SteadyTraffic {
  private readonly publishing: Connection;
  private readonly consuming: Connection;
  /** Messages that an earlier run left in the queue are none of this one. */
  private readonly run = randomUUID();
  private readonly delivered = new Set<number>();
  private readonly confirmed: number[] = [];
  private readonly uncured: string[] = [];
  private retried = 0;
  private connected = 0;
  private longest = 0;
  private stopped = false;
  private abandoned = false;
  private readonly ended: Promise<void>;
  private readonly consumer: ReturnType<Connection['createConsumer']>;

  public constructor(
    access: Access,
    private readonly queue: string,
  ) {
    this.publishing = open(access);
    this.consuming = open(access);
    for (const connection of [this.publishing, this.consuming]) {
      connection.on('connection', () => (this.connected += 1));
      onTestFailed(() => {
        this.abandoned = true;
        connection.unsafeDestroy();
      });
    }
    this.consumer = this.consuming.createConsumer(
      { queue, queueOptions: { passive: true, durable: true }, qos: { prefetchCount: 100 } },
      (message) => {
        const { run, id } = message.body as { run: string; id: number };
        if (run === this.run) this.delivered.add(id);
      },
    );
    this.consumer.on('error', () => undefined);
    this.ended = this.publish();
  }

  /** Messages that were confirmed so far. */
  public get count(): number {
    return this.confirmed.length;
  }

  /** Waits until the cluster has confirmed more than `least` messages, by default some more than by now. */
  public async goesOn(least = this.count + 20): Promise<void> {
    await eventually('more is confirmed', SERVES_SECONDS, () =>
      Promise.resolve(this.count > least ? true : undefined),
    );
  }

  /** Waits until everything confirmed has been delivered, at most 90 s. */
  public async stop(): Promise<TrafficReport> {
    this.stopped = true;
    await this.ended;
    const missing = (): number[] => this.confirmed.filter((id) => !this.delivered.has(id));
    const stopped = performance.now();
    await eventually('everything that was confirmed is delivered', DELIVERY_SECONDS, () =>
      Promise.resolve(missing().length === 0 ? true : undefined),
    ).catch(() => undefined);
    const deliveredAfterSeconds = (performance.now() - stopped) / 1000;
    const reconnected = this.connected - 2;
    await Promise.all([this.consumer.close(), this.publishing.close()]);
    await this.consuming.close();
    return {
      confirmed: this.confirmed.length,
      lost: missing(),
      retried: this.retried,
      uncured: this.uncured,
      reconnected,
      longestWaitSeconds: this.longest / 1000,
      deliveredAfterSeconds,
    };
  }

  private async publish(): Promise<void> {
    const publisher = this.publishing.createPublisher({ confirm: true, maxAttempts: 1 });
    for (let id = 0; !this.stopped; id++) {
      const first = performance.now();
      const failures: string[] = [];
      for (let sent = false; !sent;) {
        const tried = performance.now();
        try {
          await publisher.send(
            { routingKey: this.queue, durable: true, messageId: String(id) },
            { run: this.run, id },
          );
          sent = true;
          const waited = performance.now() - tried;
          if (failures.length > 0) this.retried += 1;
          if (failures.length > 1 || (failures.length === 1 && waited > stretched(5000))) {
            this.uncured.push(`message ${id}: ${failures.join('; ')}, then ${(waited / 1000).toFixed(1)} s`);
          }
        } catch (error) {
          if (this.abandoned) return;
          failures.push(String(error));
          await new Promise((resolve) => setTimeout(resolve, PERIOD_MILLISECONDS));
        }
      }
      this.longest = Math.max(this.longest, performance.now() - first);
      this.confirmed.push(id);
      await new Promise((resolve) => setTimeout(resolve, PERIOD_MILLISECONDS));
    }
    await publisher.close();
  }
}

/** Expects of `traffic`, which ends, that nothing confirmed is lost, and prints what it saw of `change`. */
export async function expectNoLoss(change: string, traffic: SteadyTraffic): Promise<TrafficReport> {
  // A quick change ends before so many are sent.
  await traffic.goesOn(LEAST_CONFIRMED);
  const report = await traffic.stop();
  const { confirmed, lost, retried, reconnected, longestWaitSeconds, deliveredAfterSeconds } = report;
  console.log(
    `${change}: ${confirmed} confirmed, ${lost.length} lost, ${retried} by one more try, ${reconnected} connections made again, ` +
      `the publisher's longest wait ${longestWaitSeconds.toFixed(2)} s, all delivered after ${deliveredAfterSeconds.toFixed(1)} s`,
  );
  expect(confirmed).toBeGreaterThan(LEAST_CONFIRMED);
  expect(lost).toEqual([]);
  return report;
}

/** Expects that clients go on through `change`: besides that, one retry within 5 s cures whatever failed. */
export async function expectServed(change: string, traffic: SteadyTraffic): Promise<TrafficReport> {
  const report = await expectNoLoss(change, traffic);
  expect(report.uncured).toEqual([]);
  return report;
}
