import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `Puts right what status lists as differing from the declarations: makes what is missing, sets back what was
changed by hand, and takes from declared users the rights that they were given by hand. Leaves alone what the
stack never declared, and refuses where an omission would delete data. Restarts nothing, and needs no state.
All hosts must run with the files of the code.

Exit code: 0 all is as declared, 1 something still differs or a host cannot be asked, 2 wrong usage.`;

export function repairCommand(): Command {
  return command('repair', 'Make users, rights, queues and topics as they are declared', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .action(async (name: string | undefined) => {
      const project = Project.synthesise();
      // A group that fails does not keep the others from their repair.
      for (const agent of project.groups(project.stack(name)))
        if ((await tellAgent(agent, { command: 'repair' })) !== 0) process.exitCode = 1;
    });
}
