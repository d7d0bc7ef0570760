/** Imports runtime parameters and global parameters. */
import { ValidationError } from '../../core/model/errors';
import { OBJECT } from '../../core/model/options/option-kinds';
import { JsonValue, ParameterValue } from '../config/definitions';
import { assertEntityName } from '../declarations/entity-name';
import { findReservation } from '../declarations/global-parameter';
import { isReadable } from '../declarations/pattern';
import { OPERATOR_POLICY, operatorPolicies } from '../declarations/policy-entries';
import { ShovelledQueue } from '../declarations/shovel-wait';
import { RabbitMqPlugin } from '../service/plugins';
import { filterTable, Table, tableOf, readStringField } from './fields';
import { Item } from './item';
import { NameInVhost } from './options';
import { ownUri } from './own-uri';
import { availableKeys } from './policy';

type Plugins = readonly [plugin: RabbitMqPlugin, pages: RabbitMqPlugin];

const FEDERATION: Plugins = ['rabbitmq_federation', 'rabbitmq_federation_management'];
const PLUGINS: ReadonlyMap<string, Plugins> = new Map([
  ['shovel', ['rabbitmq_shovel', 'rabbitmq_shovel_management']],
  ['federation-upstream', FEDERATION],
  ['federation-upstream-set', FEDERATION],
]);

const URI = /(?<=")amqps?:[^"]*/g;
const FILE_IN_URI = /[?&](?:cacertfile|certfile|keyfile)=([^&"]+)/g;

/** @param links the option of that name */
export function importParameter(item: Item, links: readonly (string | NameInVhost)[]): void {
  const { entry, label, name, vhost, builder, secrets, lifetimes, enable } = item;
  const component = readStringField(label, entry, 'component');
  assertEntityName(label, 'name', name);
  if (!builder.hasVhost(vhost))
    throw new ValidationError(
      label,
      `vhost "${vhost}" is neither in the file nor declared: call addVhost first`,
    );
  if (PLUGINS.has(component)) assertNamed(item, links);
  const hidden = secrets.ofParameter('parameters', entry, vhost);
  let { value } = hidden;
  if (typeof value !== 'object' || value === null)
    throw new ValidationError(
      label,
      `value must be an object or a list, got ${value === null ? 'nothing' : typeof value}`,
    );
  if (component === OPERATOR_POLICY) {
    const policy = tableOf(label, { value }, 'value');
    const definition = availableKeys(item, tableOf(label, policy, 'definition'));
    if (definition === undefined) {
      lifetimes.addEmptied(1, vhost, name);
      return;
    }
    value = { ...policy, definition };
  }
  if (PLUGINS.get(component) === FEDERATION) value = withoutMirroring(item, value);
  // By default a link that stops, as in a restart, deletes its queue at the upstream with the messages in it.
  if (component === 'federation-upstream') value = { 'resource-cleanup-mode': 'never', ...(value as Table) };
  if (PLUGINS.has(component)) warnOfUris(item);
  const parameter = { vhost, component, name, value: value as ParameterValue };
  builder.parameters.keep(parameter, hidden.secrets, component === 'shovel' ? ownQueuesOf(item) : []);
  for (const policy of operatorPolicies([parameter])) {
    if (isReadable(policy.pattern)) lifetimes.addPolicy(1, policy);
    else
      item.report.warnings.push(
        `${label} has a pattern that synth cannot parse: check which queues follow it`,
      );
  }
  const [plugin, pages] = PLUGINS.get(component) ?? [];
  if (plugin !== undefined) enable(plugin);
  if (pages !== undefined && builder.host().plugins.includes('rabbitmq_management')) enable(pages);
}

/** Rejects a link to other brokers that the user has not named. Their clients may still use them. */
function assertNamed({ entry, label, name, vhost }: Item, links: readonly (string | NameInVhost)[]): void {
  const uris = JSON.stringify(entry['value'] ?? null).match(URI) ?? [];
  if (uris.every((uri) => ownUri(uri) !== undefined)) return;
  const isNamed = links.some((link) =>
    typeof link === 'string' ? link === name : link.name === name && link.vhost === vhost,
  );
  if (isNamed) return;
  const list = JSON.stringify([name]);
  throw new ValidationError(
    label,
    'would connect to other brokers at once, and may take their messages: ' +
      `add links: ${list} to run it, or without: { parameters: ${list} } until its clients have moved`,
  );
}

/** Lists the queues that a shovel uses on its own brokers. Skips one that it creates with arguments. */
function ownQueuesOf({ entry, builder }: Item): readonly ShovelledQueue[] {
  if (!OBJECT.matches(entry['value'])) return [];
  const value = entry['value'] as Table;
  return (['src', 'dest'] as const).flatMap((side) => {
    const name = value[`${side}-queue`];
    const [uri] = [value[`${side}-uri`]].flat();
    const vhost = ownUri(uri)?.vhost;
    const makesIt = `${side}-queue-args` in value && !builder.host().version.predeclaredShovels;
    return typeof name !== 'string' || vhost === undefined || makesIt ? [] : [{ side, name, vhost }];
  });
}

/** Leaves out the field of an upstream, or of the members of a set, that RabbitMQ 4 rejects. */
function withoutMirroring(item: Item, value: JsonValue): JsonValue {
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map((each) => withoutMirroring(item, each));
  const { label, builder, report } = item;
  if (!OBJECT.matches(value) || builder.host().version.mirroredClassicQueues) return value;
  return filterTable(value as Table, (field) => {
    if (field === 'ha-policy') report.lose(`ha-policy of ${label}`, 'it was removed in RabbitMQ 4.0');
    return field !== 'ha-policy';
  });
}

/** Warns of users and files that a link had on its previous brokers. Quotes no URI, which has a password. */
function warnOfUris({ entry, label, builder, report }: Item): void {
  const text = JSON.stringify(entry['value']);
  const users = [...text.matchAll(URI)].flatMap(([uri]) => ownUri(uri)?.user ?? []);
  for (const user of new Set(users)) {
    if (builder.users.has(user)) continue;
    report.warnings.push(
      `${label} logs in here as "${user}", who is not declared: call addUser, or change the URI`,
    );
  }
  for (const path of new Set([...text.matchAll(FILE_IN_URI)].map(([, found = '']) => found)))
    report.warnings.push(
      `${label} reads the file "${path}": put it on the nodes with addFile (files in YAML)`,
    );
}

export function importGlobalParameter({ entry, label, name, builder, secrets, report }: Item): void {
  const reason = findReservation(name);
  if (reason !== undefined) {
    report.skip(label, reason);
    return;
  }
  assertEntityName(label, 'name', name);
  const hidden = secrets.ofParameter('global_parameters', entry);
  builder.parameters.keepGlobal({ name, value: hidden.value }, hidden.secrets);
}
