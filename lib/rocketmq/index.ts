export * from './cluster';
export * from './cluster-props';
export type { RocketMqAclAction, RocketMqAclOptions } from './declarations/acl';
export type { RocketMqConsumerGroupOptions } from './declarations/consumer-group';
export type { RocketMqUserOptions } from './declarations/declarations';
export type { RocketMqTopicOptions, RocketMqTopicType } from './declarations/topic';
export type { RocketMqHost } from './hosts';
export { RocketMqVersion } from './version';
