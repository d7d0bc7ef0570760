import { setTimeout as sleep } from 'node:timers/promises';
import { createSentinel, RedisClient } from '@redis/client';
import {
  ConsumerGroup,
  IClientMaker,
  IConsumer,
  IPublisher,
  Observer,
  PublisherGroup,
  Site,
  within,
} from '../checker/clients';
import { formatId, parseId } from '../checker/message-id';

/**
 * The publishers of this group ask the sentinels for the primary. The endpoints of their site are the
 * sentinels.
 */
export const SENTINEL_CLIENTS = 'sentinel clients';
export const WRITES_PER_SECOND = 50;

/** After this time a client considers its server dead. */
const ANSWER_MILLISECONDS = 1000;
/**
 * A Sentinel client follows a failover by itself, so it is replaced only after this long without a confirm.
 */
const TIMEOUT_MILLISECONDS = 5000;
const WAIT_MILLISECONDS = 700;
const RETRY_MILLISECONDS = 100;

/** Builds the client class once. `createClient` would rebuild it, with all commands, for most connections. */
const newClient = RedisClient.factory();

/** How many of the two replicas must have a write, according to `WAIT`, before it counts as confirmed. */
const REPLICAS = { primary: 0, replica: 1, 'all replicas': 2 };
export type Confirmation = keyof typeof REPLICAS;

/** A client of the library, with or without sentinels. */
interface Connection {
  readonly connect: () => Promise<unknown>;
  /** Sends commands in one pipeline. The library retries a pipeline only as a whole. */
  readonly send: (commands: readonly string[][]) => Promise<readonly unknown[]>;
  readonly destroy: () => unknown;
  /** Returns `host:port` of the sentinel that the client listens to now. */
  readonly sentinel?: () => string | undefined;
}

/**
 * The checker's Valkey clients. A message is an entry in a list, and a consumer reads the whole list once.
 */
export class ValkeyClients implements IClientMaker {
  public constructor(
    private readonly primaryName: string,
    private readonly confirmation: Confirmation,
  ) {}

  public publisher(run: string, number: number, group: PublisherGroup, observer: Observer): IPublisher {
    const { site, routingKey, messagesPerSecond = WRITES_PER_SECOND } = group;
    const state = { finishing: false, stopped: false, waiting: false, sequence: 0 };
    const knowsSentinels = group.group === SENTINEL_CLIENTS;
    const timeout = knowsSentinels ? TIMEOUT_MILLISECONDS : ANSWER_MILLISECONDS;
    const write = async (connection: Connection): Promise<void> => {
      await within(timeout, connection.connect());
      let deadline = performance.now() + timeout;
      while (!state.stopped && performance.now() < deadline) {
        const id = { publisher: number, sequence: state.sequence };
        state.waiting = true;
        observer.sent(id);
        const appending = this.append(connection, `${routingKey}:${run}`, formatId(run, id));
        if (await within(deadline - performance.now(), appending)) {
          observer.confirmed(id);
          state.waiting = false;
          state.sequence += 1;
          await sleep(1000 / messagesPerSecond);
          deadline = performance.now() + timeout;
          state.stopped ||= state.finishing;
        } else if (knowsSentinels) await sleep(RETRY_MILLISECONDS);
        else return;
      }
    };
    return {
      publish: async () => {
        for (let first = 0; !state.stopped;) {
          const connection = knowsSentinels ? viaSentinels(site, this.primaryName, first) : direct(site);
          // Errors are ignored here: a failure shows up as a missing confirm.
          await write(connection).catch(() => undefined);
          // Try the next sentinel after the last one used, which may not be the one that the library started
          // with.
          const last = site.endpoints.indexOf(connection.sentinel?.() ?? '');
          first = ((last < 0 ? first : last) + 1) % site.endpoints.length;
          drop(connection);
          await sleep(RETRY_MILLISECONDS);
        }
      },
      finish: () => (state.finishing = true),
      get finished() {
        return !state.waiting;
      },
      stop: () => (state.stopped = true),
    };
  }

  public consumer(run: string, number: number, group: ConsumerGroup, observer: Observer): IConsumer {
    return {
      consume: async () => {
        const entries = await ask(group.site, 'LRANGE', `${group.queue}:${run}`, '0', '-1');
        for (const entry of entries as readonly string[]) {
          const id = parseId(run, entry);
          if (id !== undefined) observer.delivered(number, id, false);
        }
      },
      stop: () => undefined,
    };
  }

  /**
   * Returns whether the write is confirmed. `WAIT` applies to its own connection, so it is sent with the
   * write.
   */
  private append(connection: Connection, key: string, entry: string): Promise<boolean> {
    const needed = REPLICAS[this.confirmation];
    const wait = needed > 0 ? [['WAIT', String(needed), String(WAIT_MILLISECONDS)]] : [];
    return connection.send([['RPUSH', key, entry], ...wait]).then(
      ([, replicas = 0]) => Number(replicas) >= needed,
      () => false,
    );
  }
}

/** Sends one command to the first endpoint of a site, on a new connection. */
export async function ask(site: Site, ...command: string[]): Promise<unknown> {
  const connection = direct(site);
  try {
    await within(5 * ANSWER_MILLISECONDS, connection.connect());
    const [answer] = await within(5 * ANSWER_MILLISECONDS, connection.send([command]));
    return answer;
  } finally {
    drop(connection);
  }
}

function direct({ endpoints: [endpoint = ''], username, password }: Site): Connection {
  const socket = { ...nodeOf(endpoint), reconnectStrategy: false } as const;
  const client = newClient({ socket, username, password }).on('error', () => undefined);
  return {
    connect: () => client.connect(),
    send: (commands) => {
      const pipeline = client.multi();
      for (const command of commands) pipeline.addCommand(command);
      return pipeline.execAsPipeline();
    },
    destroy: () => {
      client.destroy();
    },
  };
}

/**
 * Starts with the sentinel at `first`. The choice matters, because a sentinel that is cut off together with
 * the old primary still reports that primary.
 */
function viaSentinels({ endpoints, username, password }: Site, name: string, first: number): Connection {
  const options = { username, password, socket: { connectTimeout: ANSWER_MILLISECONDS } };
  const client = createSentinel({
    name,
    sentinelRootNodes: [...endpoints.slice(first), ...endpoints.slice(0, first)].map(nodeOf),
    nodeClientOptions: options,
    sentinelClientOptions: options,
  }).on('error', () => undefined);
  return {
    connect: () => client.connect(),
    send: (commands) => {
      const pipeline = client.multi();
      for (const command of commands) pipeline.addCommand(false, command);
      return pipeline.execAsPipeline();
    },
    destroy: () => client.destroy(),
    sentinel: () => {
      const node = client.getSentinelNode();
      return node && `${node.host}:${node.port}`;
    },
  };
}

/**
 * Destroys a connection without waiting, because the server may be frozen. Ignores the error of a connection
 * that is already closed.
 */
function drop(connection: Connection): void {
  Promise.resolve()
    .then(connection.destroy)
    .catch(() => undefined);
}

function nodeOf(endpoint: string): { host: string; port: number } {
  const [host = '', port] = endpoint.split(':');
  return { host, port: Number(port) };
}
