/** Converts an environment that describes one cluster at its top level, as releases up to 0.7.0 could. */
import { Document, isMap, parseDocument, visit } from 'yaml';
import { escapePattern } from '../core/model/text/regular-expression';

type Values = Readonly<Record<string, unknown>>;

/** The keys that an entry of `clusters` takes unchanged. */
const MOVED_KEYS = [
  ...['slot', 'hosts', 'version', 'frontEnd', 'floatingAddress', 'maxConnections', 'tls', 'settings'],
  ...['memoryMiB', 'openFiles', 'readyTimeoutSeconds'],
  ...['defaultQueueType', 'applications', 'plugins', 'policies', 'heartbeatSeconds', 'diskFreeLimit'],
  ...['closeListenersInMinority', 'memoryWatermark', 'netTickTimeSeconds', 'logLevel'],
  ...['groups', 'replication', 'retentionHours', 'proxyMemoryMiB', 'nameServerMemoryMiB', 'remotingPort'],
  ...['metadataVersion', 'rebalance', 'timeouts', 'controllerMemoryMiB', 'moveMiBPerSecond'],
  ...['pauseWhenIsolated', 'diskFreeLimitMiB', 'downAfterMilliseconds'],
];
const RENAMED_KEYS: Readonly<Record<string, string>> = { nodes: 'hosts', brokerProperties: 'settings' };
/** The keys that `ARCHITECTURES` reads. */
const TRANSLATED_KEYS = [
  'architecture',
  'queues',
  'quorumQueues',
  'topics',
  'topicOptions',
  'acls',
  'appPermissions',
];
const CLUSTER_KEYS = [...MOVED_KEYS, ...Object.keys(RENAMED_KEYS), ...TRANSLATED_KEYS];

const MIRRORING_PLUGINS = ['rabbitmq_shovel', 'rabbitmq_shovel_management'];

/** Returns the keys of the entry that say what each `architecture` implied. */
const ARCHITECTURES: Readonly<Record<string, (old: Values) => Values>> = {
  quorum: (old) => declareQueues(old, { type: 'quorum' }),
  single: (old) => ({ hosts: 1, ...declareQueues(old, { type: 'quorum' }) }),
  warren: (old) => ({ warren: true, ...declareQueues(old, { type: 'quorum' }) }),
  ordinary: (old) => declareQueues(old, { type: 'classic', leaderLocator: 'balanced' }),
  'ram-nodes': (old) => ({
    version: old['version'] ?? '3.10',
    ramNodes: Array.from({ length: Math.floor(countHosts(old) / 2) }, (_, index) => 2 * (index + 1)),
    ...declareQueues(old, { type: 'classic' }),
  }),
  mirrored: (old) => ({
    version: old['version'] ?? '3.10',
    plugins: [...new Set([...MIRRORING_PLUGINS, ...listOf(old['plugins'])])],
    policies: { mirrored: describeMirroring(old), ...mapOf(old['policies']) },
    ...declareQueues(old, { type: 'classic' }),
  }),
  shovel: (old) => ({ siteLinks: { type: 'shovel', queues: listOf(old['queues']) } }),
  federation: (old) => ({ siteLinks: { type: 'federation', queues: listOf(old['queues']) } }),
  kafka: (old) => {
    const topics = listOf(old['topics']);
    const grants = { produce: topics, consume: topics, groups: ['*'], transactionalIds: ['app-*'] };
    return {
      product: 'kafka',
      topics: byName(topics, (name) => mapOf(mapOf(old['topicOptions'])[name])),
      users: { app: { ...(topics.length > 0 && grants), acls: old['acls'] } },
    };
  },
  rocketmq: (old) => ({
    product: 'rocketmq',
    topics: byName(listOf(old['topics']), () => ({})),
    consumerGroups: byName(listOf(old['topics']), () => ({})),
    users: { app: { acls: [{ topics: ['*'], consumerGroups: ['*'], actions: ['Pub', 'Sub', 'Get'] }] } },
  }),
  valkey: (old) => ({
    product: 'valkey',
    users: { app: { channels: ['app:*'], ...mapOf(old['appPermissions']) } },
  }),
  zookeeper: () => ({ product: 'zookeeper', users: { app: {} } }),
};

