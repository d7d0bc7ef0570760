import { ClientOutput, ProductCommands } from '../core/model/product/operator';
import { PresentedCertificate } from '../core/model/tls/client-tls';
import { ClientAccess } from '../core/operator-spec';
import { listCaFile, listSpringBundle } from '../core/tls/client-settings';
import { DefinitionsBuilder } from './declarations/definitions-builder';
import { RABBITMQ_REMEDIES } from './remedies';
import { nodeCommand } from './service/node-scripts';

const TOOLS = [
  'rabbitmqctl',
  'rabbitmq-diagnostics',
  'rabbitmq-queues',
  'rabbitmq-streams',
  'rabbitmq-upgrade',
];

/** Reads the programs behind `cli`, `drill` and `switch-over`. */
export function rabbitMqCommands(): ProductCommands {
  // A limit of 0 seconds means no limit.
  const tool = (name: string) => [name, ['env', 'LIMIT=0', ...nodeCommand('cli', name)]] as const;
  return {
    tools: Object.fromEntries(TOOLS.map(tool)),
    drill: nodeCommand('drill'),
    takesWrites: nodeCommand('takes-writes'),
    remedies: RABBITMQ_REMEDIES,
    recover: { command: nodeCommand('recovery') },
    warnings: nodeCommand('warnings'),
    backlogs: nodeCommand('backlogs'),
    leads: nodeCommand('drill', 'leads-most'),
    singleReplicas: {
      command: nodeCommand('single-replicas'),
      what: 'unreplicated queues',
      advice:
        'A classic queue has one replica. To convert it to a quorum queue, see ' +
        'node_modules/cdktf-brokers/docs/rabbitmq.md#change-the-default-queue-type',
    },
  };
}

/**
 * Returns the templates for `connect`. An AMQP URI holds only one endpoint. It has no query, which Spring
 * Boot and `amqp-publish` cannot read.
 *
 * `amqp-publish` also cannot read a user, password or vhost with characters outside ASCII.
 * @param certificate adds the settings that verify it
 */
export function writeAmqpOutput(isTls: boolean, certificate?: PresentedCertificate): ClientOutput {
  const uri = `amqp${isTls ? 's' : ''}://{user:uri}:{password:uri}@{endpoint}/{vhost:uri}`;
  const spring = {
    'spring.rabbitmq.addresses': '{endpoints}',
    'spring.rabbitmq.virtual-host': '{vhost}',
    'spring.rabbitmq.username': '{user}',
    'spring.rabbitmq.password': '{password}',
    ...(isTls && { 'spring.rabbitmq.ssl.enabled': 'true' }),
    ...(certificate && listSpringBundle('spring.rabbitmq', 'rabbitmq', certificate)),
    // The default waits a minute for a host that is down.
    'spring.rabbitmq.connection-timeout': '5s',
    'spring.rabbitmq.publisher-confirm-type': 'correlated',
    'spring.rabbitmq.publisher-returns': 'true',
    'spring.rabbitmq.template.retry.enabled': 'true',
  };
  const env = { AMQP_URL: uri, ...(certificate && listCaFile('AMQP_CA_FILE', certificate)) };
  return { texts: { uri, env, spring }, usesTls: isTls };
}

/** Lists the declared users that have a password, each with its first vhost. */
export function loginsIn({ users }: DefinitionsBuilder): NonNullable<ClientAccess['logins']> {
  return users.list().flatMap(({ name }) => {
    const password = users.password(name);
    return password === undefined ? [] : [{ name, password, vhost: users.vhostsOf(name)[0] ?? '/' }];
  });
}
