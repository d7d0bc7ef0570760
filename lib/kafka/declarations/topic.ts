import { givenProperties, ServerProperties } from '../../core/config/given-properties';
import { assertThresholds } from '../../core/config/thresholds';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { assertInteger } from '../../core/model/options/values';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { OPTIONS } from '../options.generated';

/** The default number of partitions of a new topic. */
export const DEFAULT_PARTITIONS = 3;
/** One request may write 10,000 metadata records, and a partition takes one. */
const MAX_PARTITIONS = 9000;
const OWN_TOPICS = ['__consumer_offsets', '__transaction_state', '__share_group_state', '__cluster_metadata'];

/** Thresholds at which `Monitoring` alerts about a topic. */
export interface KafkaTopicAlarm {
  /**
   * Alerts when a consumer group is this many messages behind, over all partitions. One in which the group
   * has no offset counts only after all its members have left.
   *
   * A transaction marker counts as a message. A group that has never committed an offset has no lag.
   *
   * Each broker reports the lag of the groups that it coordinates every 30 s.
   * @default no alert
   */
  readonly consumerLag?: number;
}

/**
 * Settings of a topic. An omitted option applies only to a new topic.
 *
 * While a broker is down, a deploy still applies users, ACLs, quotas and the configs of existing topics. New
 * topics and partitions, and the deletion of topics, wait until all brokers are healthy.
 */
export interface KafkaTopicOptions extends RemovalOptions {
  /**
   * 1 to 9,000. It can only be raised, which changes the partition that a key maps to.
   * @default an existing topic keeps its own, and a new one gets 3
   */
  readonly partitions?: number;
  /**
   * Replicas of each partition. A deploy adds or removes replicas to match. Synth warns if the topic has no
   * replica to spare, because a rolling restart then interrupts it. Without this option, a deploy only adds
   * replicas that were removed by hand, up to three.
   *
   * `status` calls the cluster degraded while a partition has lost replicas. A deploy or `restart` adds them
   * before it stops a broker that the topic depends on, throttled to `moveMiBPerSecond`.
   *
   * On several hosts, `status`, `restart` and a deploy that stops a broker name the topics without a spare
   * replica, whether declared or not. That warning blocks nothing, and does not change the exit code. `(for
   * writes)` marks a topic that consumers can still read.
   *
   * `status --verbose` counts the partitions at risk: `under-replicated` (a replica is down or behind),
   * `under minimum` (producers with `acks=all` wait), `without leader` (no writes or reads), and `with a
   * single replica` (one lost disk loses them).
   * @default an existing topic keeps its own, and a new one gets 3, or 1 on a single host
   */
  readonly replicationFactor?: number;
  /**
   * Topic configs, e.g. `{ 'cleanup.policy': 'compact' }`. A deploy sets these, and reverts all other configs
   * of the topic to their defaults.
   *
   * If removing a retention setting would delete messages, the deploy fails and prints the `config` to add.
   * One that was raised by hand is kept until you change its value here.
   * The retention settings are `cleanup.policy`, `retention.ms`, `retention.bytes` (per partition),
   * `delete.retention.ms`, `min.compaction.lag.ms`, `max.compaction.lag.ms` and `message.timestamp.type`.
   *
   * `status` calls the cluster degraded if a manual change has weakened durability, and a deploy or `repair`
   * reverts it. That means a lower `min.insync.replicas`, a higher `flush.messages` or `flush.ms`, or
   * `unclean.leader.election.enable`. This also covers Kafka's own topics and the servers' dynamic configs.
   * It leaves out undeclared topics, and the `min.insync.replicas` of a topic with two replicas and no
   * `config`.
   * @default only the retention settings are reverted, and a `min.insync.replicas`, flush interval or
   * `unclean.leader.election.enable` that is less safe than the cluster's
   */
  readonly config?: ServerProperties;
  /** Alert thresholds, if `Monitoring` watches the cluster. A change affects no broker. @default no alerts */
  readonly alarm?: KafkaTopicAlarm;
}

/** A topic as the node scripts read it, without the options that the user left out. */
export interface TopicDeclaration extends Omit<KafkaTopicOptions, 'config' | 'alarm'> {
  readonly name: string;
  readonly config?: Readonly<Record<string, string>>;
}

/** Numbers of a cluster that limit its topics. */
export interface TopicLimits {
  readonly brokers: number;
  readonly replicationFactor: number;
  readonly minInSyncReplicas: number;
}

/** @throws ValidationError for a name that Kafka rejects */
export function assertTopicName(subject: ErrorSubject, name: string): void {
  if (typeof name === 'string' && /^(?!\.\.?$)[\w.-]{1,249}$/.test(name)) return;
  throw new ValidationError(
    subject,
    `topic must be 1 to 249 letters, digits and ._-, and neither . nor .., got ${JSON.stringify(name)}`,
  );
}

/** @throws ValidationError for a bad name or option */
export function topicDeclaration(
  subject: ErrorSubject,
  name: string,
  options: KafkaTopicOptions,
  limits: TopicLimits,
): TopicDeclaration {
  assertTopicName(subject, name);
  if (OWN_TOPICS.includes(name))
    throw new ValidationError(subject, `topic must not be one of Kafka's own, got "${name}": leave it out`);
  assertOptions(subject, options, OPTIONS.KafkaTopicOptions);
  assertThresholds(subject, options.alarm, OPTIONS.KafkaTopicAlarm);
  const { partitions, replicationFactor } = options;
  const replicas = replicationFactor ?? limits.replicationFactor;
  assertInteger(subject, `partitions of topic ${name}`, partitions ?? DEFAULT_PARTITIONS, 1, MAX_PARTITIONS);
  assertInteger(subject, `replicationFactor of topic ${name}`, replicas, 1, limits.brokers);
  const given = givenProperties(subject, `config of topic ${name}`, options.config, [], String);
  const config = Object.fromEntries(given.map((each) => [each.name, each.value]));
  const least = config['min.insync.replicas'];
  if (least !== undefined)
    assertInteger(subject, `min.insync.replicas of topic ${name}`, Number(least), 1, replicas);
  const written = omitUndefined({ partitions, replicationFactor, config: options.config && config });
  return { name, ...written, ...removalOf(subject, options) };
}

/** Counts the replicas of all partitions of a topic, if it is new. */
export function replicasOf(topic: TopicDeclaration, limits: TopicLimits): number {
  return (topic.partitions ?? DEFAULT_PARTITIONS) * (topic.replicationFactor ?? limits.replicationFactor);
}

/** Warns about a topic that takes no messages while one of its brokers restarts. */
export function availabilityWarning(topic: TopicDeclaration, limits: TopicLimits): string | undefined {
  const { name, replicationFactor = limits.replicationFactor, config = {} } = topic;
  const least = Number(config['min.insync.replicas'] ?? limits.minInSyncReplicas);
  if (limits.brokers === 1 || replicationFactor > least) return undefined;
  return (
    `topic ${name} has replicationFactor ${replicationFactor} and needs ${Math.min(least, replicationFactor)} in sync: ` +
    'it takes no messages while one of its brokers restarts, and a deploy does not wait for it'
  );
}
