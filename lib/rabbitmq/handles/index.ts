export type { DeadLetterOptions } from '../declarations/dead-letters';
export type { RabbitMqApplication, RabbitMqApplicationOptions } from './application';
export type { ConnectionUriOptions, IAmqpFrontEnd } from './connection-uri';
export type { Binding, GlobalParameter } from './declarer';
export type { BindOptions } from './destination';
export type { Exchange } from './exchange';
export type { Queue } from './queue';
export type { User } from './user';
export type { Policy, Vhost } from './vhost';
