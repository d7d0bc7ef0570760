export { KafkaCluster } from './cluster';
export type {
  KafkaAdministrator,
  KafkaClusterProps,
  KafkaDedicatedControllers,
  KafkaMemory,
  KafkaTimeouts,
  KafkaTls,
} from './cluster-props';
export type { KafkaAclOptions, KafkaOperation } from './declarations/acl';
export type { KafkaTopicAlarm, KafkaTopicOptions } from './declarations/topic';
export type { KafkaClientOptions, KafkaQuota, KafkaUser, KafkaUserOptions } from './declarations/user';
export type { KafkaMirror } from './mirror/mirror';
export type { KafkaMirrorOptions } from './cluster';
export type { KafkaSource, KafkaSourceLogin, KafkaSourceTls } from './mirror/options';
export type { KafkaConsumeOptions, KafkaProduceOptions, KafkaTopic } from './topic';
export { KafkaVersion } from './version';
export type { KafkaBroker } from './members';
