/** Declares what the settings list on a RabbitMQ cluster. */
import { Annotations } from 'cdktf';
import { omitUndefined } from '../../../core/model/options/options';
import { ISecret } from '../../../core/model/secrets/secret';
import { RabbitMqBrokers } from '../../../rabbitmq/brokers';
import { RabbitMqCluster } from '../../../rabbitmq/cluster';
import { PermissionOptions } from '../../../rabbitmq/declarations/user';
import { DEFAULT_VHOST } from '../../../rabbitmq/declarations/vhost';
import { User } from '../../../rabbitmq/handles/user';
import { Definitions } from '../../../rabbitmq/import/definitions';
import { RabbitMqPlugin } from '../../../rabbitmq/service/plugins';
import { existingFile } from '../../settings/named-file';
import { readSecretVariable } from '../../stack/secrets';
import { ClusterPlace } from '../../stack/cluster-place';
import { Site } from '../../stack/site';
import { listVhostReferences } from './checks';
import { RabbitMqClusterSettings } from './schema';

type ByName<Key extends keyof RabbitMqClusterSettings> = NonNullable<RabbitMqClusterSettings[Key]>;
type UserSettings = ByName<'users'>[string];

/** Declares everything that an entry of `clusters` lists, each object after those that it refers to. */
export function addDeclarations(
  { site, path }: ClusterPlace,
  cluster: RabbitMqBrokers,
  own: RabbitMqClusterSettings,
): void {
  const { vhosts = {}, applications = [], applicationOptions, policies = {} } = own;
  // `addPlugin` rejects an unknown name.
  for (const plugin of own.plugins ?? []) cluster.addPlugin(plugin as RabbitMqPlugin);
  for (const [name, options] of Object.entries(vhosts)) cluster.addVhost(name, options);
  // The other applications follow the users, because the order of the users shows in the diff.
  const used = new Set(
    listVhostReferences({ ...own, policies: {}, operatorPolicies: {} }).map(({ vhost }) => vhost),
  );
  const early = applications.filter((name) => used.has(name));
  addApplications(site, cluster, early, applicationOptions);
  // An import may refer to these exchanges and queues, and others may be in the vhosts that it adds.
  const declared = new Set([DEFAULT_VHOST, ...Object.keys(vhosts), ...early]);
  addExchangesAndQueues(cluster, own, (vhost) => declared.has(vhost));
  importDefinitions(cluster, own, path);
  addExchangesAndQueues(cluster, own, (vhost) => !declared.has(vhost));
  addBindings(cluster, own);
  for (const [name, user] of Object.entries(own.users ?? {})) {
    const { produce: _produce, consume: _consume, password: _password, ...options } = user;
    const permissions = listPermissions(own, user);
    warnOfBuiltInExchanges(cluster, own, name, user);
    addUser(site, name, user, (login) =>
      cluster.addUser(name, { ...login, ...omitUndefined(options), permissions }),
    );
  }
  addApplications(
    site,
    cluster,
    applications.filter((name) => !used.has(name)),
    applicationOptions,
  );
  for (const [key, { name = key, pattern, definition, ...options }] of Object.entries(policies))
    cluster.addPolicy(name, { pattern, definition, ...omitUndefined(options) });
  for (const [key, { name = key, ...options }] of Object.entries(own.operatorPolicies ?? {}))
    cluster.addOperatorPolicy(name, options);
  if (cluster instanceof RabbitMqCluster) {
    for (const [name, options] of Object.entries(own.shovels ?? {})) cluster.addShovel(name, options);
    for (const [name, options] of Object.entries(own.staticShovels ?? {}))
      cluster.addStaticShovel(name, options);
  }
  for (const [name, value] of Object.entries(own.globalParameters ?? {}))
    cluster.addGlobalParameter(name, value);
  for (const [file, { secret, ...options }] of Object.entries(own.files ?? {}))
    cluster.addFile(file, { ...options, ...(secret && { secret: readSecretVariable(cluster, secret) }) });
}

function addApplications(
  site: Site,
  brokers: RabbitMqBrokers,
  names: readonly string[],
  optionsByName: ByName<'applicationOptions'> = {},
): void {
  for (const name of names) {
    const given = new Map(Object.entries(optionsByName)).get(name) ?? {};
    const { password: _password, ...options } = given;
    addUser(site, name, given, (login) => brokers.addApplication(name, { ...login, ...options }).user);
  }
}

