import * as earlier from './core/model/container-spec';
import { IRabbitMqTarget } from './proxy/listener-target';
import { RabbitMqBrokers, RabbitMqBrokersShape } from './rabbitmq/brokers';
import { RabbitMqBrokersProps } from './rabbitmq/brokers-props';
import type { RocketMqAclAction, RocketMqAclOptions } from './rocketmq/declarations/acl';
import type { RocketMqConsumerGroupOptions } from './rocketmq/declarations/consumer-group';
import type { RocketMqTopicOptions, RocketMqTopicType } from './rocketmq/declarations/topic';

// Names that programs written against earlier versions use.

/** @deprecated Use `RabbitMqBrokers`. */
export const BrokerGroup = RabbitMqBrokers;
/** @deprecated Use `RabbitMqBrokers`. */
export type BrokerGroup = RabbitMqBrokers;
/** @deprecated Use `RabbitMqBrokersProps`. */
export type BrokerGroupProps = RabbitMqBrokersProps;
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
