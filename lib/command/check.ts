import { Command } from 'commander';
import { machineAgents, tellAgent } from '../rollout/status/stack-agents';
import { accountAgents } from './cloud-accounts';
import { Project } from './project';
import { command } from './usage';

const MORE = `Prints one table, with a fix for each failure. A deploy checks the same.

On your own servers, tries the login, root, the clock, memory, disks, ports, Docker, the images, and the network
between the machines. Lists the ports that a firewall must let through. Sends the images that a machine lacks, once
nothing else fails. Changes nothing else.

On Alibaba Cloud, checks the credentials, permissions, OSS, Docker, what each zone sells, and the quotas. Then
estimates the monthly price. Creates nothing.

Exit code: 0 nothing has failed, 1 something has, 2 wrong usage.`;

export function checkCommand(): Command {
  return command('check', 'Tell whether your servers or your cloud account can run a stack', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .action(async (name: string | undefined) => {
      const project = Project.synthesise();
      const stack = project.stack(name);
      const accounts = accountAgents(stack);
      const codes: number[] = [];
      for (const agent of accounts) codes.push(await tellAgent(agent, { command: 'check' }));
      for (const agent of accounts.length === 0 ? project.pools(stack) : machineAgents(stack.directory))
        codes.push(await tellAgent(agent, { command: 'check' }));
      process.exitCode = Math.max(...codes);
    });
}
