import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `Restarts the services that lead as restart does: Valkey's primary, ZooKeeper's leader, Kafka's active controller,
RocketMQ's masters, the RabbitMQ node that leads most queues, or the proxy with the floating address.

Exit code: 0 another host leads, 1 none does, 2 wrong usage.`;

export function switchOverCommand(): Command {
  return command('switch-over', 'Let another host lead, without loss', MORE)
    .usage('[STACK] GROUP')
    .argument('<words...>')
    .action(async (words: string[]) => {
      const { agent } = Project.synthesise().choose(words, 'group');
      process.exitCode = await tellAgent(agent, { command: 'switch-over' });
    });
}
