import { Command } from 'commander';
import { defined } from '../core/model/options';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known } from './usage';

const MORE = `Reboots a machine only while every group on it can do without it, also those of other stacks. Lets leaders hand
over first, and waits until all serve again. A group with one host is away meanwhile, like all else on the machine.

Exit code: 0 all serve again, 1 a machine must not stop or does not come back, 2 wrong usage.`;

export function rebootCommand(): Command {
  return command('reboot', 'Reboot the machines that groups share, in turn and without loss', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--machine <ADDRESS>', 'reboot only this one')
    .action(async (name: string | undefined, { machine: address }: { readonly machine?: string }) => {
      const project = Project.synthesise();
      const pools = project.pools(project.stack(name));
      if (address !== undefined)
        known(
          'machine',
          address,
          pools.flatMap(({ addresses }) => addresses),
        );
      for (const agent of pools.filter(
        ({ addresses }) => address === undefined || addresses.includes(address),
      )) {
        process.exitCode = await tellAgent(agent, { command: 'reboot', ...defined({ address }) });
        if (process.exitCode !== 0) return;
      }
    });
}
