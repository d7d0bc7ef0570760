export {
  CloudMonitorAlarms,
  type CloudMonitorAlarmsProps,
  type CloudMonitorTarget,
} from './cloud-monitor/alarms';
export type { CloudMonitorContact } from './cloud-monitor/contacts';
export { HaVip, type HaVipAttributes, type HaVipProps, type IHaVip } from './havip';
export { LoadBalancer, type LoadBalancerProps } from './load-balancer';
export {
  type AmqpLoadBalancerListenerOptions,
  type IServers,
  type LoadBalancerHealthCheck,
  LoadBalancerListener,
  type LoadBalancerListenerOptions,
  type TcpLoadBalancerListenerOptions,
  /** @deprecated Is internal. */
  linkOf,
} from './load-balancer-listener';
export {
  type INetwork,
  type IVswitch,
  type NatGatewayOptions,
  Network,
  type NetworkProps,
  /** @deprecated Is internal. */
  networkAreas,
} from './network';
export { NetworkLoadBalancer, type NetworkLoadBalancerProps } from './network-load-balancer';
export { keepStateInOss, type OssStateProps, type StateLockTable } from './oss-backend';
export { type IPrivateDns, PrivateDns, type PrivateDnsAttributes, type PrivateDnsProps } from './private-dns';
export {
  AlibabaCloudProvider,
  type AlibabaCloudProviderProps,
  type AssumeRoleOptions,
  /** @deprecated Is internal. */
  assertRole,
} from './provider';
export { ALICLOUD_PROVIDER_VERSION, constrainAlicloudProvider } from './provider-version';
export { type ImportedSecurityGroupOptions, SecurityGroup, type SecurityGroupProps } from './security-group';
export { DockerInstallation } from './docker-installation';
export { EcsPlatform } from './ecs-platform';
export type { EcsPlatformProps } from './ecs-platform-props';
export { SharedEcsPlatform } from './shared/shared-ecs-platform';
export type { SharedEcsPlatformProps, SharedMachineOptions } from './shared/shared-ecs-platform-props';
export type {
  DiskOptions,
  HttpTokens,
  MachineOptions,
  MachineResourceType,
  SnapshotOptions,
} from './machine';
export { type IMachineImage, MachineImage, type MachineImageOptions } from './machine-image';
export type { ExistingImageBucket, ImageBucketOptions, RegistryLogin } from './ecs-platform-props';
export type { MachineOs } from '../machine/boot/docker-install';
export type { EngineSettings } from '../machine/boot/engine-settings';
export { NetworkPeering, type NetworkPeeringProps, type PeeredNetwork } from './network-peering';
export { useProvider } from './provider-scope';
export type { ExistingNetworkProps, ExistingVswitch } from './existing-network';
export type { Overrides, OverrideValue, ResourceArguments } from './overrides/overrides';
export type { ListenerResourceType } from './listener-resources';
