import { Command } from 'commander';
import { declarationsAgents, groupAgents, runAgent } from '../rollout/stack/stack-agents';
import { repairDeclarations } from './project/declarations';
import { Project } from './project/project';
import { restoreUser } from './restore-user';
import { command, UsageError } from './usage';

const MORE = `Reverts the drift that status reports: creates missing objects, reverts manual changes,
corrects the members of a cluster, and revokes permissions that declared users were granted by
hand (in RabbitMQ, only in declared vhosts). Objects that the stack never declared are left
alone. So is a value whose reversal could delete data, such as a longer retention that was set
by hand: repair prints how to adopt or revert it.

A user that was deleted, disabled, denied all access, left without any permission or given another
password by hand stays so, because its password may have leaked. --user restores it with its old
password, and does nothing else.

It also starts stopped services, but restarts nothing that is running. The current code must
be deployed to all hosts. What the stack declares with declareIn or fromAttributes needs its
Terraform state and variables.

Exit code: 0 all hosts are healthy, and their declarations match the code apart from such values
and users, 1 something else still differs or is unhealthy, 2 wrong usage.`;

interface Options {
  readonly user?: string;
  readonly cluster?: string;
}

export function repairCommand(): Command {
  return command('repair', 'Start stopped services, and revert drift from the code', MORE)
    .argument('[STACK]', 'optional if the app has only one stack')
    .option('--user <name>', 'only restore this locked-out user, with its old password')
    .option('--cluster <name>', 'with --user, the cluster of that user')
    .action(async (name: string | undefined, { user, cluster }: Options) => {
      if (user === undefined && cluster !== undefined) throw new UsageError('--cluster goes with --user.');
      const project = Project.synthesise();
      const stack = project.stack(name);
      if (user !== undefined) {
        if ((await restoreUser(stack, user, cluster)) !== 0) process.exitCode = 1;
        return;
      }
      const declares = declarationsAgents(stack.directory).length > 0;
      const groups = declares ? groupAgents(stack.directory) : project.groups(stack);
      // Clusters go first, since a proxy is healthy only while its servers are.
      const agents = groups.toSorted(
        (one, other) =>
          Number(one.request.driftCommand === undefined) - Number(other.request.driftCommand === undefined),
      );
      // A group that fails does not keep the others from their repair.
      for (const agent of agents)
        if ((await runAgent(agent, { command: 'repair' })) !== 0) process.exitCode = 1;
      if (!(await repairDeclarations(stack, groups.length > 0))) process.exitCode = 1;
    });
}
