import { Command, InvalidArgumentError } from 'commander';
import { ClientFormat } from '../core/model/operator';
import { defined } from '../core/model/options';
import { spelledAs } from '../core/model/spelling';
import { runAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known, UsageError } from './usage';

const MORE = `Reads the password from a host, even one from KMS, so the stack needs no output for it. Prints
a published port if there is one, otherwise the HAProxy pair or load balancer, otherwise the
hosts. A RabbitMQ URI has the user's first vhost. No host has the password of a user from
declareIn: give that stack an output with user.connectionUri().

Formats, the default first:
  RabbitMQ          uri, env, spring
  Valkey            uri, env, spring, spring-direct (sentinels)
  Kafka             java, librdkafka, env, spring
  ZooKeeper         env, java
  RocketMQ          env, java (gRPC), spring (proxy remoting port), spring-direct (name servers)`;

interface Options {
  readonly user: string;
  readonly as?: string;
  readonly at?: string;
}

export function connectCommand(): Command {
  return command('connect', 'Print the address and credentials for a client', MORE)
    .usage('[STACK] GROUP --user NAME [options]')
    .argument('<arguments...>')
    .requiredOption('--user <NAME>', 'a declared user, or the administrator')
    .option('--as <FORMAT>', 'one of the formats below')
    .option('--at <HOST:PORT>', 'print this address instead', endpoint)
    .action(async (args: string[], options: Options) => {
      const { agent } = Project.forReading().choose(args, 'group');
      const { operator, name } = agent.request;
      if (operator === undefined || Object.keys(operator.texts).length === 0)
        throw new UsageError(`${name} has no users. Name a cluster instead.`);
      const formats = Object.keys(operator.texts) as ClientFormat[];
      process.exitCode = await runAgent(agent, {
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
  throw new InvalidArgumentError('Expected HOST:PORT, such as mq.example.com:5672.');
}
