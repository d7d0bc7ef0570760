import * as v from 'valibot';
import { KAFKA_SETTINGS, KAFKA_TOPIC } from './kafka-settings';
import { FRONT_ENDS } from './products';
import { addresses, SERVER_SETTINGS } from './server-schema';
import {
  about,
  alarm,
  flag,
  logFormat,
  networks,
  oneOf,
  path,
  properties,
  releaseSeries,
  section,
  text,
  texts,
  threshold,
  whole,
} from './values';

/** Construct ids that the clusters share their stack with. */
const SHARED_IDS = ['alicloud', 'backend', 'ecs', 'names', 'network'];
/** A slot takes 20 addresses, and 12 of them fit into a vSwitch of 256. */
const MOST_SLOTS = 12;
const MISSING = { slot: `give each cluster a number of its own from 1 to ${MOST_SLOTS}, and keep it` };

const clusterName = v.pipe(
  v.string(),
  v.regex(/^[a-z](-?[a-z0-9])*$/, 'must be named with lower-case letters, digits and hyphens'),
  v.check(
    (name) => !SHARED_IDS.includes(name) && !/-(front|proxy)$/.test(name),
    `must not end in -front or -proxy, nor be one of ${SHARED_IDS.join(', ')}`,
  ),
);
/** Becomes a part of the names of an output and of a secret. */
const userName = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z][\w-]*$/, 'must be named with letters, digits, _ and -'),
);
const removalPolicy = v.optional(
  about('With `delete`, removing the declaration later deletes its messages too.', oneOf('retain', 'delete')),
);
const count = v.optional(whole(1));

type ByName<Entries extends v.ObjectEntries> = Record<
  string,
  v.InferOutput<v.ObjectSchema<Entries, undefined>>
>;

/** Takes options by name. A name may stand without any. */
function byName<const Entries extends v.ObjectEntries>(
  description: string,
  entries: Entries,
  name: v.GenericSchema<string> = text,
): v.OptionalSchema<v.GenericSchema<unknown, ByName<Entries>>, undefined> {
  // Every option is optional.
  const options = v.nullable(section(entries), {} as v.InferInput<v.ObjectSchema<Entries, undefined>>);
  const all = v.record(name, options, 'must be options by name') as v.GenericSchema<unknown, ByName<Entries>>;
  return v.optional(about(description, all));
}

function list(description: string): v.OptionalSchema<v.GenericSchema<unknown, string[]>, undefined> {
  return v.optional(about(description, texts));
}

const USERS = 'Users by name. Each gets a password of its own.';
const version = v.optional(about("Release series, e.g. '4.3'.", releaseSeries));

const COMMON = {
  slot: about(
    'A number of its own, which decides the addresses of its machines. Never change it. Not with `machines`.',
    whole(1, MOST_SLOTS),
  ),
  hosts: v.optional(about('Number of machines.', whole(1))),
  addresses,
  floatingAddress: SERVER_SETTINGS.floatingAddress,
  instanceType: v.optional(about("Instance type. Defaults to the environment's.", text)),
  dataDiskGiB: v.optional(
    about("Size of each data disk. Defaults to the environment's.", whole(20, 32_768, 'GiB')),
  ),
  frontEnd: v.optional(
    about('Stands between clients and servers. RabbitMQ and RocketMQ need one.', oneOf(...FRONT_ENDS)),
  ),
  clients: v.optional(
    about(
      "Networks of its applications. Defaults to the environment's.",
      v.pipe(networks, v.minLength(1, 'must name at least one network')),
    ),
  ),
  memoryMiB: v.optional(about('Memory of a server.', whole(1))),
  openFiles: v.optional(about('Limit of open files of a server.', whole(1024))),
  readyTimeoutSeconds: v.optional(
    about('How long a deploy waits for the servers.', whole(1, 86_400, 'seconds')),
  ),
  logFormat: v.optional(about("Format of the servers' logs. Defaults to the environment's.", logFormat)),
  settings: v.optional(about("Settings of the servers, by the product's own names.", properties)),
  tls: v.optional(
    about(
      'Makes clients speak TLS. Paths begin at the folder of cdktf.json.',
      section(
        {
          certificate: about('PEM file of the certificate, followed by its issuers.', path),
          key: v.optional(
            about('PEM file of the private key. Leave it out with `secrets` kms or oos.', path),
          ),
          authority: v.optional(about('PEM file of the authority that signed the certificate.', path)),
          serverName: v.optional(about('Name or address that clients expect in the certificate.', text)),
          plain: v.optional(about('Serves clients without TLS too.', flag)),
        },
        { certificate: 'name its PEM file' },
      ),
    ),
  ),
};

