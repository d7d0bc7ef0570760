export type { DeadLetterOptions } from '../declarations/dead-letters';
export type {
  RabbitMqApplication,
  RabbitMqApplicationLimits,
  RabbitMqApplicationOptions,
} from './application';
export type { ConnectionUriOptions, IAmqpFrontEnd } from './connection-uri';
export type { Binding, GlobalParameter } from './declarer';
export type { BindOptions, Exchange } from './destination';
export type { Queue } from './queue';
export type { User } from './user';
export type { Policy, Vhost } from './vhost';
