import * as v from 'valibot';
import {
  byName,
  COMMON,
  count,
  list,
  MISSING_VALUE_HINTS,
  PRODUCT,
  removalPolicy,
  userName,
  USERS,
  version,
  selectPassedOptions,
  topicsByName,
} from '../../schema/cluster-values';
import { PLAIN } from '../../schema/plain-options.generated';
import {
  explain,
  alarm,
  flag,
  listOf,
  networks,
  oneOf,
  threshold,
  wholeNumber,
  section,
} from '../../schema/values';

/** The construct has the same limits, but other names for these keys. */
const MEMORY = wholeNumber(128, 1024 * 1024);

/** Describes the settings that are props of the construct under the same name. */
export const ROCKETMQ_OPTIONS = selectPassedOptions(PLAIN.RocketMqClusterProps, 'topics');

/** Describes an entry of `clusters` with RocketMQ. */
export const ROCKETMQ_CLUSTER = section(
  {
    product: v.pipe(v.literal('rocketmq'), v.description(PRODUCT)),
    ...COMMON,
    memoryMiB: v.optional(explain('Memory of a broker.', MEMORY)),
    version,
    ...ROCKETMQ_OPTIONS,
    groups: v.optional(
      explain(
        'Number of broker groups, over which topics are spread; 2 when absent. A single host gets 1.',
        wholeNumber(1),
      ),
    ),
    replication: v.optional(
      explain(
        "Whether RocketMQ's masters are elected by controllers, or are fixed and replicate synchronously or asynchronously; controllers when absent.",
        oneOf('controllers', 'sync', 'async'),
      ),
    ),
    retentionHours: v.optional(
      explain('Hours for which RocketMQ keeps messages; 168 when absent.', wholeNumber(1)),
    ),
    proxyMemoryMiB: v.optional(
      explain(
        "Memory of RocketMQ's own proxy, not of HAProxy; 512 when absent. `memoryMiB` is that of a broker.",
        MEMORY,
      ),
    ),
    nameServerMemoryMiB: v.optional(explain('Memory of a RocketMQ name server; 256 when absent.', MEMORY)),
    remotingPort: v.optional(
      explain(
        "The port of RocketMQ's proxies for remoting clients; 8080 when absent.",
        wholeNumber(1024, 65_535),
      ),
    ),
    directClients: v.optional(
      explain(
        'Networks that may also reach the name servers and brokers, through the output `name_servers`. Name servers have no authentication. Remoting clients need this for queries by key and request-reply, and before 4.9.5 for everything.',
        networks,
      ),
    ),
    topicCreation: v.optional(
      explain(
        'Who creates topics and consumer groups. With `made-by-clients`, a remoting producer creates a topic by sending to it, if its `acls` cover the name. Unless `settings` allows clients to, only declarations do.',
        oneOf('declared', 'made-by-clients'),
      ),
    ),
    topics: topicsByName({
      ...PLAIN.RocketMqTopicOptions,
      type: v.optional(
        explain(
          'Type of the messages that the topic accepts; NORMAL when absent.',
          oneOf('NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'MIXED'),
        ),
      ),
      queues: count('Queues of the topic in each broker group; 8 when absent.'),
      permission: v.optional(
        explain(
          'Whether clients may receive from the topic, send to it, or both; read-write when absent.',
          oneOf('read-write', 'read-only', 'write-only'),
        ),
      ),
      removalPolicy,
    }),
    consumerGroups: byName('Consumer groups by name.', {
      ...PLAIN.RocketMqConsumerGroupOptions,
      ordered: v.optional(
        explain(
          'Whether each message waits for the one before it in its queue. Without it, a group is ordered if it may read a FIFO topic.',
          flag,
        ),
      ),
      retries: v.optional(
        explain(
          'Redeliveries to gRPC consumers before a message becomes a dead letter; 16 when absent.',
          wholeNumber(0),
        ),
      ),
      alarm: alarm({
        consumerLag: threshold('Messages that it has yet to consume.'),
        deadLetters: threshold('Its dead letters that nobody has read.'),
      }),
      removalPolicy,
    }),
    users: byName(
      USERS,
      {
        ...PLAIN.RocketMqUserOptions,
        produce: list('Topics that it may send to.'),
        consume: list('Topics that it may receive from.'),
        groups: list('Consumer groups that it may join.'),
        acls: v.optional(
          explain(
            'Permissions in addition to those of `produce` and `consume`, also on undeclared names.',
            listOf(section(PLAIN.RocketMqAclOptions)),
          ),
        ),
      },
      userName,
    ),
  },
  MISSING_VALUE_HINTS,
);

export type RocketMqClusterSettings = v.InferOutput<typeof ROCKETMQ_CLUSTER>;
