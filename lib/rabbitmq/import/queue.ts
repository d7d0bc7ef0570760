import { omitUndefined } from '../../core/model/options/options';
import { JsonValue } from '../config/definitions';
import { DeclarationHost } from '../declarations/declarations';
import { QueueFacts } from '../declarations/lifetime';
import { POLICY_KEYS } from '../declarations/policy-keys';
import { OPTION_OF_ARGUMENT, queueDefinition, QueueOptions } from '../declarations/queue';
import { filterTable, Table, tableOf, asDefinitionValues } from './fields';
import { Item } from './item';
import { PreviousPolicies } from './previous-policies';

/** Arguments for classic queues, which quorum queues reject or ignore. */
const CLASSIC_ONLY = ['x-queue-mode', 'x-queue-version', 'x-queue-master-locator', 'x-ha-policy'];
/** Previous names of the locator `balanced`, which brokers still take and clients of streams still send. */
export const LEGACY_LOCATORS: readonly JsonValue[] = ['random', 'least-leaders'];

/** Decides which classic queues become quorum queues. */
interface Conversion {
  /** The user's choice, if any. */
  readonly classicToQuorum: boolean | undefined;
  readonly policies: PreviousPolicies;
}

/** Imports a queue with its arguments as they are spelt, since clients that declare it must match them. */
export function importQueue(item: Item, { classicToQuorum, policies }: Conversion): void {
  const { entry, label, name, vhost, builder, report, lifetimes } = item;
  const host = builder.host();
  if (name.startsWith('amq.')) {
    report.skip(label, 'the broker named it for one client');
    return;
  }
  if (entry['durable'] === false && !host.version.transientQueues) {
    report.lose(
      label,
      'RabbitMQ 4.3 and later do not support transient queues: let its clients declare a durable one',
    );
    return;
  }
  const given = tableOf(label, entry, 'arguments');
  if (given['x-internal-purpose'] === 'federation') {
    report.skip(label, 'a federation link creates it');
    return;
  }
  const previous = typeOf(item, given);
  const before = { vhost, name, arguments: asDefinitionValues({ ...given, 'x-queue-type': previous }) };
  const converts =
    previous === 'classic' &&
    (classicToQuorum ?? losesMirrors(item, before, policies)) &&
    canBeQuorum(item, before);
  const type = converts ? 'quorum' : previous;
  const values = filterTable({ ...given, 'x-queue-type': type }, (argument, value) => {
    const isClassic = converts && CLASSIC_ONLY.includes(argument);
    const reason = isClassic ? 'quorum queues do not have it' : whyUnsupported(host, type, argument, value);
    if (reason !== undefined) report.lose(`${argument} of ${label}`, reason);
    return reason === undefined;
  });
  if (values['x-max-age'] !== undefined)
    POLICY_KEYS.get('max-age')?.check(label, 'x-max-age', values['x-max-age'] as string, host.version);
  const lifetime = omitUndefined({ durable: entry['durable'], autoDelete: entry['auto_delete'] });
  const queue = queueDefinition(label, host, name, {
    ...optionsOf(values),
    ...lifetime,
    vhost,
  } as QueueOptions);
  const kept = { ...queue, arguments: asDefinitionValues(values) };
  builder.keepQueue(kept);
  builder.imported.add(kept);
  lifetimes.addQueue(before, kept);
}

/** Finds the type that the queue had. The cluster's own default does not count: it is classic elsewhere. */
function typeOf({ entry, vhost, builder }: Item, values: Table): JsonValue {
  const named = [values['x-queue-type'], entry['type']].find(
    (type) => typeof type === 'string' && type !== 'undefined',
  );
  const lasts = entry['durable'] !== false && entry['auto_delete'] !== true;
  return named ?? (lasts ? builder.ownQueueType(vhost) : undefined) ?? 'classic';
}

function losesMirrors({ builder }: Item, queue: QueueFacts, policies: PreviousPolicies): boolean {
  const followed = policies.findEffectivePolicies(queue);
  const isMirrored = followed.some((policy) => policy?.definition['ha-mode'] !== undefined);
  return isMirrored && !builder.host().version.mirroredClassicQueues;
}

function canBeQuorum({ entry, label, report, lifetimes }: Item, queue: QueueFacts): boolean {
  const values = queue.arguments;
  const overflow = lifetimes.overflowsOtherwise(queue);
  const obstacles = {
    'is transient': entry['durable'] === false,
    'is auto-delete': entry['auto_delete'] === true,
    'has x-max-priority': values['x-max-priority'] !== undefined,
    'has overflow reject-publish-dlx': values['x-overflow'] === 'reject-publish-dlx',
    [`has overflow ${overflow}, and its policy would make a quorum queue drop messages`]:
      overflow !== undefined,
  };
  const obstacle = Object.entries(obstacles).find(([, holds]) => holds)?.[0];
  if (obstacle === undefined) return true;
  report.skip(`the type quorum of ${label}`, `it ${obstacle}`);
  report.warnings.push(`${label} stays classic, with one replica: it ${obstacle}`);
  return false;
}

/** Returns why the brokers do not support an argument, or undefined if they do. */
function whyUnsupported(
  { version, nodes }: DeclarationHost,
  type: JsonValue,
  argument: string,
  value: JsonValue,
): string | undefined {
  const none = `RabbitMQ ${version.line} does not have it`;
  switch (argument) {
    case 'x-queue-mode':
    case 'x-queue-master-locator':
      return version.isAtLeast(4, 3) ? none : undefined;
    case 'x-max-priority':
      return type === 'classic' ? undefined : 'it has an effect on classic queues only';
    case 'x-queue-version':
      if (type !== 'classic') return 'it has an effect on classic queues only';
      return value === 1 && !version.classicQueueVersions.includes(1)
        ? `RabbitMQ ${version.line} has only version 2`
        : undefined;
    case 'x-consumer-timeout':
      return type === 'classic' && version.isAtLeast(4, 3) ? `${none} for classic queues` : undefined;
    case 'x-quorum-initial-group-size':
    case 'x-initial-cluster-size':
      return typeof value === 'number' && value > nodes
        ? `it asks for ${value} replicas, but the maximum is ${nodes}`
        : undefined;
    default:
      return undefined;
  }
}

/** Turns arguments into the options that check them. Leaves out spellings that no option has. */
function optionsOf(values: Table): Table {
  const checked = filterTable(
    values,
    (argument, value) =>
      Object.hasOwn(OPTION_OF_ARGUMENT, argument) &&
      !['x-queue-mode', 'x-max-age'].includes(argument) &&
      !(argument === 'x-max-priority' && value === 0) &&
      // A broker takes this strategy without the settings that it needs.
      !(argument === 'x-dead-letter-strategy' && value === 'at-least-once') &&
      !(argument === 'x-queue-leader-locator' && LEGACY_LOCATORS.includes(value)),
  );
  return {
    ...Object.fromEntries(
      Object.entries(checked).map(([argument, value]) => [OPTION_OF_ARGUMENT[argument] ?? argument, value]),
    ),
    arguments: filterTable(values, (argument) => argument === 'x-queue-version'),
  };
}
