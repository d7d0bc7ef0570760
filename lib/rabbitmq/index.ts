export type { DefinitionValue, DefinitionValues } from './config/definitions';
export type { ShovelAckMode } from './config/static-shovels';
export type { LogLevel, NodeSettings, ResourceLimit } from './config/rabbitmq-conf';
export type { BindingOptions } from './declarations/binding';
export * from './brokers';
export * from './brokers-props';
export * from './cluster';
export * from './cluster-props';
export type { Declarations } from './declarations/declarations';
export type { ExchangeOptions, ExchangeType } from './declarations/exchange';
export type { FederationQueueType, UpstreamOptions } from './links/federation';
export * from './links/link-endpoint';
export type { LinkedBrokers, LinkGraph, Place, Route, Source } from './links/link-graph';
export { mirroredQueues, type MirroringOptions, type Promotion } from './mirroring';
export type { NodeAdditions } from './node-configuration';
export type { RabbitMqPlugin } from './plugins';
export type { ExactNames, NamePattern } from './declarations/pattern';
export type { PolicyOptions, PolicyScope } from './declarations/policy';
export type { QueueOptions } from './declarations/queue';
export type {
  ShovelEnd,
  ShovelExchange,
  ShovelOptions,
  ShovelQueue,
  StaticShovelOptions,
} from './links/shovel';
export type { PermissionOptions, UserOptions, UserTag } from './declarations/user';
export { type MetadataStore, type QuorumPriorityLevels, RabbitMqVersion } from './version';
export type { QueueType, VhostOptions } from './declarations/vhost';
export { type HandBack, Warren, type WarrenOptions, type WarrenStore } from './warren';
