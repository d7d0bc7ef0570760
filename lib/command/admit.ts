import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `A machine with snapshots starts no service after its data disk was rolled back.
This starts the youngest disks until a majority runs, and then each other one while those serve.
It needs all machines. Repeat it if it was interrupted.

Exit code: 0 all serve, 1 a host is away or does not serve, 2 wrong usage.`;

export function admitCommand(): Command {
  return command('admit', 'Start the hosts whose data disks were rolled back, in a safe order', MORE)
    .usage('[STACK] GROUP')
    .argument('<words...>')
    .action(async (words: string[]) => {
      const { agent } = Project.synthesise().choose(words, 'group');
      process.exitCode = await tellAgent(agent, { command: 'admit' });
    });
}