function addUser(
  site: Site,
  name: string,
  { password, passwordless = false }: Pick<UserSettings, 'password' | 'passwordless'>,
  add: (login: { readonly password?: ISecret }) => User,
): void {
  // The construct rejects a user with both.
  if (passwordless && password === undefined) add({});
  else site.addUser(name, add, password);
}

function addExchangesAndQueues(
  cluster: RabbitMqBrokers,
  { exchanges = {}, queues = {} }: RabbitMqClusterSettings,
  isSelected: (vhost: string) => boolean,
): void {
  for (const [key, { name = key, ...options }] of Object.entries(exchanges))
    if (isSelected(options.vhost ?? DEFAULT_VHOST)) cluster.addExchange(name, omitUndefined(options));
  for (const [key, { name = key, bindings: _bindings, ...options }] of Object.entries(queues))
    if (isSelected(options.vhost ?? DEFAULT_VHOST)) cluster.addQueue(name, omitUndefined(options));
}

function importDefinitions(
  cluster: RabbitMqBrokers,
  { definitions }: RabbitMqClusterSettings,
  path: string,
): void {
  if (definitions === undefined) return;
  const { file, ...options } = typeof definitions === 'string' ? { file: definitions } : definitions;
  cluster.addDefinitions(Definitions.fromFile(existingFile(`${path}.definitions`, file)), options);
}

function addBindings(
  cluster: RabbitMqBrokers,
  { exchanges = {}, queues = {}, bindings: others = [] }: RabbitMqClusterSettings,
): void {
  for (const [key, { name: destination = key, vhost = DEFAULT_VHOST, bindings = {} }] of Object.entries(
    queues,
  )) {
    for (const [exchange, keys] of Object.entries(bindings)) {
      const source = resolveKey(exchanges, exchange).name;
      for (const routingKey of keys.length === 0 ? [''] : keys)
        cluster.addBinding({ vhost, source, destination, routingKey });
    }
  }
  for (const binding of others) cluster.addBinding(binding);
}

/** Turns `produce` and `consume` into one permission for each of their vhosts, and adds `permissions`. */
function listPermissions(
  { exchanges = {}, queues = {} }: RabbitMqClusterSettings,
  { produce = [], consume = [], permissions }: UserSettings,
): readonly PermissionOptions[] {
  const targets = produce.map((key) => resolveKey(exchanges, key));
  const sources = consume.map((key) => resolveKey(queues, key));
  const vhosts = new Set([...targets, ...sources].map(({ vhost }) => vhost));
  // A user without any permissions may still connect to the default vhost.
  if (vhosts.size === 0) return permissions ?? [{}];
  const granted = [...vhosts].map((vhost) => {
    const [write, read] = [targets, sources].map((all) => {
      const names = all.filter((each) => each.vhost === vhost).map(({ name }) => name);
      return names.length === 0 ? undefined : { names };
    });
    return { vhost, ...omitUndefined({ write, read }) };
  });
  const all: PermissionOptions[] = granted;
  for (const given of permissions ?? []) {
    const index = all.findIndex(({ vhost = DEFAULT_VHOST }) => vhost === (given.vhost ?? DEFAULT_VHOST));
    // The construct rejects two values for one permission.
    const isDisjoint = Object.keys(given).every((key) => key === 'vhost' || !(key in (all[index] ?? {})));
    if (index >= 0 && isDisjoint) all[index] = { ...all[index], ...given };
    else all.push(given);
  }
  return all;
}

/** Every vhost has these exchanges, and `produce` means those of the default one. */
function warnOfBuiltInExchanges(
  cluster: RabbitMqBrokers,
  { queues = {} }: RabbitMqClusterSettings,
  name: string,
  { produce = [] }: UserSettings,
): void {
  const exchange = produce.find((key) => key.startsWith('amq.'));
  const vhosts = Object.values(queues).map(({ vhost = DEFAULT_VHOST }) => vhost);
  if (exchange === undefined || vhosts.length === 0 || vhosts.includes(DEFAULT_VHOST)) return;
  Annotations.of(cluster).addWarning(
    `users.${name}.produce grants ${exchange} in the vhost /, which has none of the declared queues: ` +
      `write permissions: [{ vhost: ${vhosts[0] ?? ''}, write: { names: [${exchange}] } }] instead`,
  );
}

/** Returns the name and vhost of the object that has `key` in the settings, or else of a built-in one. */
function resolveKey(
  declared: ByName<'exchanges'> | ByName<'queues'>,
  key: string,
): { readonly name: string; readonly vhost: string } {
  const { name = key, vhost = DEFAULT_VHOST } =
    (Object.hasOwn(declared, key) ? declared[key] : undefined) ?? {};
  return { name, vhost };
}
