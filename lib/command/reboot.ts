import { Command } from 'commander';
import { defined } from '../core/model/options';
import { runAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known } from './usage';

const MORE = `Reboots a machine only when every group on it passes the safety checks, including groups of
other stacks. Leaders hand over first, and the command waits until all hosts are healthy
again. A group with one host is down during the reboot, like everything else on the machine.

Exit code: 0 all hosts are healthy again, 1 a machine must not stop or did not come back, 2
wrong usage.`;

export function rebootCommand(): Command {
  return command('reboot', 'Reboot shared machines one at a time, with safety checks', MORE)
    .argument('[STACK]', 'optional if the app has only one stack')
    .option('--machine <ADDRESS>', 'reboot only this machine')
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
        process.exitCode = await runAgent(agent, { command: 'reboot', ...defined({ address }) });
        if (process.exitCode !== 0) return;
      }
    });
}
