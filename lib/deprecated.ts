import * as earlier from './core/model/single-container';
import { IRabbitMqTarget } from './proxy/listener-target';
import { RabbitMqBrokers, RabbitMqBrokersShape } from './rabbitmq/brokers';
import { RabbitMqBrokersProps } from './rabbitmq/brokers-props';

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
