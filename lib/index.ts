export * from './core/connections/connections';
export * from './core/connections/peer';
export * from './core/connections/port';
export * from './core/host-group';
export * from './deprecated';
export { DockerPlatform, type DockerPlatformProps } from './docker/docker-platform';
export { type IImageSource, type ImageName, type ImageNames, Images } from './core/images';
export * from './core/model/errors';
export * from './core/model/host';
export * from './core/model/service';
export * from './core/model/services';
export type { NodePorts } from './core/model/ports';
export { escapePattern } from './core/model/regular-expression';
export type { ISecret, NamedSecret } from './core/model/secret';
export {
  describeReference,
  type KmsSecretOptions,
  type KmsSecretReference,
  type OosParameterOptions,
  type OosParameterReference,
  type SecretFetchOptions,
  type SecretReference,
} from './core/model/secret-reference';
export * from './core/model/topology';
export * from './core/platform';
export * from './proxy/haproxy-listener';
export * from './proxy/listener-target';
export * from './proxy/haproxy-pair';
export type { HaproxyVersion } from './proxy/haproxy-version';
export type {
  HaproxyBalance,
  HaproxyCheck,
  HaproxyListenerConfig,
  HaproxyProbe,
  HaproxyServer,
  HaproxyStatistics,
  HaproxyTimeouts,
} from './proxy/config/haproxy-config';
export type { VrrpTimers } from './proxy/config/keepalived';
export type { DefinitionValue, DefinitionValues } from './rabbitmq/config/definitions';
export type { ShovelAckMode } from './rabbitmq/config/static-shovels';
export type { LogLevel, ResourceLimit } from './rabbitmq/config/rabbitmq-conf';
export type { BindingOptions } from './rabbitmq/declarations/binding';
export * from './rabbitmq/brokers';
export * from './rabbitmq/brokers-props';
export * from './rabbitmq/cluster';
export * from './rabbitmq/cluster-props';
export type { Declarations } from './rabbitmq/declarations/declarations';
export type { ExchangeOptions, ExchangeType } from './rabbitmq/declarations/exchange';
export type { FederationQueueType, UpstreamOptions } from './rabbitmq/links/federation';
export * from './rabbitmq/links/link-endpoint';
export type { LinkedBrokers, LinkGraph, Place, Route, Source } from './rabbitmq/links/link-graph';
export { mirroredQueues, type MirroringOptions, type Promotion } from './rabbitmq/mirroring';
export type { NodeAdditions } from './rabbitmq/node-additions';
export type { NodeSettings } from './rabbitmq/node-configuration';
export type { RabbitMqPlugin } from './rabbitmq/plugins';
export type { ExactNames, NamePattern } from './rabbitmq/declarations/pattern';
export type { PolicyOptions, PolicyScope } from './rabbitmq/declarations/policy';
export type { QueueOptions } from './rabbitmq/declarations/queue';
export type {
  ShovelEnd,
  ShovelExchange,
  ShovelOptions,
  ShovelQueue,
  StaticShovelOptions,
} from './rabbitmq/links/shovel';
export type { PermissionOptions, UserOptions, UserTag } from './rabbitmq/declarations/user';
export { type MetadataStore, type QuorumPriorityLevels, RabbitMqVersion } from './rabbitmq/version';
export type { QueueType, VhostOptions } from './rabbitmq/declarations/vhost';
export { type HandBack, Warren, type WarrenProps, type WarrenStore } from './rabbitmq/warren';
export * from './rocketmq/cluster';
export * from './rocketmq/cluster-props';
export type { RocketMqAclAction, RocketMqAclOptions } from './rocketmq/declarations/acl';
export type { RocketMqConsumerGroupOptions } from './rocketmq/declarations/consumer-group';
export type { RocketMqUserOptions } from './rocketmq/declarations/declarations';
export type { RocketMqTopicOptions, RocketMqTopicType } from './rocketmq/declarations/topic';
export type { RocketMqHost } from './rocketmq/hosts';
export { RocketMqVersion } from './rocketmq/version';
export { Secret } from './core/secret';
