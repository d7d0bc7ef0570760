import { Command } from 'commander';
import { defined } from '../core/model/options';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `First starts the services that have ended, without any safety check. Then restarts those that run. Stops a host
that serves only while the others serve and have its data, and lets a leader hand over first. Delivers nothing.
A group with one host is away meanwhile.

Exit code: 0 the whole group serves, 1 a host must not stop or any service does not serve, 2 wrong usage.`;

export function restartCommand(): Command {
  return command('restart', 'Restart a host, or all hosts of a group in turn, without loss', MORE)
    .usage('[STACK] GROUP|HOST')
    .argument('<words...>')
    .action(async (words: string[]) => {
      const { agent, host } = Project.synthesise().choose(words, 'group or host');
      process.exitCode = await tellAgent(agent, { command: 'restart', ...defined({ host }) });
    });
}
