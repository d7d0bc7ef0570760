// RocketMQ clients that lose no messages. They connect through the proxies, resend each message until a
// broker confirms it, and acknowledge a received message only after the work.
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import {
  BaseClientOptions,
  MessageOptions,
  MessageView,
  Producer,
  SimpleConsumer,
} from 'rocketmq-client-nodejs';

/** The proxies' address and the user's credentials. */
export interface Login {
  /** `host:port` for gRPC. This client accepts only one address. */
  readonly endpoint: string;
  readonly user: string;
  readonly password: string;
}

/** How long a proxy may wait for messages when the queue is empty. */
const AWAIT_MILLISECONDS = 3000;
/** Slightly longer, because a proxy rejects a request that would time out before the wait ends. */
const REQUEST_MILLISECONDS = 5000;

const silence = (): undefined => undefined;
/** Logs only failures. The client's default logger writes everything to a file in the home folder. */
const LOGGER = { debug: silence, info: silence, warn: console.error, error: console.error };

/**
 * The address and credentials that `ROCKETMQ_ENDPOINT`, `ROCKETMQ_USER` and the file `ROCKETMQ_PASSWORD_FILE`
 * hold.
 * @throws Error when one is not set
 */
export function loginOfEnvironment(): Login {
  return {
    endpoint: setting('ROCKETMQ_ENDPOINT'),
    user: setting('ROCKETMQ_USER'),
    // The password is in a file, because other processes can read this one's environment.
    password: readFileSync(setting('ROCKETMQ_PASSWORD_FILE'), 'utf8').trim(),
  };
}

/** Options of every client of `topics`. */
export function optionsOf({ endpoint, user, password }: Login, ...topics: string[]): BaseClientOptions {
  return {
    endpoints: endpoint,
    namespace: '',
    sessionCredentials: { accessKey: user, accessSecret: password },
    logger: LOGGER,
    requestTimeout: REQUEST_MILLISECONDS,
    topics,
  };
}

/** Options of a consumer of one topic that declares its group, as `addConsumerGroup` made it. */
export function consumerOptionsOf(
  login: Login,
  topic: string,
  consumerGroup: string,
): ConstructorParameters<typeof SimpleConsumer>[0] {
  return {
    ...optionsOf(login, topic),
    consumerGroup,
    subscriptions: new Map([[topic, '*']]),
    awaitDuration: AWAIT_MILLISECONDS,
  };
}

/**
 * Sends a message until a broker confirms it, and returns the number of attempts. With more than one, there
 * may be duplicates.
 * @param giveUpMilliseconds should exceed the minute that a cluster needs after all replicas of a group fail
 * at once
 * @throws the last error on timeout, when the message may or may not be stored
 */
export async function send(
  producer: Producer,
  message: MessageOptions,
  giveUpMilliseconds = 120_000,
): Promise<number> {
  const deadline = Date.now() + giveUpMilliseconds;
  for (let attempt = 1; ; attempt += 1) {
    try {
      await producer.send(message);
      return attempt;
    } catch (error) {
      if (Date.now() >= deadline) throw error;
      await pause(Math.min(20 * attempt, 500));
    }
  }
}

/**
 * Processes messages while `goesOn`. A message is redelivered after `invisibleMilliseconds` if its work
 * throws, its consumer dies or its acknowledgement is lost, so the work must tolerate duplicates.
 */
export async function consume(
  consumer: SimpleConsumer,
  work: (message: MessageView) => Promise<void> | void,
  goesOn: () => boolean,
  invisibleMilliseconds = 10_000,
): Promise<void> {
  while (goesOn()) {
    try {
      const messages = await consumer.receive(32, invisibleMilliseconds);
      await Promise.all(
        messages.map(async (message) => {
          await work(message);
          await consumer.ack(message);
        }),
      );
    } catch {
      // A proxy or a broker is unreachable.
      await pause(100);
    }
  }
}

/** @throws Error when the variable is not set */
function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined || value === '')
    throw new Error(`${name} must be set: see the README beside this file`);
  return value;
}
