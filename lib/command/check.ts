import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `Tries on each machine the login, root, the clock, memory, disks, ports, Docker, the images, and the ways to
the other machines. Prints one table, with a cure for each failure, and the ports that a firewall must let through.
Sends the images that a machine lacks, once nothing else fails. Changes nothing else. A deploy checks the same.

Exit code: 0 nothing has failed, 1 something has, 2 wrong usage.`;

export function checkCommand(): Command {
  return command('check', 'Tell whether your own servers can run a stack', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .action(async (name: string | undefined) => {
      const project = Project.synthesise();
      const codes: number[] = [];
      for (const agent of project.pools(project.stack(name)))
        codes.push(await tellAgent(agent, { command: 'check' }));
      process.exitCode = Math.max(...codes);
    });
}