/**
 * Returns the text of the file with `clusters`, for the same resources, names and secrets. The other keys
 * keep their comments. Returns nothing for a file that has `clusters`, or that no release has accepted.
 * @param text valid YAML
 */
export function convertEnvironmentFile(text: string): string | undefined {
  const document: Document = parseDocument(text, { uniqueKeys: false });
  const old = mapOf(document.toJS({ maxAliasCount: -1 }));
  const { architecture = 'quorum', sites, machines } = old;
  const [, translate] =
    Object.entries(ARCHITECTURES).find(([name]) => name === String(architecture).toLowerCase()) ?? [];
  const parts = [old, ...Object.values(mapOf(sites)).map(mapOf)];
  if (translate === undefined || 'clusters' in old || !parts.some(hasClusterKeys)) return undefined;
  const { product = 'rabbitmq', ...translated } = translate(old);
  const entry = {
    product,
    ...(sites === undefined && { plainNames: true }),
    ...(machines === undefined && { slot: 1 }),
    ...moveKeys(old),
    // Only RabbitMQ has this key, but the other products ignored it.
    ...(product !== 'rabbitmq' && { defaultQueueType: undefined }),
    ...translated,
  };
  // An anchor may be on a key that moves.
  visit(document, { Alias: (_, alias) => document.createNode(alias.toJS(document)) });
  replaceClusterKeys(document, document.contents, { [String(product)]: entry });
  for (const [name, own] of Object.entries(mapOf(sites))) {
    if (hasClusterKeys(mapOf(own)))
      replaceClusterKeys(document, document.getIn(['sites', name]), { rabbitmq: moveKeys(mapOf(own)) });
  }
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

function hasClusterKeys(values: Values): boolean {
  return CLUSTER_KEYS.some((key) => key in values);
}

function moveKeys(old: Values): Values {
  const renamed = Object.entries(old).map(([key, value]) => [RENAMED_KEYS[key] ?? key, value] as const);
  return Object.fromEntries(renamed.filter(([key]) => MOVED_KEYS.includes(key)));
}

function replaceClusterKeys(document: Document, map: unknown, clusters: Values): void {
  if (!isMap(map)) return;
  for (const key of CLUSTER_KEYS) map.delete(key);
  map.set('clusters', document.createNode(clusters, { aliasDuplicateObjects: false }));
}

function declareQueues({ queues, quorumQueues }: Values, options: Values): Values {
  const all = {
    ...byName(listOf(queues), () => options),
    ...byName(listOf(quorumQueues), () => ({ type: 'quorum' })),
  };
  return Object.keys(all).length === 0 ? {} : { queues: all };
}

/** Mirrors every queue but the broker's own and the quorum queues, on a majority of the hosts. */
function describeMirroring(old: Values): Values {
  const excluded = ['amq\\.', ...listOf(old['quorumQueues']).map((name) => `${escapePattern(name)}$`)];
  return {
    pattern: `^(?!${excluded.join('|')})`,
    applyTo: 'queues',
    definition: {
      'ha-mode': 'exactly',
      'ha-params': Math.floor(countHosts(old) / 2) + 1,
      'ha-sync-mode': 'automatic',
      'ha-promote-on-shutdown': 'when-synced',
      'ha-promote-on-failure': 'when-synced',
    },
  };
}

function countHosts(old: Values): number {
  return Number(moveKeys(old)['hosts'] ?? 3);
}

function byName(names: readonly string[], optionsOf: (name: string) => Values): Values | undefined {
  return names.length === 0 ? undefined : Object.fromEntries(names.map((name) => [name, optionsOf(name)]));
}

function listOf(value: unknown): readonly string[] {
  return [value ?? []].flat().map(String);
}

function mapOf(value: unknown): Values {
  return typeof value === 'object' ? { ...value } : {};
}
