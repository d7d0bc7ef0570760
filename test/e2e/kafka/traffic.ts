import { randomUUID } from 'node:crypto';
import { defined } from '../../../lib/core/model/options';
import { eventually } from '../../../scripts/command';
import { Observer } from '../checker/clients';
import { Ledger } from '../checker/ledger';
import { ClientProcess, KafkaLogin } from './client-process';
import { passOn } from './kafka-clients';

const GROUP = 'publishers';
const PATIENCE_SECONDS = 120;

/** Tells what became of steady traffic. */
export interface TrafficResult {
  readonly acknowledged: number;
  /** Acknowledged messages that the topic lacks in the end. */
  readonly lost: number;
  /** Further copies of messages in the topic. */
  readonly duplicates: number;
  /** Longest time between two acknowledgements of one publisher. */
  readonly longestWaitSeconds: number;
}

/** Sets how much is sent. */
export interface TrafficOptions {
  /** Publisher N keeps to partition N. @default 3 */
  readonly publishers?: number;
  /** Counts for each publisher. @default 10 */
  readonly messagesPerSecond?: number;
}

/** Numbered messages that flow while a test changes a cluster. The user must be allowed to write and read the topic. */
export class KafkaTraffic {
  private readonly run = randomUUID().slice(0, 8);
  private readonly ledger: Ledger;
  private readonly clients: ClientProcess;

  private constructor(
    login: KafkaLogin,
    private readonly topic: string,
    { publishers = 3, messagesPerSecond = 10 }: TrafficOptions,
  ) {
    this.ledger = new Ledger({
      publishers: Array.from({ length: publishers }, () => ({ group: GROUP })),
      consumers: [{ group: 'reader', audience: 'all' }],
    });
    const observer = this.observer();
    this.clients = new ClientProcess(login, {
      hear: (line) => {
        passOn(line, observer);
      },
    });
    for (let number = 0; number < publishers; number++)
      this.clients.tell('publish', number, this.run, topic, messagesPerSecond);
  }

  /** Starts the traffic, and waits for an acknowledgement to each publisher. @throws Error with the client's log */
  public static async start(
    login: KafkaLogin,
    topic: string,
    options: TrafficOptions = {},
  ): Promise<KafkaTraffic> {
    const traffic = new KafkaTraffic(login, topic, options);
    await traffic.flows().catch(async (error: unknown) => {
      await traffic.clients.close();
      throw error;
    });
    return traffic;
  }

  /** Waits for one more acknowledgement to each publisher, then reads the whole topic back. Ends the client. */
  public async stop(): Promise<TrafficResult> {
    try {
      await this.flows();
      this.ledger.record({ kind: 'publishing ends', at: performance.now() });
      this.clients.tell('finish');
      await eventually('the last acknowledgements', PATIENCE_SECONDS, () =>
        Promise.resolve(this.ledger.findings().unconfirmed === 0 ? true : undefined),
      );
      await this.clients.mustDo('read', 0, this.run, this.topic);
    } finally {
      await this.clients.close();
    }
    const { confirmed, lost, duplicates, calm } = this.ledger.findings();
    return {
      acknowledged: confirmed,
      lost,
      duplicates: duplicates.resent + duplicates.unmarked,
      longestWaitSeconds: Math.round(calm.get(GROUP) ?? 0) / 1000,
    };
  }

  private flows(): Promise<true> {
    const since = performance.now();
    return eventually('an acknowledgement to each publisher', PATIENCE_SECONDS, () =>
      this.ledger.lastConfirms.every((time) => time > since)
        ? Promise.resolve(true)
        : Promise.reject(new Error(this.clients.log)),
    );
  }

  private observer(): Observer {
    return {
      sent: (id) => {
        this.ledger.record({ kind: 'sent', at: performance.now(), ...id });
      },
      confirmed: (id) => {
        this.ledger.record({ kind: 'confirmed', at: performance.now(), ...id });
      },
      delivered: (consumer, id, redelivered) => {
        this.ledger.record({ kind: 'delivered', at: performance.now(), consumer, ...id, redelivered });
      },
    };
  }
}

/** Tells what came of messages that were sent and read back. */
export interface RoundTrip {
  readonly sent: number;
  readonly read: number;
  /** The client's exception, e.g. `TopicAuthorizationException: …` or `SaslAuthenticationException: …`. */
  readonly error?: string;
}

/** Sets how many messages make a round trip, and who reads them. */
export interface RoundTripOptions {
  /** @default 6 */
  readonly count?: number;
  /** Consumer group in which the reader commits its offsets. @default none */
  readonly group?: string;
}

/** Sends messages to all partitions in turn, and reads them back. */
export async function roundTrip(
  login: KafkaLogin,
  topic: string,
  { count = 6, group }: RoundTripOptions = {},
): Promise<RoundTrip> {
  const clients = new ClientProcess(login);
  const { lines, error } = await clients.job(
    'exchange',
    topic,
    count,
    ...(group === undefined ? [] : [group]),
  );
  await clients.close();
  const told = (what: string): number =>
    Number(lines.find((line) => line.startsWith(what))?.split(' ')[1] ?? 0);
  return { sent: told('sent'), read: told('read'), ...defined({ error }) };
}
