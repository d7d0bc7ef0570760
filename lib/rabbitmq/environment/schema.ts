import * as v from 'valibot';
import {
  byName,
  COMMON,
  count,
  list,
  MISSING,
  removalPolicy,
  userName,
  USERS,
  version,
} from '../../environments/cluster-values';
import {
  about,
  alarm,
  flag,
  oneOf,
  properties,
  section,
  text,
  texts,
  threshold,
  whole,
} from '../../environments/values';

/** Describes the settings that both an environment and an entry of `clusters` have. */
const OF_EACH_CLUSTER = {
  defaultQueueType: v.optional(
    about(
      'Type of a queue that is declared without one. Unless it is set, clients get classic queues, which have one replica.',
      oneOf('quorum', 'classic', 'stream'),
    ),
  ),
  applications: v.optional(
    about(
      'Names of applications. Each gets a vhost with quorum queues, and a user with full permissions in it.',
      v.array(userName, 'must be a list'),
    ),
  ),
  plugins: list('Plugins to enable besides management and Prometheus, e.g. rabbitmq_shovel.'),
  closeListenersInMinority: v.optional(
    about('Reject clients on a RabbitMQ node that reaches no majority; true when absent.', flag),
  ),
  diskFreeLimit: v.optional(
    about(
      'Free disk space below which publishers are blocked. Defaults to the size of the memory.',
      section({ absoluteMiB: about('The limit.', whole(16)) }),
    ),
  ),
};

/** Describes the settings of an environment that only RabbitMQ reads. */
export const RABBITMQ_SETTINGS = {
  heartbeatSeconds: v.optional(about('AMQP heartbeat of brokers and clients.', whole(1)), 60),
  queues: v.optional(about('Queues to declare. The architecture determines their type.', texts), []),
  quorumQueues: v.optional(
    about('Additional quorum queues to declare, e.g. to replace mirrored queues.', texts),
    [],
  ),
  ...OF_EACH_CLUSTER,
};

/** Describes an entry of `clusters` with RabbitMQ. */
export const RABBITMQ_CLUSTER = section(
  {
    product: v.literal('rabbitmq'),
    ...COMMON,
    version,
    ...OF_EACH_CLUSTER,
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
      arguments: v.optional(about('Additional x-arguments.', properties)),
      alarm: alarm({
        backlog: threshold('Messages in the queue.'),
        deadLetters: threshold('Messages in the queue that receives its dead letters.'),
      }),
      removalPolicy,
    }),
    users: byName(
      USERS,
      {
        produce: list('Exchanges that it may publish to. `amq.default` reaches every queue.'),
        consume: list('Queues that it may consume from.'),
        tags: list('User tags, which give access to the management UI, e.g. monitoring.'),
      },
      userName,
    ),
  },
  MISSING,
);

export type RabbitMqClusterSettings = v.InferOutput<typeof RABBITMQ_CLUSTER>;
