export type { ShovelAckMode } from './config/static-shovels';
export type { LogLevel, NodeSettings, ResourceLimit } from './config/rabbitmq-conf';
export { RabbitMqBrokers, type RabbitMqNode } from './brokers';
export type { RabbitMqBrokersShape } from './brokers-shape';
export {
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- released programs import it
  type AdministratorProps,
  type RabbitMqAdministrator,
  type RabbitMqBrokersOptions,
  /** @deprecated Is internal. */
  ADMINISTRATOR_PROPS,
  /** @deprecated Is internal. */
  RABBITMQ_BROKERS_PROPS,
} from './brokers-props';
export {
  RabbitMqCluster,
  /** @deprecated Is internal. */
  sizeProblem,
} from './cluster';
export {
  type RabbitMqClusterOptions,
  /** @deprecated Is internal. */
  CLUSTER_PROPS,
} from './cluster-props';
export { CommunityPlugin, type CommunityPluginOptions } from './community/community-plugin';
export type { PluginArchive } from './community/plugin-archive';
export { mirroredQueues, type MirroringOptions, type Promotion } from './mirroring';
export type { NodeAdditions } from './service/node-configuration';
export type { RabbitMqPlugin } from './service/plugins';
export { type MetadataStore, type QuorumPriorityLevels, RabbitMqVersion } from './versions/version';
export { type HandBack, Warren, type WarrenOptions, type WarrenStore } from './warren/warren';
export * from './declarations';
export * from './handles';
export * from './import';
export * from './existing';
export * from './links';
export { DeclaringGroup } from './declaring-group';
export type { NodeFileOptions } from './service/added-file';
export type { AdvancedTerm, AdvancedTerms } from './config/advanced-terms';
export type { PlainSetting, RabbitMqSettings, SettingValue } from './config/settings';
export type { RabbitMqNodeTls, RabbitMqTls } from './tls/tls-options';
export type { Returned } from '../compatibility/returned';