const RABBITMQ = section(
  {
    product: v.literal('rabbitmq'),
    ...COMMON,
    version,
    exchanges: byName('Exchanges by name.', {
      type: v.optional(oneOf('direct', 'fanout', 'topic', 'headers')),
    }),
    queues: byName('Queues by name.', {
      type: v.optional(oneOf('quorum', 'classic', 'stream')),
      bindings: v.optional(
        about('Routing keys by the name of an exchange.', v.record(text, texts, 'must be lists by name')),
      ),
      deadLetterExchange: v.optional(text),
      deadLetterRoutingKey: v.optional(text),
      deadLetterStrategy: v.optional(oneOf('at-most-once', 'at-least-once')),
      deliveryLimit: v.optional(whole(-1)),
      maxAgeSeconds: count,
      maxLength: v.optional(whole(0)),
      maxLengthBytes: v.optional(whole(0)),
      maxPriority: count,
      messageTtlMilliseconds: v.optional(whole(0)),
      overflow: v.optional(oneOf('drop-head', 'reject-publish', 'reject-publish-dlx')),
      singleActiveConsumer: v.optional(flag),
      arguments: v.optional(about('Further x-arguments.', properties)),
      alarm: alarm({
        backlog: threshold('Messages in the queue.'),
        deadLetters: threshold('Messages in the queue that gets its dead letters.'),
      }),
      removalPolicy,
    }),
    users: byName(
      USERS,
      {
        produce: list('Exchanges that it may publish to. `amq.default` reaches every queue.'),
        consume: list('Queues that it may consume.'),
        tags: list('Rights in the management pages, e.g. monitoring.'),
      },
      userName,
    ),
  },
  MISSING,
);

const KAFKA = section(
  {
    product: v.literal('kafka'),
    ...COMMON,
    version,
    metadataVersion: v.optional(
      about('Series whose features Kafka uses. There is no way back.', releaseSeries),
    ),
    rebalance: v.optional(about('Moves replicas to brokers that join.', flag)),
    timeouts: KAFKA_SETTINGS.timeouts,
    moveMiBPerSecond: KAFKA_SETTINGS.moveMiBPerSecond,
    diskFreeLimitMiB: KAFKA_SETTINGS.diskFreeLimitMiB,
    topics: byName('Topics by name.', { ...KAFKA_TOPIC, removalPolicy }),
    users: byName(
      USERS,
      {
        produce: list('Topics that it may send to.'),
        consume: list('Topics that it may read.'),
        groups: list('Consumer groups that it may join. A final `*` makes a prefix.'),
        transactionalIds: list('Ids of its transactions. A final `*` makes a prefix.'),
      },
      userName,
    ),
  },
  MISSING,
);

const ROCKETMQ = section(
  {
    product: v.literal('rocketmq'),
    ...COMMON,
    groups: v.optional(about('Number of broker groups, over which topics are spread.', whole(1))),
    replication: v.optional(about('Replication mode.', oneOf('controllers', 'sync', 'async'))),
    retentionHours: v.optional(about('Hours for which messages are kept.', whole(1))),
    remotingPort: v.optional(about("The proxies' port for remoting clients.", whole(1024, 65_535))),
    topics: byName('Topics by name.', {
      type: v.optional(oneOf('NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'MIXED')),
      queues: count,
      permission: v.optional(oneOf('read-write', 'read-only', 'write-only')),
      removalPolicy,
    }),
    consumerGroups: byName('Consumer groups by name.', {
      ordered: v.optional(flag),
      retries: v.optional(whole(0)),
      alarm: alarm({
        consumerLag: threshold('Messages that it has yet to consume.'),
        deadLetters: threshold('Its dead letters that nobody has read.'),
      }),
      removalPolicy,
    }),
    users: byName(
      USERS,
      {
        produce: list('Topics that it may send to.'),
        consume: list('Topics that it may receive from.'),
        groups: list('Consumer groups that it may join.'),
      },
      userName,
    ),
  },
  MISSING,
);

const ZOOKEEPER = section(
  {
    product: v.literal('zookeeper'),
    ...COMMON,
    version,
    users: byName(USERS, {}, userName),
  },
  MISSING,
);

const VALKEY = section(
  {
    product: v.literal('valkey'),
    ...COMMON,
    version,
    downAfterMilliseconds: v.optional(
      about(
        'Limits the silence of the primary before sentinels replace it.',
        whole(500, 600_000, 'milliseconds'),
      ),
    ),
    users: byName(
      USERS,
      {
        keys: list('Patterns of the keys that it may use.'),
        channels: list('Patterns of the channels that it may use.'),
        commands: list('Rules for commands, e.g. +@read.'),
      },
      userName,
    ),
  },
  MISSING,
);

const CLUSTER = v.variant(
  'product',
  [RABBITMQ, ROCKETMQ, KAFKA, ZOOKEEPER, VALKEY],
  'must name the product rabbitmq, rocketmq, kafka, zookeeper or valkey',
);

/** The checked settings of one entry of `clusters`. What is absent has the product's default. */
export type ClusterSettings = v.InferOutput<typeof CLUSTER>;

/** Describes the setting `clusters`. */
export const CLUSTERS: v.GenericSchema<unknown, Record<string, ClusterSettings>> = v.pipe(
  v.record(clusterName, CLUSTER, 'must be clusters by name'),
  v.minEntries(1, 'must name at least one cluster'),
  v.maxEntries(MOST_SLOTS, `must name at most ${MOST_SLOTS} clusters, got more: start another environment`),
);
