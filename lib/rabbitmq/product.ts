import { Product } from '../core/model/product';
import { rabbitMqCommands } from './commands';
import { OPTIONS } from './options.generated';
import { AMQP } from './protocols';
import { RabbitMqVersion } from './version';

/** Has the default ports. The settings of a group may move them. */
export const RABBITMQ = {
  kind: 'rabbitmq',
  title: 'RabbitMQ',
  defaultVersion: RabbitMqVersion.NEWEST,
  readyTimeoutSeconds: 180,
  endpoint: { port: AMQP.port },
  clients: [
    { name: 'amqp', port: AMQP.port, reach: 'any', protocol: 'amqp' },
    { name: 'amqps', port: AMQP.tls.port, reach: 'any', protocol: 'amqp' },
  ],
  commands: rabbitMqCommands,
  tls: { options: OPTIONS.RabbitMqTls },
  innerSecret: { option: 'erlangCookie', id: 'erlang-cookie' },
} as const satisfies Product<RabbitMqVersion>;
