import { Command } from 'commander';
import { pause } from '../rollout/agent/engine';
import { stackStatus } from '../rollout/status/stack-status';
import { statusText } from '../rollout/status/status-text';
import { undeclaredGroups } from '../rollout/status/undeclared-groups';
import { verdictOf } from '../rollout/status/verdict';
import { accountAgents } from './cloud-accounts';
import { Project, Stack } from './project';
import { command } from './usage';

const WATCH_SECONDS = 5;
/** Each round on ECS takes commands from a quota for the day, which deploys and restores need too. */
const ON_ECS = { seconds: 60, rounds: 20 };
const MORE = `Says whether each cluster is healthy, degraded, or out of service. Then says of each host whether it serves or
why not, its memory, disk and role, and whether it must not stop now.
Lists the users, rights, queues, topics and settings that differ from their declarations. Changes nothing.

Exit code: 0 all serve as declared, 1 one does not serve or cannot be asked, 2 wrong usage,
3 all serve, but something differs from the declarations, or a backup has failed or is overdue.`;

interface Options {
  readonly json?: boolean;
  readonly watch?: boolean;
  readonly verbose?: boolean;
}

export function statusCommand(): Command {
  return command('status', 'Show cluster and host health', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--json', 'print one line of JSON')
    .option('--verbose', 'show each service and sidecar, with its release, start time and files')
    .option('--watch', 'ask again every 5 s until Ctrl-C; on ECS, once a minute for 20 minutes')
    .action(async (name: string | undefined, options: Options) => {
      const project = Project.forReading();
      const declared = project.stack(name);
      const deployed = project.lastDeployed(declared);
      const undeclared = await undeclaredGroups(declared.directory, deployed.directory);
      const stack = undeclared.length > 0 ? deployed : declared;
      project.groups(stack);
      if (options.watch !== true) return show(stack, undeclared, options);
      process.once('SIGINT', () => process.exit(130));
      const { seconds, rounds } =
        accountAgents(stack).length > 0 ? ON_ECS : { seconds: WATCH_SECONDS, rounds: Infinity };
      for (let round = 1; ; round++) {
        await show(stack, undeclared, options).catch((error: unknown) => {
          console.error((error as Error).message);
        });
        if (round === rounds) break;
        await pause(1000 * seconds);
      }
      console.error(
        `Stopped after ${rounds} rounds, to save the daily quota of Cloud Assistant. Run it again to go on.`,
      );
    });
}

async function show(
  { name: stack, directory }: Stack,
  undeclared: readonly string[],
  { json, watch, verbose = false }: Options,
): Promise<void> {
  const groups = await stackStatus(directory);
  const { code, advice } = verdictOf(groups, stack, undeclared);
  process.exitCode = code;
  if (json === true) {
    console.log(JSON.stringify({ stack, groups, advice }));
    return;
  }
  if (watch === true) console.clear();
  const more = verbose ? [] : [`For each service and sidecar: npx cdktf-brokers status ${stack} --verbose`];
  console.log(statusText(groups, { advice: advice.length > 0 ? advice : more, isVerbose: verbose }));
}
