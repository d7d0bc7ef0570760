import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { BindingDefinition, DefinitionValues } from '../config/definitions';
import { OPTIONS } from '../options.generated';
import { assertArguments } from './arguments';
import { assertText } from './entity-name';
import { IVhost, QueueType, resolveVhost } from './vhost';

/** A route from an exchange to a queue or to another exchange. */
export interface BindingOptions {
  /** Vhost of the source and the destination. @default '/' */
  readonly vhost?: IVhost | string;
  /** A declared exchange, or a built-in one such as `amq.topic`. `amq.rabbitmq.event` needs its plugin. */
  readonly source: string;
  /** A declared queue or exchange. */
  readonly destination: string;
  /** Whether `destination` is a queue or an exchange. @default 'queue' */
  readonly destinationType?: 'queue' | 'exchange';
  /** Routing key, or a pattern for a topic exchange. @default '' */
  readonly routingKey?: string;
  /** For exchanges that route by headers: `x-match` and the headers. @default none */
  readonly arguments?: DefinitionValues;
}

const DESTINATION_TYPES: readonly string[] = ['queue', 'exchange'];

/** `x-match` of a headers exchange. */
const MATCHES: readonly unknown[] = ['all', 'any', 'all-with-x', 'any-with-x'];

/**
 * Checks a binding and returns its definition.
 * @throws ValidationError for text or arguments that the broker does not take
 */
export function bindingDefinition(subject: ErrorSubject, options: BindingOptions): BindingDefinition {
  assertOptions(subject, options, OPTIONS.BindingOptions);
  const { routingKey = '', arguments: values = {} } = options;
  assertText(subject, 'routing key', routingKey);
  const { destinationType = 'queue' } = options;
  if (!DESTINATION_TYPES.includes(destinationType)) {
    throw new ValidationError(
      subject,
      `destinationType must be ${DESTINATION_TYPES.join(' or ')}, got "${destinationType}"`,
    );
  }
  assertArguments(subject, values, {});
  return {
    vhost: resolveVhost(subject, options.vhost),
    source: options.source,
    destination: options.destination,
    destination_type: destinationType,
    routing_key: routingKey,
    arguments: { ...values },
  };
}

/**
 * Checks a binding against the rules of its source's type. An import that breaks such a rule fails.
 * @throws ValidationError
 */
export function assertBindable(
  subject: ErrorSubject,
  binding: BindingDefinition,
  sourceType: string,
  queueType: QueueType | undefined,
): void {
  const { routing_key: key, arguments: values } = binding;
  if (sourceType === 'headers' && values['x-match'] !== undefined && !MATCHES.includes(values['x-match'])) {
    throw new ValidationError(
      subject,
      `argument x-match must be one of ${MATCHES.join(', ')}, got ${JSON.stringify(values['x-match'])}`,
    );
  }
  if (sourceType === 'x-consistent-hash' && !/^[1-9]\d{0,8}$/.test(key) && !isUnresolved(key)) {
    throw new ValidationError(
      subject,
      `routing key of a consistent-hash binding is its weight and must be a whole number from 1, got "${key}"`,
    );
  }
  if (sourceType === 'x-local-random' && (key !== '' || queueType !== 'classic')) {
    throw new ValidationError(
      subject,
      `a local random exchange takes classic queues and empty routing keys, got ${queueType ?? 'an exchange'} and "${key}"`,
    );
  }
}

/** Creates an id from all fields that identify a binding. */
export function bindingKey(binding: BindingDefinition): string {
  const { vhost, source, destination_type, destination, routing_key, arguments: values } = binding;
  const sorted = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([vhost, source, destination_type, destination, routing_key, sorted]);
}
