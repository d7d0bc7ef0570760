import { randomUUID } from 'node:crypto';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { eventually } from '../../../scripts/command';
import { ConsumerGroup, IClientMaker, IConsumer, IPublisher, Observer, PublisherGroup } from './clients';
import { Consumer } from './consumer';
import { CheckerEvent, Roster } from './events';
import { begin, end, Fault } from './fault';
import { Findings } from './findings';
import { MessageLog } from './message-log';
import { Publisher } from './publisher';
import { PlannedFault, schedule } from './schedule';

const QUIET_SECONDS = 10;
/** How long to wait for late duplicates after the last missing message has arrived. */
const SETTLED_SECONDS = 1;
const DRAIN_SECONDS = 180;
const HEAL_SECONDS = 90;

const RABBITMQ: IClientMaker = {
  publisher: (...properties) => new Publisher(...properties),
  consumer: (...properties) => new Consumer(...properties),
};

/** The clients and the faults of a run. */
export interface RunProps {
  /** @default RabbitMQ clients */
  readonly clients?: IClientMaker;
  readonly publishers: readonly PublisherGroup[];
  readonly consumers: readonly ConsumerGroup[];
  readonly faults: readonly Fault[];
  /**
   * Resolves when all hosts are healthy again and see each other. Otherwise rejects with a readable reason.
   */
  readonly whole: () => Promise<true | undefined>;
  /**
   * Resolves once publishing has ended and all messages have reached the site of the consumers. Only then can
   * a message count as lost. The run fails if this takes longer than `healSeconds`.
   * @default messages are there immediately
   */
  readonly settled?: () => Promise<true | undefined>;
  /**
   * The manual repair for an architecture that does not recover by itself. The fault still counts as
   * unhealed.
   * @default none
   */
  readonly repair?: () => Promise<unknown>;
  /** How long clients may take to start, and hosts and clients to recover after a fault. @default 90 */
  readonly healSeconds?: number;
  /** Consumers that have received nothing for this long are assumed to have drained the queue. @default 10 */
  readonly quietSeconds?: number;
  /** Duration of the run. Each fault is injected at least once, even if that takes longer. */
  readonly seconds: number;
  readonly seed: number;
  /** Receives a progress line for every fault. @default nothing is printed */
  readonly say?: (line: string) => void;
}

/**
 * Publishes while injecting one fault after another, drains the remaining messages, and returns the findings.
 */
export async function run(props: RunProps): Promise<Findings> {
  return new Run(props).toItsEnd();
}

class Run {
  private readonly started = performance.now();
  private readonly publishers: readonly IPublisher[];
  private readonly consumers: readonly { readonly consumer: IConsumer; readonly group: ConsumerGroup }[];
  private readonly roster: Roster;
  private readonly ledger: MessageLog;
  private readonly healSeconds: number;
  private readonly working: Promise<void>[] = [];

  public constructor(private readonly props: RunProps) {
    const id = randomUUID().slice(0, 8);
    const observer = this.observer();
    const publishing = props.publishers.flatMap((group) => Array.from({ length: group.count }, () => group));
    const consuming = props.consumers.flatMap((group) => Array.from({ length: group.count }, () => group));
    this.roster = {
      publishers: publishing.map(({ group, pinnedTo }) => ({
        group,
        ...omitUndefined({ pinnedTo }),
      })),
      consumers: consuming.map(({ group, audience = 'all' }) => ({ group, audience })),
    };
    this.ledger = new MessageLog(this.roster);
    const { clients = RABBITMQ, healSeconds = HEAL_SECONDS } = props;
    this.healSeconds = healSeconds;
    this.publishers = publishing.map((group, number) => clients.publisher(id, number, group, observer));
    this.consumers = consuming.map((group, number) => ({
      consumer: clients.consumer(id, number, group, observer),
      group,
    }));
  }

  public async toItsEnd(): Promise<Findings> {
    try {
      this.consume('at once');
      this.working.push(...this.publishers.map((publisher) => publisher.publish()));
      await eventually('a first message of each client', this.healSeconds, () => this.allWorkSince(0));
      await this.injectAll();
      await this.finishPublishing();
      this.consume('after publishing');
      await this.drain();
    } finally {
      for (const publisher of this.publishers) publisher.stop();
      for (const { consumer } of this.consumers) consumer.stop();
      await Promise.all(this.working);
    }
    return this.ledger.findings();
  }

  private async injectAll(): Promise<void> {
    const { faults, seed, seconds } = this.props;
    let injected = 0;
    for (const planned of schedule(seed, faults)) {
      if (injected >= faults.length && this.now() > seconds * 1000) return;
      await this.inject(planned);
      injected += 1;
    }
  }

