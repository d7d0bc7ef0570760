import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { DefinitionValues, ExchangeDefinition } from '../config/definitions';
import { OPTIONS } from '../options.generated';
import { pluginOfExchangeType } from '../service/plugins';
import { assertArguments } from './arguments';
import { DeclarationHost } from './declarations';
import { assertDeclarableName } from './entity-name';
import { IVhost, resolveVhost } from './vhost';

/** Types of exchanges, including the types that need a certain version or plugin. */
export type ExchangeType =
  | 'direct'
  | 'fanout'
  | 'topic'
  | 'headers'
  | 'x-consistent-hash'
  | 'x-jms-topic'
  | 'x-local-random'
  | 'x-modulus-hash'
  | 'x-random'
  | 'x-recent-history';

/** Settings of an exchange. */
export interface ExchangeOptions extends RemovalOptions {
  /** Vhost of the exchange. @default '/' */
  readonly vhost?: IVhost | string;
  /** A type of RabbitMQ, or one that a community plugin adds. @default 'direct' */
  readonly type?: ExchangeType | `x-${string}`;
  /** Survives a restart of the broker. @default true */
  readonly durable?: boolean;
  /** Deleted with its last binding. @default false */
  readonly autoDelete?: boolean;
  /** Takes messages from other exchanges only. @default false */
  readonly internal?: boolean;
  /** Declared exchange of the same vhost for unroutable messages. @default none: they are dropped */
  readonly alternateExchange?: string;
  /** Further arguments, e.g. `hash-header` of a consistent-hash exchange. @default none */
  readonly arguments?: DefinitionValues;
}

const CORE_TYPES: readonly string[] = ['direct', 'fanout', 'topic', 'headers'];

/**
 * Checks an exchange and returns its definition.
 * @throws ValidationError for a bad name, or a type that this broker does not support
 */
export function exchangeDefinition(
  subject: ErrorSubject,
  broker: DeclarationHost,
  name: string,
  options: ExchangeOptions,
): ExchangeDefinition {
  assertOptions(subject, options, OPTIONS.ExchangeOptions);
  const vhost = resolveVhost(subject, options.vhost);
  const { type = 'direct', alternateExchange } = options;
  assertDeclarableName(subject, 'name', name);
  assertExchangeType(subject, broker, type);
  assertArguments(subject, options.arguments ?? {}, { 'alternate-exchange': 'alternateExchange' });
  return {
    vhost,
    name,
    type,
    durable: options.durable ?? true,
    auto_delete: options.autoDelete ?? false,
    internal: options.internal ?? false,
    arguments: {
      ...options.arguments,
      ...omitUndefined({ 'alternate-exchange': alternateExchange }),
    },
    ...removalOf(subject, options),
  };
}

function assertExchangeType(
  subject: ErrorSubject,
  { version, plugins, exchangeTypes = [] }: DeclarationHost,
  type: string,
): void {
  if (CORE_TYPES.includes(type) || exchangeTypes.includes(type)) return;
  if (type === 'x-local-random') {
    if (version.isAtLeast(4, 0)) return;
    throw new ValidationError(
      subject,
      `type x-local-random comes with RabbitMQ 4.0, got version ${version.toString()}: choose another type or a later version`,
    );
  }
  // Part of the broker itself since 4.3.
  if (type === 'x-modulus-hash' && version.isAtLeast(4, 3)) return;
  const plugin = pluginOfExchangeType(type);
  if (plugin === undefined) {
    throw new ValidationError(
      subject,
      `type must be one that comes with RabbitMQ, got "${type}": see ExchangeType, or add the community plugin that has it`,
    );
  }
  if (!plugins.includes(plugin)) {
    throw new ValidationError(subject, `type ${type} needs the plugin ${plugin}: add it to plugins`);
  }
}
