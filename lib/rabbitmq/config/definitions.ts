import { describeOptions } from '../../core/model/hosts/shown-parts';
import { RemovalOptions } from '../../core/model/product/removal-policy';

/** A value of an argument or of a policy's definition. */
export type DefinitionValue = string | number | boolean;
export type DefinitionValues = Readonly<Record<string, DefinitionValue>>;

/** Anything that JSON can hold. */
export type JsonValue =
  | DefinitionValue
  | null
  | readonly JsonValue[]
  | { readonly [name: string]: JsonValue };

export interface VhostDefinition extends RemovalOptions {
  readonly name: string;
  readonly description: string;
  readonly tags: readonly string[];
  /**
   * The broker reads the default queue type only from here. Given `metadata`, it reads description and tags
   * here too.
   */
  readonly metadata: {
    readonly description: string;
    readonly tags: readonly string[];
    readonly default_queue_type?: string;
  };
}

export interface UserDefinition {
  readonly name: string;
  /** A placeholder, never the password itself. */
  readonly password?: string;
  /** Used instead of `password`: a placeholder, or empty for a user without a password. */
  readonly password_hash?: string;
  readonly hashing_algorithm?: string;
  readonly tags: readonly string[];
  readonly limits?: DefinitionValues;
}

export interface PermissionDefinition {
  readonly user: string;
  readonly vhost: string;
  readonly configure: string;
  readonly write: string;
  readonly read: string;
}

export interface TopicPermissionDefinition {
  readonly user: string;
  readonly vhost: string;
  readonly exchange: string;
  readonly write: string;
  readonly read: string;
}

export interface PolicyDefinition {
  readonly vhost: string;
  readonly name: string;
  readonly pattern: string;
  readonly 'apply-to': string;
  readonly definition: DefinitionValues;
  readonly priority: number;
}

export interface ExchangeDefinition extends RemovalOptions {
  readonly vhost: string;
  readonly name: string;
  readonly type: string;
  readonly durable: boolean;
  readonly auto_delete: boolean;
  readonly internal: boolean;
  readonly arguments: DefinitionValues;
}

export interface QueueDefinition extends RemovalOptions {
  readonly vhost: string;
  readonly name: string;
  readonly durable: boolean;
  readonly auto_delete: boolean;
  readonly arguments: DefinitionValues;
}

export interface BindingDefinition {
  readonly vhost: string;
  readonly source: string;
  readonly destination: string;
  readonly destination_type: 'queue' | 'exchange';
  readonly routing_key: string;
  readonly arguments: DefinitionValues;
}

/** Value of a runtime parameter: settings, or a list of settings. */
export type ParameterValue = ParameterSettings | readonly ParameterSettings[];
export type ParameterSettings = Readonly<
  Record<string, DefinitionValue | DefinitionValues | readonly string[]>
>;

/** A setting of a plugin, e.g. a shovel. */
export interface ParameterDefinition {
  readonly vhost: string;
  /** e.g. `shovel` or `federation-upstream`. */
  readonly component: string;
  readonly name: string;
  readonly value: ParameterValue;
}

/** A setting of the whole cluster, e.g. `mqtt_default_vhosts`. */
export interface GlobalParameterDefinition {
  readonly name: string;
  readonly value: JsonValue;
}

/** Definitions in the order in which a broker imports them. */
export interface DefinitionsDocument {
  readonly vhosts: readonly VhostDefinition[];
  readonly users: readonly UserDefinition[];
  readonly permissions: readonly PermissionDefinition[];
  readonly policies: readonly PolicyDefinition[];
  readonly exchanges: readonly ExchangeDefinition[];
  readonly queues: readonly QueueDefinition[];
  readonly bindings: readonly BindingDefinition[];
  /** @default none */
  readonly parameters?: readonly ParameterDefinition[];
  /** @default none */
  readonly topic_permissions?: readonly TopicPermissionDefinition[];
  /** @default none */
  readonly global_parameters?: readonly GlobalParameterDefinition[];
}

/**
 * Renders `definitions.json` with one property a line, so that a diff shows each change. Items keep their
 * order. Arguments and settings are sorted by name. Equal input gives equal bytes.
 */
