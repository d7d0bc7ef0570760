import * as v from 'valibot';

const COUNT = 'must be a whole number from 1';
const count = v.pipe(v.number(COUNT), v.integer(COUNT), v.minValue(1, COUNT));
const VALUE = 'must be a text, a number, true or false';
const properties = v.record(
  v.string(),
  v.union([v.string(), v.number(), v.boolean()], VALUE),
  'must be names with a value each',
);
const topic = v.strictObject(
  { partitions: v.optional(count), replicationFactor: v.optional(count), config: v.optional(properties) },
  'must be partitions, replicationFactor or config',
);

/** Describes the settings of an environment that only Kafka reads, and that have no sibling elsewhere. */
export const KAFKA_SETTINGS = {
  /** Partitions, `replicationFactor` and `config` of Kafka's `topics`, by name. */
  topicOptions: v.optional(v.record(v.string(), topic, 'must be options by the name of a topic')),
  /** Properties of Kafka. Each goes to the servers that read it. */
  brokerProperties: v.optional(properties),
  /** How soon Kafka gives up a silent server; tolerant when absent. */
  timeouts: v.optional(v.picklist(['tolerant', 'fast'], 'must be tolerant or fast')),
  /** MiB a second that a broker of Kafka sends or receives while replicas move; 50 when absent. */
  moveMiBPerSecond: v.optional(count),
  /** Free disk space in MiB under which a broker of Kafka stops producers; by the disk's size when absent. */
  diskFreeLimitMiB: v.optional(count),
};
