import { assertThresholds } from '../../core/config/thresholds';
import { ErrorSubject } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { assertInteger } from '../../core/model/options/values';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { OPTIONS } from '../options.generated';
import { assertConsumerGroupName } from './names';

/** Thresholds at which `Monitoring` alerts about a consumer group. */
export interface RocketMqConsumerGroupAlarm {
  /**
   * Unconsumed messages over all its topics, counted even if no consumer is connected.
   *
   * Retries count too. A group that has never committed an offset has no lag.
   *
   * Each master reports the lag every 30 s.
   * @default no alert
   */
  readonly consumerLag?: number;
  /** Its dead letters that are still stored, and that no consumer has read. @default no alert */
  readonly deadLetters?: number;
}

/**
 * Settings of consumers that share the messages of topics.
 * The defaults hold for a new group; an existing one keeps what is left out.
 */
export interface RocketMqConsumerGroupOptions extends RemovalOptions {
  /**
   * How often a message is redelivered to gRPC consumers before it becomes a dead letter, 0 to 10,000.
   * Remoting consumers, Spring's listeners included, ignore it: set their `maxReconsumeTimes` instead.
   * @default 16
   */
  readonly retries?: number;
  /**
   * Whether gRPC consumers get each message only after the one before it in its queue, in all topics of the
   * group. After its last retry, a failed message becomes a dead letter and the consumer moves on.
   * @default true if a grant lets it read a FIFO topic, also for an existing group, and otherwise false
   */
  readonly ordered?: boolean;
  /** Alert thresholds, if `Monitoring` watches the cluster. A change affects no broker. @default no alerts */
  readonly alarm?: RocketMqConsumerGroupAlarm;
}

/** A consumer group as the nodes get it, with only the options that the code sets. */
export interface ConsumerGroupDeclaration extends Omit<RocketMqConsumerGroupOptions, 'alarm'> {
  readonly name: string;
}

/** Checks a consumer group. @throws ValidationError for a bad name or option */
export function consumerGroupDeclaration(
  subject: ErrorSubject,
  name: string,
  options: RocketMqConsumerGroupOptions,
): ConsumerGroupDeclaration {
  assertOptions(subject, options, OPTIONS.RocketMqConsumerGroupOptions);
  assertConsumerGroupName(subject, name);
  assertThresholds(subject, options.alarm, OPTIONS.RocketMqConsumerGroupAlarm);
  const { retries, ordered } = options;
  if (retries !== undefined) assertInteger(subject, `retries of consumer group ${name}`, retries, 0, 10_000);
  return { name, ...omitUndefined({ retries, ordered }), ...removalOf(subject, options) };
}