export function renderDefinitions(document: DefinitionsDocument): string {
  return `${JSON.stringify(sortDefinitions(document), null, 2)}\n`;
}

/** Describes each item for a diff, by a name such as `queue orders in /`. Leaves out what is usual. */
export function describeDefinitions(document: DefinitionsDocument): Readonly<Record<string, string>> {
  const sorted = sortDefinitions(document);
  const { parameters = [], topic_permissions: topics = [], global_parameters: globals = [] } = sorted;
  const entry = (name: string, options: object): [string, string] => [name, describeOptions(options)];
  const describeEntity = (kind: string, item: QueueDefinition): [string, string] => {
    const { vhost, name, durable, arguments: values, ...others } = item;
    const options = Object.entries({ transient: !durable, ...others }).filter(([, value]) => value !== false);
    return entry(`${kind} ${name} in ${vhost}`, { ...values, ...Object.fromEntries(options) });
  };
  return Object.fromEntries([
    ...sorted.vhosts.map(({ name, metadata, ...rest }) => entry(`vhost ${name}`, { ...metadata, ...rest })),
    ...sorted.users.map(({ name, password, ...rest }) =>
      entry(`user ${name}`, { password: password === undefined ? undefined : true, ...rest }),
    ),
    ...sorted.permissions.map(({ user, vhost, ...rest }) => entry(`permission of ${user} in ${vhost}`, rest)),
    ...sorted.policies.map(({ name, vhost, ...rest }) => entry(`policy ${name} in ${vhost}`, rest)),
    ...sorted.exchanges.map((item) => describeEntity('exchange', item)),
    ...sorted.queues.map((item) => describeEntity('queue', item)),
    ...sorted.bindings.map((item) => entry(nameOfBinding(item), {})),
    ...parameters.map(({ component, name, vhost, value }) =>
      entry(`${component} ${name} in ${vhost}`, value),
    ),
    ...topics.map(({ user, exchange, vhost, ...rest }) =>
      entry(`topic permission of ${user} on ${exchange} in ${vhost}`, rest),
    ),
    ...globals.map(({ name, value }) => entry(`global parameter ${name}`, { value })),
  ]);
}

/** Names a binding by all fields that identify it. */
function nameOfBinding(binding: BindingDefinition): string {
  const { vhost, source, destination, destination_type: type, routing_key: key, arguments: values } = binding;
  const headers = Object.keys(values).length === 0 ? '' : ` with ${JSON.stringify(values)}`;
  return `binding ${source} to ${type} ${destination} by '${key}'${headers} in ${vhost}`;
}

/** Sorts arguments and settings by name. */
function sortDefinitions(document: DefinitionsDocument): DefinitionsDocument {
  const { vhosts, users, permissions, policies, exchanges, queues, bindings, parameters = [] } = document;
  const { topic_permissions = [], global_parameters = [] } = document;
  return {
    vhosts,
    users,
    permissions,
    policies: policies.map((policy) => ({ ...policy, definition: sortByKey(policy.definition) })),
    exchanges: exchanges.map((exchange) => ({ ...exchange, arguments: sortByKey(exchange.arguments) })),
    queues: queues.map((queue) => ({ ...queue, arguments: sortByKey(queue.arguments) })),
    bindings: bindings.map((binding) => ({ ...binding, arguments: sortByKey(binding.arguments) })),
    ...(parameters.length === 0
      ? {}
      : {
          parameters: parameters.map((parameter) => ({ ...parameter, value: sortedValue(parameter.value) })),
        }),
    ...(topic_permissions.length === 0 ? {} : { topic_permissions }),
    ...(global_parameters.length === 0 ? {} : { global_parameters }),
  };
}

function sortedValue(value: ParameterValue): ParameterValue {
  return isList(value) ? value.map((settings) => sortByKey(settings)) : sortByKey(value);
}

/** Narrows to a read-only list, which `Array.isArray` does not. */
function isList(value: ParameterValue): value is readonly ParameterSettings[] {
  return Array.isArray(value);
}

function sortByKey<T>(values: Readonly<Record<string, T>>): Readonly<Record<string, T>> {
  return Object.fromEntries(Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1)));
}
