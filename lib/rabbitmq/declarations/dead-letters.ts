import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { omitUndefined } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { QueueDefinition } from '../config/definitions';
import { assertText } from './entity-name';

/** Options for dead-lettering. */
export interface DeadLetterOptions {
  /** Routing key of dead letters; for an exchange only. @default the message's own */
  readonly routingKey?: string;
  /**
   * Whether dead letters may be lost in transit; quorum queues only. See `QueueOptions.deadLetterStrategy`.
   * @default 'at-least-once'
   */
  readonly strategy?: 'at-most-once' | 'at-least-once';
}

/** Where the dead letters of a queue go. */
export interface DeadLetters extends DeadLetterOptions {
  readonly exchange: string;
}

/**
 * Returns `queue` with the arguments for its dead letters.
 * @throws ValidationError for a stream, a second target, or a strategy that the queue cannot follow
 */
export function withDeadLetters(
  subject: ErrorSubject,
  queue: QueueDefinition,
  { exchange, routingKey, strategy }: DeadLetters,
): QueueDefinition {
  const {
    'x-queue-type': type,
    'x-dead-letter-exchange': existing,
    'x-overflow': overflow,
  } = queue.arguments;
  if (type === 'stream') {
    throw new ValidationError(
      subject,
      'dead letters are for classic and quorum queues, got a stream: use type quorum',
    );
  }
  if (existing !== undefined) {
    throw new ValidationError(
      subject,
      `a queue can have only one dead letter target, and this one already has exchange ${JSON.stringify(existing)}: keep one of the two`,
    );
  }
  if (routingKey !== undefined) assertText(subject, 'routingKey', routingKey);
  if (strategy !== undefined) assertOneOf(subject, 'strategy', strategy, ['at-most-once', 'at-least-once']);
  if (strategy !== undefined && type !== 'quorum') {
    throw new ValidationError(
      subject,
      'strategy is for quorum queues, got type classic: leave it out or use type quorum',
    );
  }
  const keeps = strategy === 'at-least-once';
  if (keeps && overflow !== undefined && overflow !== 'reject-publish') {
    throw new ValidationError(
      subject,
      `strategy at-least-once needs overflow reject-publish, got ${overflow}: leave overflow out`,
    );
  }
  const values = omitUndefined({
    'x-dead-letter-exchange': exchange,
    'x-dead-letter-routing-key': routingKey,
    'x-dead-letter-strategy': strategy,
    'x-overflow': keeps ? 'reject-publish' : undefined,
  });
  return { ...queue, arguments: { ...queue.arguments, ...values } };
}
