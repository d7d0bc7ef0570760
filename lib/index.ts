// The products, with proxies, monitoring and backups.
export * from './kafka/index';
export * from './monitoring/index';
export * from './proxy/index';
export * from './rabbitmq/index';
export * from './rocketmq/index';
export * from './valkey/index';
export * from './zookeeper/index';
export * from './backup/index';

// The platforms, and the types that all constructs share.
export { Connections, type IConnectable, type ISecurityGroup } from './core/connections/connections';
export { Peer, type PeerRule } from './core/connections/peer';
export { Port } from './core/connections/port';
export { type DeclaredObjects, type DeclaredQueue, listDeclarations } from './core/declared-objects';
export { DeploySummary } from './core/deploy-summary';
export { DockerPlatform } from './docker/docker-platform';
export { SshPlatform } from './ssh/ssh-platform';
export { type IImageSource, type ImageName, type ImageNames, Images } from './core/images';
export { ValidationError } from './core/model/errors';
export type { Confirmations } from './core/model/deployment/confirmation';
export { confirm } from './core/terraform/guards/confirmation';
export { type ConstructMove, type MoveOptions, recordMoves } from './core/terraform/names/moves';
export { Secret } from './core/secret';
export type { ServerProperties } from './core/config/given-properties';
export type { HostGroupProps } from './core/host-group';
export type { DockerPlatformProps } from './docker/docker-platform-props';
export type { IPublishable, PublishedPorts } from './docker/publications';
export type { MachinePoolProps } from './machine/pool/pool-props';
export type { SshMachineOptions, SshPlatformProps } from './ssh/ssh-platform-props';
export type { Endpoint, PublishedEndpoint } from './core/model/network/advertised-addresses';
export type { HostAlias } from './core/model/hosts/host';
export type { RemovalOptions, RemovalPolicy } from './core/model/product/removal-policy';
export type { ISecret } from './core/model/secrets/secret';
export type {
  KmsSecretOptions,
  OosParameterOptions,
  SecretFetchOptions,
} from './core/model/secrets/secret-reference';
export type { IPlatform } from './core/platform';
export type { ImageOptions } from './images/image-options';
export type { ImageSource } from './core/model/hosts/image-source';
export type { MirrorChoice, Mirrors } from './images/mirrors';
export type {
  ClientCertificates,
  NodeTls,
  ServedTls,
  ServerTlsOptions,
  TlsOptions,
} from './core/model/tls/tls';
export type { IFrontEnd, Listener } from './core/listener';
export type { Login } from './core/model/secrets/login';
export type { Administrator, ServerGroupProps } from './core/server-group';
export type { LogFormat } from './core/model/hosts/log-format';
export type { IWatchable } from './core/watching/watchable';
export type { ISavable } from './core/savable';
