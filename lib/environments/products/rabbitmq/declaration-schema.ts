/** Describes what a RabbitMQ cluster declares on its brokers. */
import * as v from 'valibot';
import { JsonValue } from '../../../rabbitmq/config/definitions';
import { byName, count, list, removalPolicy, userName, USERS } from '../../schema/cluster-values';
import { PLAIN } from '../../schema/plain-options.generated';
import {
  alarm,
  either,
  explain,
  flag,
  listOf,
  mapOf,
  oneOf,
  path,
  properties,
  section,
  text,
  texts,
  threshold,
  wholeNumber,
} from '../../schema/values';

const name = v.optional(
  explain(
    'Name on the brokers, for objects of the same name in several vhosts. Defaults to its key, by which `produce`, `consume` and the `bindings` of a queue still refer to it.',
    text,
  ),
);
const PLUGIN_EXCHANGE_TYPE = v.pipe(
  v.string("must be a plugin's type such as x-consistent-hash"),
  v.regex(/^x-/, "must be direct, fanout, topic, headers or a plugin's type such as x-consistent-hash"),
) as v.GenericSchema<unknown, `x-${string}`>;

const POLICY = section(
  {
    ...PLAIN.PolicyOptions,
    name,
    definition: explain('Keys and values as in `rabbitmqctl set_policy`, e.g. `max-length`.', properties),
    applyTo: v.optional(
      explain(
        'What the policy applies to; all when absent.',
        oneOf('all', 'queues', 'classic_queues', 'quorum_queues', 'streams', 'exchanges'),
      ),
    ),
    priority: v.optional(
      explain(
        'Of the policies that match, only the one with the highest priority applies; 0 when absent.',
        v.number('must be a whole number'),
      ),
    ),
    vhost: v.optional(explain('Vhost of the policy, from `vhosts` or `applications`; / when absent.', text)),
  },
  { pattern: "write a regular expression, e.g. '^orders'", definition: 'write e.g. { max-length: 100000 }' },
);

const OPERATOR_POLICY = section({
  ...PLAIN.OperatorPolicyOptions,
  name,
  definition: explain(
    'Keys and values as in `rabbitmqctl set_operator_policy`, e.g. `max-length`.',
    properties,
  ),
});

