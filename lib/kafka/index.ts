export * from './cluster';
export * from './cluster-props';
export type { KafkaAclOptions, KafkaOperation } from './declarations/acl';
export type { KafkaTopicOptions } from './declarations/topic';
export type { KafkaQuota, KafkaUser, KafkaUserOptions } from './declarations/user';
export type { KafkaConsumeOptions, KafkaProduceOptions, KafkaTopic } from './topic';
export { KafkaVersion } from './version';
