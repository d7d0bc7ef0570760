import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { DefinitionValue, DefinitionValues, QueueDefinition } from '../config/definitions';
import { assertCount, MAX_COUNT, MAX_MILLISECONDS } from '../numbers';
import { OPTIONS } from '../options.generated';
import { RabbitMqVersion } from '../versions/version';
import { assertArguments } from './arguments';
import { DeclarationHost } from './declarations';
import { assertDeclarableName, assertText } from './entity-name';
import { QueueAlarm } from './queue-alarm';
import { IVhost, QUEUE_TYPES, QueueType, resolveVhost } from './vhost';

/**
 * Options of a queue. Each one lists the queue types that support it; other types and versions reject it.
 *
 * Most options are named after their argument, without `x-` and with a unit: `messageTtlMilliseconds` sets
 * `x-message-ttl`, and `maxLength` sets `x-max-length`. These are named differently:
 * - `type`: `x-queue-type`
 * - `lazy`: `x-queue-mode`
 * - `leaderLocator`: `x-queue-leader-locator`
 * - `initialGroupSize`: `x-quorum-initial-group-size`, or `x-initial-cluster-size` for a stream
 * - `maxSegmentSizeBytes`: `x-stream-max-segment-size-bytes`
 * - `filterSizeBytes`: `x-stream-filter-size-bytes`
 *
 * An unset option sets no argument. Generated policies supply the defaults of `deliveryLimit`, `overflow` and
 * `deadLetterStrategy`, and yield to a policy that has the same key.
 */
export interface QueueOptions extends RemovalOptions {
  /** Vhost of the queue. @default '/' */
  readonly vhost?: IVhost | string;
  /**
   * Quorum queues have a replica on every node, classic queues live on one node.
   *
   * A stream's consumer chooses its own offset, with `x-stream-offset`.
   * @default 'quorum'
   */
  readonly type?: QueueType;
  /** Survives a restart; classic only, others always do. @default true */
  readonly durable?: boolean;
  /** Deleted with its last consumer; classic only. @default false */
  readonly autoDelete?: boolean;
  /**
   * Highest priority of a message, 1 to 255; classic only. Each costs memory, so RabbitMQ advises at most 10.
   * @default no priorities
   */
  readonly maxPriority?: number;
  /** Keeps messages on disk; classic, until 3.11 (later all classic queues do). @default false */
  readonly lazy?: boolean;
  /** Messages older than this are dropped or dead-lettered; classic and quorum. @default none */
  readonly messageTtlMilliseconds?: number;
  /** Time without use after which the queue is deleted; classic and quorum. @default never */
  readonly expiresMilliseconds?: number;
  /**
   * Declared exchange of the same vhost for rejected, expired and overflowing messages; classic and quorum.
   * `''` is the default exchange.
   * @default none: such messages are dropped
   */
  readonly deadLetterExchange?: string;
  /** Routing key of dead letters. @default the message's own */
  readonly deadLetterRoutingKey?: string;
  /**
   * Whether dead letters may be lost in transit; quorum only. With `at-least-once`, a dead letter stays in
   * this queue until a target queue has confirmed it, also while it has no route.
   * @default 'at-least-once', or 'at-most-once' with `overflow: 'drop-head'`
   */
  readonly deadLetterStrategy?: 'at-most-once' | 'at-least-once';
  /** Number of messages; classic and quorum. @default unlimited */
  readonly maxLength?: number;
  /** Size of all messages. @default unlimited */
  readonly maxLengthBytes?: number;
  /** Behaviour when the queue is full; `reject-publish-dlx` is for classic only. @default 'reject-publish' */
  readonly overflow?: 'drop-head' | 'reject-publish' | 'reject-publish-dlx';
  /**
   * Redeliveries before a message is dropped or dead-lettered; quorum only. From 4.0, -1 means no limit. From
   * 4.3, a return by `basic.nack` does not count.
   *
   * `basic.reject` and a consumer's crash count in every series. From 4.3, a message that is always nacked
   * returns forever, and blocks a consumer with a prefetch of 1.
   * @default none, or 20 from 4.0 for a queue with a dead letter exchange
   */
  readonly deliveryLimit?: number;
  /**
   * How long a consumer may leave a message unacknowledged before the broker redelivers it. Before 4.3 the
   * minimum is 60,000, because brokers check once a minute. Quorum from 3.12, classic from 3.12 to 4.2.
   * @default the broker's own, 1,800,000
   */
  readonly consumerTimeoutMilliseconds?: number;
  /** One consumer at a time; classic and quorum. @default false */
  readonly singleActiveConsumer?: boolean;
  /**
   * Where a new queue's leader is placed; classic from 4.0. `client-local` uses the node on which it is
   * declared. `balanced` spreads queues over the nodes, though only roughly within one deploy.
   * @default 'client-local'
   */
  readonly leaderLocator?: 'client-local' | 'balanced';
  /**
   * Initial number of replicas, at most the number of nodes; quorum and stream. A client that also declares
   * the queue must pass the same number. A deploy then gives a quorum queue a replica on every node.
   * @default all nodes
   */
  readonly initialGroupSize?: number;
  /** Messages older than this may be deleted; stream only. @default none */
  readonly maxAgeSeconds?: number;
  /** Size of a segment file, 1 to 3,000,000,000; stream only. @default 500,000,000 */
  readonly maxSegmentSizeBytes?: number;
  /** Size of the filter in each chunk, 16 to 255; stream, from 3.13. @default 16 */
  readonly filterSizeBytes?: number;
  /** Further arguments by their AMQP names. @default none */
  readonly arguments?: DefinitionValues;
  /** Thresholds of alerts; classic and quorum. Changing them does not affect the brokers. @default none */
  readonly alarm?: QueueAlarm;
}

