// Fails when a product gets an option or a kind of declaration that YAML cannot set.
import { toJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import {
  KafkaCluster,
  RabbitMqCluster,
  RocketMqCluster,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../../lib';
import { CLUSTER_SCHEMAS } from '../../../lib/environments/products/schemas';
import { PLAIN } from '../../../lib/environments/schema/plain-options.generated';
import { OPTIONS as KAFKA } from '../../../lib/kafka/options.generated';
import { OPTIONS as RABBITMQ } from '../../../lib/rabbitmq/options.generated';
import { OPTIONS as ROCKETMQ } from '../../../lib/rocketmq/options.generated';
import { OPTIONS as VALKEY } from '../../../lib/valkey/options.generated';
import { OPTIONS as ZOOKEEPER } from '../../../lib/zookeeper/options.generated';
import { listSchemaDifferences } from './schema-differences';
import { listAlternatives, listKeys } from './schema-keys';

type Product = (typeof CLUSTER_SCHEMAS)[number]['entries']['product']['literal'];

const convert = (schema: v.GenericSchema) => toJsonSchema(schema, { ignoreActions: ['check'] });
const SCHEMAS = new Map(CLUSTER_SCHEMAS.map((each) => [each.entries.product.literal, convert(each)]));
const listPaths = (product: Product) => listKeys(SCHEMAS.get(product)).map(({ path }) => path);

/** Where the options of each type are in an entry of `clusters`. */
const PLACES: readonly (readonly [Product, path: string, v.ObjectEntries])[] = [
  ['rabbitmq', '', PLAIN.RabbitMqClusterProps],
  ['rabbitmq', 'vhosts.NAME', PLAIN.VhostOptions],
  ['rabbitmq', 'applicationOptions.NAME', PLAIN.RabbitMqApplicationOptions],
  ['rabbitmq', 'users.NAME', PLAIN.UserOptions],
  ['rabbitmq', 'exchanges.NAME', PLAIN.ExchangeOptions],
  ['rabbitmq', 'queues.NAME', PLAIN.QueueOptions],
  ['rabbitmq', 'policies.NAME', PLAIN.PolicyOptions],
  ['rocketmq', '', PLAIN.RocketMqClusterProps],
  ['rocketmq', 'topics.NAME', PLAIN.RocketMqTopicOptions],
  ['rocketmq', 'consumerGroups.NAME', PLAIN.RocketMqConsumerGroupOptions],
  ['kafka', '', PLAIN.KafkaClusterProps],
  ['kafka', 'topics.NAME', PLAIN.KafkaTopicOptions],
  ['kafka', 'users.NAME', PLAIN.KafkaUserOptions],
  ['zookeeper', '', PLAIN.ZooKeeperEnsembleProps],
  ['zookeeper', 'users.NAME', PLAIN.ZooKeeperUserOptions],
  ['valkey', '', PLAIN.ValkeyReplicationProps],
  ['valkey', 'users.NAME', PLAIN.ValkeyUserOptions],
];

/** Options that are plain data, but have no key of the same name and type. */
const OTHER_IN_YAML = [
  // The key of the entry.
  /^name: /,
  // `topicCreation`.
  /^topics(?:\.NAME\.NAME)?: /,
  // `controllerMemoryMiB`, `proxyMemoryMiB` and `nameServerMemoryMiB`.
  /^memoryMiB: does not accept "object"$/,
  // The path of a file.
  /^tls\.(?:betweenNodes\.)?(?:key|certificate)[.:]/,
  // YAML checks ranges and forms itself.
  /: has a tighter (?:minimum|maximum|pattern|format)$/,
  /^memoryWatermark\./,
  /: does not accept "number"$/,
];

it.each(PLACES)('%s takes all plain options at "%s"', (product, path, options) => {
  const entry = SCHEMAS.get(product);
  const member = listKeys(entry).find((key) => `${key.path}.NAME` === path)?.schema.additionalProperties;
  const [schema] = listAlternatives(path === '' ? { ...entry } : { ...(member as object) });
  const differences = listSchemaDifferences(convert(v.strictObject(options)), { ...schema, required: [] });
  expect(differences.filter((each) => !OTHER_IN_YAML.some((known) => known.test(each)))).toEqual([]);
});

it.each([
  ['rabbitmq', RABBITMQ.RabbitMqClusterProps],
  ['rocketmq', ROCKETMQ.RocketMqClusterProps],
  ['kafka', KAFKA.KafkaClusterProps],
  ['zookeeper', ZOOKEEPER.ZooKeeperEnsembleProps],
  ['valkey', VALKEY.ValkeyReplicationProps],
] as const)('%s has a key for every prop, apart from constructs', (product, props) => {
  const paths = listPaths(product);
  expect(
    Object.keys(props)
      .filter((name) => !paths.includes(name))
      .sort(),
  ).toEqual(['after', 'name', 'platform']);
});

it.each([
  ['rabbitmq', RabbitMqCluster, ['addUpstream', 'addUpstreamSet']],
  ['rocketmq', RocketMqCluster, []],
  ['kafka', KafkaCluster, []],
  ['zookeeper', ZooKeeperEnsemble, []],
  ['valkey', ValkeyReplication, []],
] as const)('%s has a key for every kind of declaration, apart from links', (product, type, links) => {
  const listMethods = (of: object | null): readonly string[] =>
    of === null || of.constructor.name === 'ServerGroup'
      ? []
      : [...Object.getOwnPropertyNames(of), ...listMethods(Object.getPrototypeOf(of) as object | null)];
  const keys = listPaths(product).map((path) => path.replace(/.*\./, '').toLowerCase());
  const missing = listMethods(type.prototype)
    .filter((name) => /^add[A-Z]/.test(name))
    .filter((name) => !keys.includes(name.slice(3).toLowerCase().replace(/y$/, 'ie').replace(/s?$/, 's')));
  expect(missing.sort()).toEqual(links);
});