  private async inject({ fault: name, calmSeconds, holdSeconds, draw }: PlannedFault): Promise<void> {
    const { faults, repair, whole, say = () => undefined } = this.props;
    await sleep(calmSeconds);
    const fault = faults.find((each) => each.name === name);
    if (fault === undefined) throw new Error(`no fault is called ${name}`);
    const injection = await fault.aim(draw);
    const { target, isolated = [] } = injection;
    this.record({ kind: 'fault begins', at: this.now(), fault: name, target, isolated });
    await begin(injection);
    try {
      this.record({ kind: 'fault holds', at: this.now() });
      say(`  ${(this.now() / 1000).toFixed(1)} s: ${name}, ${target}, for ${holdSeconds.toFixed(1)} s`);
      await Promise.all([sleep(holdSeconds), injection.work?.()]);
    } finally {
      this.record({ kind: 'fault ends', at: this.now() });
      await end(injection);
    }
    const since = this.now();
    const healed = async (): Promise<true> => {
      if ((await whole()) === undefined) throw new Error('the hosts are not whole');
      return this.allWorkSince(since);
    };
    try {
      await eventually(`${name} healed`, this.healSeconds, healed);
      this.record({ kind: 'fault healed', at: this.now() });
    } catch (error) {
      this.record({ kind: 'fault not healed', why: String(error) });
      say(`  ${(this.now() / 1000).toFixed(1)} s: ${String(error)}`);
      if (repair === undefined) return;
      await repair();
      // The fault already counts as unhealed. This timeout only keeps the run from hanging.
      await eventually(`${name} repaired`, HEAL_SECONDS, healed);
    }
  }

  private async finishPublishing(): Promise<void> {
    this.record({ kind: 'publishing ends', at: this.now() });
    for (const publisher of this.publishers) publisher.finish();
    // A timeout is no error here: messages that are never confirmed show up in the findings.
    await eventually('the last confirms', QUIET_SECONDS, () =>
      Promise.resolve(this.publishers.every(({ finished }) => finished) ? true : undefined),
    ).catch(() => undefined);
    for (const publisher of this.publishers) publisher.stop();
  }

  private async drain(): Promise<void> {
    const { quietSeconds: most = QUIET_SECONDS, settled = () => Promise.resolve(true) } = this.props;
    await eventually('all messages where consumers are', this.healSeconds, settled);
    const began = this.now();
    const limitSeconds = Math.max(DRAIN_SECONDS, most);
    for (;;) {
      const quietSeconds = (this.now() - Math.max(began, ...this.ledger.lastDeliveries)) / 1000;
      const enough = this.ledger.missing === 0 ? SETTLED_SECONDS : most;
      if (quietSeconds > enough || this.now() - began > limitSeconds * 1000) return;
      await sleep(0.25);
    }
  }

  private consume(start: NonNullable<ConsumerGroup['start']>): void {
    for (const { consumer, group } of this.consumers) {
      if ((group.start ?? 'at once') === start) this.working.push(consumer.consume());
    }
  }

  /** Rejects with a list of the idle clients, which `eventually` puts into its error message. */
  private allWorkSince(time: number): Promise<true> {
    const idle = this.idleSince(time);
    return idle.length === 0 ? Promise.resolve(true) : Promise.reject(new Error(idle.join(', ')));
  }

  /** Lists the publishers without a confirm and the consumer groups without a message since `time`. */
  private idleSince(time: number): string[] {
    const { lastConfirms, lastDeliveries } = this.ledger;
    const publishers = this.roster.publishers.flatMap(({ group }, publisher) =>
      (lastConfirms[publisher] ?? -1) > time ? [] : [`publisher ${publisher} of ${group} has no confirm`],
    );
    const receiving = this.roster.consumers
      .filter((_, consumer) => (lastDeliveries[consumer] ?? -1) > time)
      .map(({ group }) => group);
    const consumers = this.props.consumers
      .filter(({ group, start }) => start !== 'after publishing' && !receiving.includes(group))
      .map(({ group }) => `no message for ${group}`);
    return [...publishers, ...consumers];
  }

  private observer(): Observer {
    return {
      sent: (id) => {
        this.record({ kind: 'sent', at: this.now(), ...id });
      },
      confirmed: (id) => {
        this.record({ kind: 'confirmed', at: this.now(), ...id });
      },
      delivered: (consumer, id, redelivered) => {
        this.record({ kind: 'delivered', at: this.now(), consumer, ...id, redelivered });
      },
    };
  }

  private record(event: CheckerEvent): void {
    this.ledger.record(event);
  }

  private now(): number {
    return performance.now() - this.started;
  }
}

function sleep(seconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, seconds * 1000));
}