export const DECLARATIONS = {
  definitions: v.optional(
    explain(
      'Imports a file from `rabbitmqctl export_definitions`. Write its path relative to cdktf.json, or a map with options. Terraform reads its passwords, so keep the file.',
      either(path, section({ file: explain('Path of the file.', path), ...PLAIN.AddDefinitionsOptions })),
    ),
  ),
  policies: v.optional(
    explain(
      'Policies by name. A change needs no restart.',
      v.record(text, POLICY, 'must be a map of policies by name'),
    ),
  ),
  operatorPolicies: v.optional(
    explain(
      'Operator policies by name. They cap what the arguments and policies of queues ask for.',
      v.record(text, OPERATOR_POLICY, 'must be a map of operator policies by name'),
    ),
  ),
  vhosts: byName('Vhosts by name.', PLAIN.VhostOptions),
  applicationOptions: byName('Options of the `applications`, by name.', PLAIN.RabbitMqApplicationOptions),
  exchanges: byName('Exchanges by name.', {
    ...PLAIN.ExchangeOptions,
    name,
    type: v.optional(
      explain(
        'How the exchange routes messages; direct when absent. Plugins add types that begin with `x-`.',
        either(oneOf('direct', 'fanout', 'topic', 'headers'), PLUGIN_EXCHANGE_TYPE),
      ),
    ),
    removalPolicy,
  }),
  queues: byName('Queues by name.', {
    ...PLAIN.QueueOptions,
    name,
    type: v.optional(
      explain(
        'Type of the queue. Defaults to `defaultQueueType`, or to `quorum` if that is unset.',
        oneOf('quorum', 'classic', 'stream'),
      ),
    ),
    bindings: v.optional(
      explain('Routing keys by the name of an exchange.', v.record(text, texts, 'must be lists by name')),
    ),
    deadLetterExchange: v.optional(
      explain(
        'Exchange for rejected and expired messages, which are otherwise dropped. Not for streams.',
        text,
      ),
    ),
    deadLetterRoutingKey: v.optional(
      explain("Routing key of dead letters; the message's own key when absent.", text),
    ),
    deadLetterStrategy: v.optional(
      explain(
        'Whether a quorum queue may lose dead letters; at-least-once when absent, unless `overflow` is `drop-head`.',
        oneOf('at-most-once', 'at-least-once'),
      ),
    ),
    deliveryLimit: v.optional(
      explain(
        'Redeliveries before a quorum queue drops or dead-letters a message. No limit when absent, but from RabbitMQ 4.0 it is 20 with a `deadLetterExchange`, and -1 means none.',
        wholeNumber(-1),
      ),
    ),
    maxAgeSeconds: count('Age after which a stream may delete messages.'),
    maxLength: v.optional(explain('Maximum number of messages. Not for streams.', wholeNumber(0))),
    maxLengthBytes: v.optional(explain('Maximum size of all messages together.', wholeNumber(0))),
    maxPriority: count('Highest message priority of a classic queue, up to 255.'),
    messageTtlMilliseconds: v.optional(
      explain('Age after which a message is dropped or dead-lettered. Not for streams.', wholeNumber(0)),
    ),
    overflow: v.optional(
      explain(
        'Whether a full queue drops its oldest messages or rejects new ones; reject-publish when absent. `reject-publish-dlx` is only for classic queues.',
        oneOf('drop-head', 'reject-publish', 'reject-publish-dlx'),
      ),
    ),
    singleActiveConsumer: v.optional(
      explain('Delivers to one consumer at a time; false when absent. Not for streams.', flag),
    ),
    consumerTimeoutMilliseconds: count(
      "How long a consumer may leave a message unacknowledged. Defaults to the broker's `consumer_timeout`. Not for streams.",
    ),
    expiresMilliseconds: count('Time without use after which the queue is deleted. Not for streams.'),
    leaderLocator: v.optional(
      explain(
        'Where the leader of a new queue is placed; client-local when absent.',
        oneOf('client-local', 'balanced'),
      ),
    ),
    initialGroupSize: count('Initial number of replicas of a quorum queue or stream; all nodes when absent.'),
    maxSegmentSizeBytes: count('Size of a segment file of a stream; 500000000 when absent.'),
    filterSizeBytes: v.optional(
      explain('Size of the filter in each chunk of a stream; 16 when absent.', wholeNumber(16, 255)),
    ),
    lazy: v.optional(
      explain('Keeps the messages of a classic queue on disk, up to RabbitMQ 3.11; false when absent.', flag),
    ),
    arguments: v.optional(explain('Additional x-arguments.', properties)),
    alarm: alarm({
      backlog: threshold('Messages in the queue.'),
      deadLetters: threshold('Messages in the queue that receives its dead letters.'),
    }),
    removalPolicy,
  }),
  users: byName(
    USERS,
    {
      ...PLAIN.UserOptions,
      produce: list(
        'Exchanges that it may publish to. `amq.default` reaches every queue of the vhost `/`; other vhosts need `permissions`.',
      ),
      consume: list('Queues that it may consume from.'),
      tags: list('User tags, which give access to the management UI, e.g. monitoring.'),
    },
    userName,
  ),

  bindings: v.optional(
    explain(
      'Bindings that a queue cannot list itself: those with `arguments`, and those between exchanges.',
      listOf(section(PLAIN.BindingOptions)),
    ),
  ),
  shovels: byName('Dynamic shovels within this cluster, by name.', PLAIN.ShovelOptions),
  staticShovels: byName(
    'Static shovels within this cluster, by name. A change restarts the nodes one at a time.',
    PLAIN.StaticShovelOptions,
  ),
  globalParameters: v.optional(
    explain(
      'Parameters of the whole cluster by name, e.g. `mqtt_default_vhosts`.',
      mapOf(v.unknown() as v.GenericSchema<unknown, JsonValue>),
    ),
  ),
  files: byName('Text files for every node, by absolute path.', PLAIN.NodeFileOptions),
};
