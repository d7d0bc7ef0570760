import { ProductCommands } from '../core/model/operator';
import { SCRIPTS_DIRECTORY } from '../core/model/service';
import { bashProgram } from '../core/node/program';
import { ClientAccess } from '../core/operator-spec';
import { DefinitionsBuilder } from './declarations/definitions-builder';

const TOOLS = ['rabbitmqctl', 'rabbitmq-diagnostics', 'rabbitmq-queues', 'rabbitmq-streams'];

/** Reads the programs behind `cli`, `drill` and `switch-over`. */
export function rabbitMqCommands(): ProductCommands {
  // A limit of 0 seconds means no limit.
  const tool = (name: string) =>
    [name, ['env', 'LIMIT=0', `${SCRIPTS_DIRECTORY}/rabbitmq-cli`, name]] as const;
  return {
    tools: Object.fromEntries(TOOLS.map(tool)),
    drill: bashProgram('rabbitmq-drill'),
    takesWrites: bashProgram('rabbitmq-takes-writes'),
    leads: bashProgram('rabbitmq-drill', 'leads-most'),
  };
}

/** Returns the URI template for `connect`. An AMQP URI holds only one endpoint. */
export function amqpTexts(isTls: boolean, heartbeatSeconds: number): ClientAccess['texts'] {
  const uri = `amqp${isTls ? 's' : ''}://{user:uri}:{password:uri}@{endpoint}/{vhost:uri}?heartbeat=${heartbeatSeconds}`;
  return { uri, env: { AMQP_URL: uri } };
}

/** Lists the declared users that have a password, each with its first vhost. */
export function loginsIn({ users }: DefinitionsBuilder): NonNullable<ClientAccess['logins']> {
  return users.list().flatMap(({ name }) => {
    const password = users.password(name);
    return password === undefined ? [] : [{ name, password, vhost: users.vhostsOf(name)[0] ?? '/' }];
  });
}
