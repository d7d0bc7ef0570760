import * as v from 'valibot';
import { about, alarm, properties, threshold, whole } from './values';

const count = whole(1);

/** Describes the options of a topic. */
export const KAFKA_TOPIC = {
  partitions: v.optional(count),
  replicationFactor: v.optional(count),
  config: v.optional(properties),
  alarm: alarm({ consumerLag: threshold('Alerts when a consumer group is this many messages behind.') }),
};
const topic = v.strictObject(KAFKA_TOPIC, 'must be partitions, replicationFactor, config or alarm');

/** Describes the settings of an environment that only Kafka reads, and that have no sibling elsewhere. */
export const KAFKA_SETTINGS = {
  topicOptions: v.optional(
    about(
      "Partitions, `replicationFactor`, `config` and `alarm` of Kafka's `topics`, by name.",
      v.record(v.string(), topic, 'must be options by the name of a topic'),
    ),
  ),
  brokerProperties: v.optional(
    about('Properties of Kafka. Each goes to the servers that read it.', properties),
  ),
  timeouts: v.optional(
    about(
      'How soon Kafka gives up a silent server; tolerant when absent.',
      v.picklist(['tolerant', 'fast'], 'must be tolerant or fast'),
    ),
  ),
  moveMiBPerSecond: v.optional(
    about(
      'MiB a second that a broker of Kafka sends or receives while replicas move; 50 when absent.',
      count,
    ),
  ),
  diskFreeLimitMiB: v.optional(
    about(
      "Free disk space in MiB under which a broker of Kafka stops producers; by the disk's size when absent.",
      count,
    ),
  ),
};
