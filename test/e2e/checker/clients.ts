import { Channel, Connection } from 'rabbitmq-client';
import { MessageId } from './message-id';

/** Where clients connect. */
export interface Site {
  /** `host:port`, e.g. one virtual IP or several brokers. A client tries the next one when one fails. */
  readonly endpoints: readonly string[];
  readonly username: string;
  readonly password: string;
  /** @default '/' */
  readonly vhost?: string;
}

/** A group of identical publishers. */
export interface PublisherGroup {
  readonly group: string;
  readonly site: Site;
  readonly count: number;
  /** @default the default exchange */
  readonly exchange?: string;
  /** Name of the queue when the exchange is the default one. */
  readonly routingKey: string;
  /** Rate of each publisher. @default 50 */
  readonly messagesPerSecond?: number;
  /** The only host behind the endpoints of the site. @default there are several */
  readonly pinnedTo?: string;
  /** @default true */
  readonly persistent?: boolean;
}

/** A group of identical consumers. */
export interface ConsumerGroup {
  readonly group: string;
  readonly site: Site;
  readonly count: number;
  readonly queue: string;
  /**
   * Consumers with the same audience share the messages. Each audience must receive every message.
   * @default 'all'
   */
  readonly audience?: string;
  /** Maximum number of unacknowledged messages per consumer. @default 100 */
  readonly prefetch?: number;
  /**
   * How long a RabbitMQ consumer waits before it acknowledges each message. A message counts as received only
   * then, so the broker must redeliver everything that a consumer held when its connection ended.
   * @default it acknowledges at once
   */
  readonly holdSeconds?: number;
  /**
   * How often a RabbitMQ consumer first drops its connection as soon as it gets messages. If it is the only
   * consumer of its queue, it gets the same messages each time.
   * @default 0
   */
  readonly crashes?: number;
  /** With `after publishing`, a backlog builds up before the consumers start. @default 'at once' */
  readonly start?: 'at once' | 'after publishing';
}

/** The events that clients report. */
export interface Observer {
  readonly sent: (id: MessageId) => void;
  readonly confirmed: (id: MessageId) => void;
  readonly delivered: (consumer: number, id: MessageId, redelivered: boolean) => void;
}

/** A publisher for any protocol. */
export interface IPublisher {
  /** Publishes until it is stopped. */
  publish(): Promise<void>;
  /** Stops sending new messages, but keeps resending unconfirmed ones. */
  finish(): void;
  /** Whether all sent messages are confirmed. */
  readonly finished: boolean;
  stop(): void;
}

/** A consumer for any protocol. */
export interface IConsumer {
  /** Consumes until it is stopped. */
  consume(): Promise<void>;
  stop(): void;
}

/** Creates the clients of a run. A client's number is its index in the roster. */
export interface IClientMaker {
  publisher(run: string, number: number, group: PublisherGroup, observer: Observer): IPublisher;
  consumer(run: string, number: number, group: ConsumerGroup, observer: Observer): IConsumer;
}

/**
 * When a server goes silent, a client sends a heartbeat after half of this time, which may reveal that the
 * connection is gone. After twice this time it closes a connection even if writes still succeed. With the
 * broker's default of 60, this would take minutes.
 */
const HEARTBEAT_SECONDS = 5;
const CONNECT_MILLISECONDS = 2000;
const BETWEEN_SESSIONS_MILLISECONDS = 50;

/** Uses one connection with one channel, for as long as they last. */
export type Session = (connection: Connection, channel: Channel) => Promise<void>;

/**
 * Runs one session after another until `stopped` returns true, each on a new connection. A session ends when
 * it returns or throws.
 */
export async function sessions(
  name: string,
  site: Site,
  stopped: () => boolean,
  session: Session,
): Promise<void> {
  const { endpoints, username, password, vhost = '/' } = site;
  for (let attempt = 0; !stopped(); attempt++) {
    const first = attempt % endpoints.length;
    const connection = new Connection({
      hosts: [...endpoints.slice(first), ...endpoints.slice(0, first)],
      username,
      password,
      vhost,
      connectionName: name,
      heartbeat: HEARTBEAT_SECONDS,
      connectionTimeout: CONNECT_MILLISECONDS,
      acquireTimeout: CONNECT_MILLISECONDS,
      retryLow: 50,
      retryHigh: 200,
    });
    // Errors are ignored here: a failure shows up as missing confirms or deliveries.
    connection.on('error', () => undefined);
    try {
      const channel = await within(CONNECT_MILLISECONDS, connection.acquire());
      channel.on('error', () => undefined);
      await session(connection, channel);
    } catch {
      // The next session begins from scratch.
    } finally {
      connection.unsafeDestroy();
    }
    await new Promise((resolve) => setTimeout(resolve, BETWEEN_SESSIONS_MILLISECONDS));
  }
}

/** @throws Error if `promise` has not settled within `milliseconds` */
export async function within<T>(milliseconds: number, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`no answer within ${milliseconds} ms`));
    }, milliseconds);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
