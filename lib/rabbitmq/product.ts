import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { rabbitMqCommands } from './commands';
import { AMQP } from './listeners/protocols';
import { OPTIONS } from './options.generated';
import { RabbitMqVersion } from './versions/version';

/** The product, with its default ports. The settings of a group may change them. */
export const RABBITMQ = {
  kind: 'rabbitmq',
  title: 'RabbitMQ',
  defaultVersion: RabbitMqVersion.V4_3,
  readyTimeoutSeconds: 180,
  storageSettings: 'classic_queue.default_version|queue_index_embed|msg_store_index|(raft|stream).data_dir',
  endpoint: { port: AMQP.port },
  clients: [
    { name: 'amqp', port: AMQP.port, reach: 'any', protocol: 'amqp' },
    { name: 'amqps', port: AMQP.tls.port, reach: 'any', protocol: 'amqp' },
  ],
  commands: rabbitMqCommands,
  backup: () => ({
    file: 'definitions.json',
    overwrites:
      'Users, permissions, policies and links with the same names are replaced, unless the code declares them. ' +
      'Restored policies apply to existing messages immediately, and restored links start. Messages are not restored.',
    program: [`${SCRIPTS_DIRECTORY}/rabbitmq-backup`],
    restoresOn: 'live',
    trial: { classes: { cluster: 'RabbitMqCluster', version: 'RabbitMqVersion' }, props: { hosts: 1 } },
  }),
  tls: { options: OPTIONS.RabbitMqTls, betweenNodes: 'by-name' },
  innerSecretId: 'erlang-cookie',
} as const satisfies Product<RabbitMqVersion>;
