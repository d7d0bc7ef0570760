import { IRabbitMqTarget } from './core/listener-target';
import * as earlier from './core/model/hosts/container-spec';
import { RabbitMqBrokers } from './rabbitmq/brokers';
import { RabbitMqBrokersShape } from './rabbitmq/brokers-shape';
import type { RabbitMqBrokersOptions } from './rabbitmq/brokers-props';
import type { RabbitMqClusterOptions } from './rabbitmq/cluster-props';
import type { RabbitMqVersion } from './rabbitmq/versions/version';
import type { WarrenOptions } from './rabbitmq/warren/warren';
import type { RocketMqAclAction, RocketMqAclOptions } from './rocketmq/declarations/acl';
import type { RocketMqConsumerGroupOptions } from './rocketmq/declarations/consumer-group';
import type { RocketMqTopicOptions, RocketMqTopicType } from './rocketmq/declarations/topic';

// Names that programs written against earlier versions use.

/** @deprecated Use `RabbitMqBrokers`. */
export const BrokerGroup = RabbitMqBrokers;
/** @deprecated Use `RabbitMqBrokers`. */
export type BrokerGroup = RabbitMqBrokers;
/** @deprecated Use `RabbitMqBrokersOptions`, in which `version` is optional. */
export interface RabbitMqBrokersProps extends RabbitMqBrokersOptions {
  readonly version: RabbitMqVersion;
}
/** @deprecated Use `RabbitMqClusterOptions`, in which `version` and `hosts` are optional. */
export interface RabbitMqClusterProps extends RabbitMqClusterOptions {
  readonly version: RabbitMqVersion;
  readonly nodes: number;
}
/** @deprecated Use `WarrenOptions`, in which `version` is optional. */
export interface WarrenProps extends WarrenOptions {
  readonly version: RabbitMqVersion;
}
/** @deprecated Use `RabbitMqBrokersOptions`. */
export type BrokerGroupProps = RabbitMqBrokersOptions & { readonly version: RabbitMqVersion };
/** @deprecated Use `RabbitMqBrokersShape`. */
export type BrokerGroupShape = RabbitMqBrokersShape;
/** @deprecated Use `ServiceSpec`. */
export type ContainerSpec = earlier.ContainerSpec;
/** @deprecated Use `SoftwareSpec.kind`. */
export type HostRole = earlier.HostRole;
/** @deprecated Use `IRabbitMqTarget`. */
export type IBrokerTarget = IRabbitMqTarget;
/** @deprecated Use `SoftwareSpec`. */
export type ImageSpec = earlier.ImageSpec;
/** @deprecated Use `RocketMqAclAction`. */
export type AclAction = RocketMqAclAction;
/** @deprecated Use `RocketMqAclOptions`. */
export type AclOptions = RocketMqAclOptions;
/** @deprecated Use `RocketMqConsumerGroupOptions`. */
export type ConsumerGroupOptions = RocketMqConsumerGroupOptions;
/** @deprecated Use `RocketMqTopicOptions`. */
export type TopicOptions = RocketMqTopicOptions;
/** @deprecated Use `RocketMqTopicType`. */
export type TopicType = RocketMqTopicType;
