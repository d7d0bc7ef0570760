import { Command, InvalidArgumentError } from 'commander';
import { ClientFormat } from '../core/model/operator';
import { defined } from '../core/model/options';
import { spelledAs } from '../core/model/spelling';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known, UsageError } from './usage';

const MORE = `Reads the password from a host, so the stack needs no output for it. Names a published port if there is one,
else a pair or a load balancer, else the hosts.

Formats: RabbitMQ and Valkey uri, env; Kafka java, librdkafka, env; ZooKeeper env, java.
RocketMQ has env and java for gRPC, spring for the proxies' remoting port, and spring-direct for the name servers.`;

interface Options {
  readonly user: string;
  readonly as?: string;
  readonly at?: string;
}

export function connectCommand(): Command {
  return command('connect', 'Print what a client needs, with the password', MORE)
    .usage('[STACK] GROUP --user NAME [options]')
    .argument('<words...>')
    .requiredOption('--user <NAME>', 'a declared user, or the administrator')
    .option('--as <FORMAT>', 'one of the formats below (default: the first that the product has)')
    .option('--at <HOST:PORT>', 'name this endpoint instead', endpoint)
    .action(async (words: string[], options: Options) => {
      const { agent } = Project.forReading().choose(words, 'group');
      const { operator, name } = agent.request;
      if (operator === undefined) throw new UsageError(`${name} has no users: name a cluster`);
      const formats = Object.keys(operator.texts) as ClientFormat[];
      process.exitCode = await tellAgent(agent, {
        command: 'connect',
        user: known(
          'user',
          options.user,
          operator.users.map((user) => user.name),
        ),
        format: known('format', spelledAs(options.as ?? formats[0] ?? '', formats), formats),
        ...defined({ at: options.at }),
      });
    });
}

function endpoint(text: string): string {
  if (/^[\w.-]+:\d{1,5}$/.test(text)) return text;
  throw new InvalidArgumentError('Write e.g. mq.example.com:5672.');
}
