import { assertThresholds } from '../../core/config/thresholds';
import { assertInteger } from '../../core/config/values';
import { ErrorSubject } from '../../core/model/errors';
import { assertOptions, defined } from '../../core/model/options';
import { assertConsumerGroupName } from './names';
import { removalOf, RemovalOptions } from '../../core/model/removal-policy';
import { OPTIONS } from '../options.generated';

/** Counts at which `Monitoring` tells of a consumer group. */
export interface RocketMqConsumerGroupAlarm {
  /** Messages of all its topics that it has yet to consume. @default no alert */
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
  /** Whether a message waits for the one before it; for topics of type FIFO. @default false */
  readonly ordered?: boolean;
  /** Takes effect in a watched cluster. A change touches no broker. @default no alerts */
  readonly alarm?: RocketMqConsumerGroupAlarm;
}

/** A consumer group as the nodes get it, with only the options that the code names. */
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
  return { name, ...defined({ retries, ordered }), ...removalOf(subject, options) };
}