interface Rule {
  /** AMQP name of the argument. */
  readonly argument: string;
  readonly types: readonly QueueType[];
  /** Converts the checked value of the option to the value of the argument. */
  readonly render?: (value: DefinitionValue) => DefinitionValue;
  readonly check?: (
    subject: ErrorSubject,
    name: string,
    value: never,
    host: DeclarationHost,
    type: QueueType,
  ) => void;
}

type ArgumentOption = Exclude<
  keyof QueueOptions,
  'vhost' | 'type' | 'durable' | 'autoDelete' | 'arguments' | 'removalPolicy' | 'alarm'
>;

const LOCAL: readonly QueueType[] = ['classic', 'quorum'];
const ALL: readonly QueueType[] = ['classic', 'quorum', 'stream'];

const count =
  (min: number, max = MAX_COUNT): NonNullable<Rule['check']> =>
  (subject, name, value) => {
    assertCount(subject, name, value, min, max);
  };

/** The arguments in the order in which they are checked. */
const RULES: Readonly<Record<ArgumentOption, Rule>> = {
  maxPriority: { argument: 'x-max-priority', types: ['classic'], check: count(1, 255) },
  lazy: {
    argument: 'x-queue-mode',
    types: ['classic'],
    render: (lazy) => (lazy === true ? 'lazy' : 'default'),
    check: (subject, name, _value, { version }) => {
      if (version.lazyQueues) return;
      throw new ValidationError(
        subject,
        `${name} is supported only up to RabbitMQ 3.11, got version ${version.toString()}: leave it out, classic queues keep messages on disk`,
      );
    },
  },
  messageTtlMilliseconds: { argument: 'x-message-ttl', types: LOCAL, check: count(0, MAX_MILLISECONDS) },
  expiresMilliseconds: { argument: 'x-expires', types: LOCAL, check: count(1, MAX_MILLISECONDS) },
  deadLetterExchange: { argument: 'x-dead-letter-exchange', types: LOCAL, check: assertText },
  deadLetterRoutingKey: { argument: 'x-dead-letter-routing-key', types: LOCAL, check: assertText },
  deadLetterStrategy: {
    argument: 'x-dead-letter-strategy',
    types: ['quorum'],
    check: (subject, name, value) => {
      assertOneOf(subject, name, value, ['at-most-once', 'at-least-once']);
    },
  },
  maxLength: { argument: 'x-max-length', types: LOCAL, check: count(0) },
  maxLengthBytes: { argument: 'x-max-length-bytes', types: ALL, check: count(0) },
  overflow: {
    argument: 'x-overflow',
    types: LOCAL,
    check: (subject, name, value, _host, type) => {
      assertOneOf(subject, name, value, ['drop-head', 'reject-publish', 'reject-publish-dlx']);
      if (type !== 'quorum' || value !== 'reject-publish-dlx') return;
      throw new ValidationError(
        subject,
        `${name} reject-publish-dlx is for classic queues only, got type quorum: use reject-publish`,
      );
    },
  },
  deliveryLimit: {
    argument: 'x-delivery-limit',
    types: ['quorum'],
    check: (subject, name, value, { version }) => {
      assertCount(subject, name, value, version.defaultDeliveryLimit === undefined ? 0 : -1);
    },
  },
  consumerTimeoutMilliseconds: {
    argument: 'x-consumer-timeout',
    types: LOCAL,
    check: (subject, name, value, { version }, type) => {
      assertCount(subject, name, value, version.consumerTimeoutFloorMilliseconds, MAX_MILLISECONDS);
      assertSince(subject, name, version, [3, 12]);
      if (type === 'quorum' || !version.isAtLeast(4, 3)) return;
      throw new ValidationError(
        subject,
        `${name} of classic queues is supported only up to RabbitMQ 4.2, got version ${version.toString()}: leave it out or use type quorum`,
      );
    },
  },
  singleActiveConsumer: { argument: 'x-single-active-consumer', types: LOCAL },
  leaderLocator: {
    argument: 'x-queue-leader-locator',
    types: ALL,
    check: (subject, name, value, host, type) => {
      assertOneOf(subject, name, value, ['client-local', 'balanced']);
      if (type === 'classic') assertSince(subject, `${name} of classic queues`, host.version, [4, 0]);
    },
  },
  initialGroupSize: {
    argument: 'x-quorum-initial-group-size',
    types: ['quorum', 'stream'],
    check: (subject, name, value, { nodes }) => {
      assertCount(subject, name, value, 1, nodes);
    },
  },
  maxAgeSeconds: {
    argument: 'x-max-age',
    types: ['stream'],
    render: (seconds) => `${seconds}s`,
    check: count(1, MAX_MILLISECONDS / 1000),
  },
  maxSegmentSizeBytes: {
    argument: 'x-stream-max-segment-size-bytes',
    types: ['stream'],
    check: count(1, 3_000_000_000),
  },
  filterSizeBytes: {
    argument: 'x-stream-filter-size-bytes',
    types: ['stream'],
    check: (subject, name, value, { version }) => {
      assertCount(subject, name, value, 16, 255);
      assertSince(subject, name, version, [3, 13]);
    },
  },
};

