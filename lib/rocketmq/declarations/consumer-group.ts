import { assertInteger } from '../../core/config/values';
import { ErrorSubject } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options';
import { assertConsumerGroupName } from './names';
import { OPTIONS } from '../options.generated';

/** Settings of consumers that share the messages of topics. */
export interface RocketMqConsumerGroupOptions {
  /** How often a message is redelivered before it becomes a dead letter, 0 to 10,000. @default 16 */
  readonly retries?: number;
  /** Whether a message waits for the one before it; for topics of type FIFO. @default false */
  readonly ordered?: boolean;
}

/** A consumer group as the nodes make it. */
export interface ConsumerGroupDeclaration {
  readonly name: string;
  readonly retries: number;
  readonly ordered: boolean;
}

/** Checks a consumer group and fills in its defaults. @throws ValidationError for a bad name or option */
export function consumerGroupDeclaration(
  subject: ErrorSubject,
  name: string,
  options: RocketMqConsumerGroupOptions,
): ConsumerGroupDeclaration {
  assertOptions(subject, options, OPTIONS.RocketMqConsumerGroupOptions);
  assertConsumerGroupName(subject, name);
  const { retries = 16, ordered = false } = options;
  assertInteger(subject, `retries of consumer group ${name}`, retries, 0, 10_000);
  return { name, retries, ordered };
}
