import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `Puts right what status lists as differing from the declarations: makes what is missing, sets back what was
changed by hand, and takes from declared users the rights that they were given by hand. Leaves alone what the
stack never declared, and refuses where an omission would delete data. Starts the services that have ended,
restarts nothing that runs, and needs no state. All hosts must have the files of the code.

Exit code: 0 all serve as declared, 1 something still differs or does not serve, 2 wrong usage.`;

export function repairCommand(): Command {
  return command('repair', 'Make users, rights, queues and topics as they are declared', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .action(async (name: string | undefined) => {
      const project = Project.synthesise();
      // Clusters go first, since a proxy serves only while its servers do.
      const agents = [...project.groups(project.stack(name))].sort(
        (one, other) =>
          Number(one.request.driftCommand === undefined) - Number(other.request.driftCommand === undefined),
      );
      // A group that fails does not keep the others from their repair.
      for (const agent of agents)
        if ((await tellAgent(agent, { command: 'repair' })) !== 0) process.exitCode = 1;
    });
}