const ARGUMENT_OPTIONS = Object.keys(RULES) as ArgumentOption[];
/** The option of each argument that has one. */
export const OPTION_OF_ARGUMENT: Readonly<Record<string, string>> = {
  'x-queue-type': 'type',
  'x-initial-cluster-size': 'initialGroupSize',
  ...Object.fromEntries(ARGUMENT_OPTIONS.map((option) => [RULES[option].argument, option])),
};

/**
 * Checks a queue and returns its definition.
 * @throws ValidationError for a bad name, or a setting that the type or the version does not support
 */
export function queueDefinition(
  subject: ErrorSubject,
  host: DeclarationHost,
  name: string,
  options: QueueOptions,
): QueueDefinition {
  assertOptions(subject, options, OPTIONS.QueueOptions);
  const { type = 'quorum', durable = true, autoDelete = false } = options;
  assertDeclarableName(subject, 'name', name);
  assertOneOf(subject, 'type', type, QUEUE_TYPES);
  assertLifetime(subject, host.version, type, durable, autoDelete);
  assertArguments(subject, options.arguments ?? {}, OPTION_OF_ARGUMENT);
  assertStorage(subject, host.version, type, options.arguments ?? {});
  const values: Record<string, DefinitionValue> = { ...options.arguments, 'x-queue-type': type };
  for (const option of ARGUMENT_OPTIONS) {
    const value = options[option];
    if (value === undefined) continue;
    const rule = RULES[option];
    assertTypeHas(subject, host.version, type, option);
    rule.check?.(subject, option, value as never, host, type);
    values[argumentOf(option, type)] = rule.render === undefined ? value : rule.render(value);
  }
  assertDeadLettering(subject, options);
  const vhost = resolveVhost(subject, options.vhost);
  return { vhost, name, durable, auto_delete: autoDelete, arguments: values, ...removalOf(subject, options) };
}

