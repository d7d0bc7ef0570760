import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { confirm } from './confirm';
import { Project } from './project';
import { command, UsageError } from './usage';

const MORE = `Sends numbered messages through a scratch queue, topic or key named cdktf-brokers-drill, kills the service that
leads it, and starts that again after 15 s. Prints the lost messages, the duplicates and the longest wait.
Your clients of that service are cut off as in a real crash. Refuses while a copy is missing.

Exit code: 0 nothing was lost, 1 something was or the drill was refused, 2 wrong usage.`;

export function drillCommand(): Command {
  return command('drill', 'Kill a leader under traffic, and count what is lost', MORE)
    .usage('[STACK] GROUP [options]')
    .argument('<words...>')
    .option('-y, --yes', 'do not ask first')
    .action(async (words: string[], { yes = false }: { readonly yes?: boolean }) => {
      const { agent } = Project.synthesise().choose(words, 'group');
      const { name, stack, operator } = agent.request;
      if (operator?.drill === undefined) throw new UsageError(`${name} holds no messages: name a cluster`);
      const warning = `This kills one server of ${name} in ${stack}, and cuts its clients off.`;
      if (!yes) await confirm(warning, name, 'nothing was killed');
      process.exitCode = await tellAgent(agent, { command: 'drill' });
    });
}
