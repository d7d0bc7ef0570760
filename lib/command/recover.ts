import { Command } from 'commander';
import { omitUndefined } from '../core/model/options/options';
import { MORE_TO_CONFIRM } from '../rollout/operator/operation';
import { askAgent, runAgent } from '../rollout/stack/stack-agents';
import { confirm } from './confirm';
import { Project } from './project/project';
import { command, UsageError } from './usage';

const MORE = `Use it when machines or disks will not come back. It prints what may be lost, and asks. If a
later step would lose more, it asks again. It changes nothing if no recovery is needed, or if it
finds that the survivor is only cut off from running hosts.

A host that does not answer may only be cut off, and still serve clients. A recovery would
lose what that host has confirmed meanwhile, so the command stops, even with --yes. Switch that
machine off first. Unless it is an ECS instance, also set BROKERS_WITHOUT as the error says. That
value is valid for an hour.

After lost disks, it lets the servers that wait for them continue with the remaining data.
When only one host is left:
  RabbitMQ  the survivor serves publishers and consumers alone
  Kafka     the survivor serves readers of the partitions that it leads
  Others    replace the machines first

Name the cluster or the surviving host. A step may take up to 30 minutes. Run the command again
if it times out or is interrupted.

Exit code: 0 recovered, 1 not needed, not safe or failed, 2 wrong usage.`;

export function recoverCommand(): Command {
  return command('recover', 'Continue with the data that is left after losing machines or disks', MORE)
    .usage('[STACK] GROUP|HOST [options]')
    .argument('<arguments...>')
    .option('-y, --yes', 'do not ask for confirmation')
    .action(async (args: string[], { yes = false }: { readonly yes?: boolean }) => {
      const { agent, host } = Project.synthesise().choose(args, 'group or host');
      const { name, operator } = agent.request;
      if (operator?.recover === undefined)
        throw new UsageError(`${name} has no replicated data to recover. Name a cluster instead.`);
      const scope = omitUndefined({ host });
      do {
        const { steps, warning } = await askAgent(agent, { command: 'recover-plan', ...scope });
        console.log(warning);
        if (!yes) await confirm('This cannot be undone.', host ?? name, 'these steps were not taken');
        process.exitCode = await runAgent(agent, { command: 'recover', ...scope, steps });
      } while (process.exitCode === MORE_TO_CONFIRM);
    });
}