function argumentOf(option: ArgumentOption, type: QueueType): string {
  return option === 'initialGroupSize' && type === 'stream'
    ? 'x-initial-cluster-size'
    : RULES[option].argument;
}

function assertSince(
  subject: ErrorSubject,
  what: string,
  version: RabbitMqVersion,
  series: readonly [number, number],
): void {
  if (version.isAtLeast(...series)) return;
  throw new ValidationError(
    subject,
    `${what} comes with RabbitMQ ${series.join('.')}, got version ${version.toString()}: leave it out`,
  );
}

function assertLifetime(
  subject: ErrorSubject,
  version: RabbitMqVersion,
  type: QueueType,
  durable: boolean,
  autoDelete: boolean,
): void {
  if (type !== 'classic' && !durable) {
    throw new ValidationError(
      subject,
      `durable must be true for a ${type} queue, got false: use type classic`,
    );
  }
  if (type !== 'classic' && autoDelete) {
    throw new ValidationError(
      subject,
      `autoDelete must be false for a ${type} queue, got true: use expiresMilliseconds or type classic`,
    );
  }
  if (!durable && !version.transientQueues) {
    throw new ValidationError(
      subject,
      `durable must be true for RabbitMQ 4.3 and later, got false with version ${version.toString()}: use expiresMilliseconds`,
    );
  }
}

/**
 * Rejects storage that the version does not support. A broker does not start with a queue that it cannot
 * create.
 */
function assertStorage(
  subject: ErrorSubject,
  version: RabbitMqVersion,
  type: QueueType,
  values: DefinitionValues,
): void {
  const storage = values['x-queue-version'];
  if (storage !== undefined && type !== 'classic' && version.isAtLeast(4, 0)) {
    throw new ValidationError(
      subject,
      `argument x-queue-version is for classic queues, got type ${type}: leave it out`,
    );
  }
  if (storage === undefined || version.classicQueueVersions.some((known) => known === storage)) return;
  throw new ValidationError(
    subject,
    `argument x-queue-version must be ${version.classicQueueVersions.join(' or ')} for RabbitMQ ${version.toString()}, ` +
      `got ${JSON.stringify(storage)}: leave it out`,
  );
}

function assertTypeHas(
  subject: ErrorSubject,
  version: RabbitMqVersion,
  type: QueueType,
  option: ArgumentOption,
): void {
  const { types } = RULES[option];
  if (types.includes(type)) return;
  if (option === 'maxPriority' && type === 'quorum') {
    const levels = version.quorumPriorityLevels;
    throw new ValidationError(
      subject,
      levels === 0
        ? `quorum queues have no priorities before RabbitMQ 4.0, got maxPriority with version ${version.toString()}: use type classic or a later version`
        : `quorum queues of RabbitMQ ${version.line} have ${levels} priorities without maxPriority: leave it out or use type classic`,
    );
  }
  throw new ValidationError(
    subject,
    `${option} is for ${types.join(' and ')} queues, got type ${type}: leave it out or use type ${types.join(' or ')}`,
  );
}

function assertDeadLettering(subject: ErrorSubject, options: QueueOptions): void {
  const { deadLetterExchange, deadLetterRoutingKey, deadLetterStrategy, overflow } = options;
  if (deadLetterExchange === undefined && deadLetterRoutingKey !== undefined) {
    throw new ValidationError(
      subject,
      `deadLetterRoutingKey needs deadLetterExchange, got "${deadLetterRoutingKey}" alone: add the exchange`,
    );
  }
  if (deadLetterStrategy !== 'at-least-once') return;
  if (deadLetterExchange === undefined || (overflow ?? 'reject-publish') !== 'reject-publish') {
    throw new ValidationError(
      subject,
      'deadLetterStrategy at-least-once needs deadLetterExchange and overflow reject-publish, ' +
        `got ${deadLetterExchange === undefined ? 'no exchange' : `overflow ${overflow}`}: the broker would use at-most-once`,
    );
  }
}
