import { Command } from 'commander';
import { pause } from '../rollout/agent/engine/engine';
import { completeDeployCommands } from '../rollout/status/deploy-command';
import { stackStatus } from '../rollout/status/stack-status';
import { statusText } from '../rollout/status/status-text';
import { undeclaredGroups } from '../rollout/status/undeclared-groups';
import { verdictOf } from '../rollout/status/verdict';
import { accountAgents, listMaintenance } from './project/cloud-accounts';
import { compareDeclarations, prepareDeclarations, PreparedDeclarations } from './project/declarations';
import { Project, Stack } from './project/project';
import { command } from './usage';

const WATCH_SECONDS = 5;
/** Each round on ECS uses part of a daily quota of commands, which deploys and restores need too. */
const ON_ECS = { seconds: 60, rounds: 20 };
const MORE = `Shows whether each cluster is healthy, degraded or out of service. For each host, it shows its
health, memory, disk and role, and whether it must not be stopped now. It lists the users,
permissions, queues, topics, settings and cluster members that differ from the code. It changes
no data or setting.

Healthy and degraded both mean that clients can write. The last lines name a command for each
cause, the most urgent last.

If the cloud, SSH or Docker refuses you, the state is unknown, and status says why. That is not
an outage. A cluster that neither its platform nor the Terraform state knows is not deployed.

Sidecars appear only when they fail. A Valkey server that is out of memory counts as
unhealthy. Memory excludes the page cache; without cgroup accounting it is the sum of the
processes.

--verbose adds each service's release, start time and files. For RabbitMQ, Kafka and RocketMQ it
shows the five largest backlogs with their consumers, also with --json. They never change the
exit code.

It also compares what the stack declares with declareIn or fromAttributes. That needs the
Terraform state and variables of the stack.

If the program has renamed or removed a cluster that still exists, status shows the last
deploy from this folder instead. It then exits with 3, or with 1 if a host is unhealthy.

Exit code:
  0  all hosts are healthy and match the code
  1  a host is unhealthy or unreachable, some or all writes fail, the state is unknown, a
     cluster is not deployed, or its members or durability settings differ from the code
  2  wrong usage
  3  all hosts are healthy, but something differs from the code, the hosts of a cluster run
     different images, a backup is missing, the machines do not share their backup folder,
     or Alibaba Cloud has scheduled maintenance`;

interface Options {
  readonly json?: boolean;
  readonly watch?: boolean;
  readonly verbose?: boolean;
}

export function statusCommand(): Command {
  return command('status', 'Show cluster and host health', MORE)
    .argument('[STACK]', 'optional if the app has only one stack')
    .option('--json', 'print one line of JSON')
    .option('--verbose', 'show each service and sidecar in detail, and the largest backlogs')
    .option('--watch', 'refresh every 5 s until Ctrl-C; on ECS, once a minute for 20 minutes')
    .action(async (name: string | undefined, options: Options) => {
      const project = Project.forReading();
      const declared = project.stack(name);
      const deployed = project.lastDeployed(declared);
      const undeclared = await undeclaredGroups(declared.directory, deployed.directory);
      const stack = undeclared.length > 0 ? deployed : declared;
      const prepared = await prepareDeclarations(declared);
      if (prepared.length === 0) project.groups(stack);
      if (options.watch !== true) return show(stack, undeclared, prepared, options);
      process.once('SIGINT', () => process.exit(130));
      // Declarations may be on a cluster that another stack runs on ECS.
      const involved = prepared.length === 0 ? [stack] : project.stacks;
      const { seconds, rounds } = involved.some((each) => accountAgents(each).length > 0)
        ? ON_ECS
        : { seconds: WATCH_SECONDS, rounds: Infinity };
      for (let round = 1; ; round++) {
        await show(stack, undeclared, prepared, options).catch((error: unknown) => {
          console.error((error as Error).message);
        });
        if (round === rounds) break;
        await pause(1000 * seconds);
      }
      console.error(
        `Stopped after ${rounds} rounds, to save the daily quota of Cloud Assistant. Run it again to continue.`,
      );
    });
}

async function show(
  { name: stack, directory }: Stack,
  undeclared: readonly string[],
  prepared: readonly PreparedDeclarations[],
  { json, watch, verbose = false }: Options,
): Promise<void> {
  const [groups, { events, problem }] = await Promise.all([
    stackStatus(directory, { countsBacklogs: verbose }),
    listMaintenance({ name: stack, directory }),
  ]);
  if (problem !== undefined) console.error(`Warning: cannot read the maintenance events: ${problem}`);
  const declarations = await Promise.all(prepared.map(compareDeclarations));
  const verdict = verdictOf(groups, stack, undeclared, declarations, events);
  const advice = verdict.advice.map((line) => completeDeployCommands(line, directory));
  process.exitCode = verdict.code;
  if (json === true) {
    console.log(
      JSON.stringify({
        stack,
        groups,
        ...(declarations.length > 0 && { declarations }),
        ...(events.length > 0 && { maintenance: events }),
        advice,
      }),
    );
    return;
  }
  if (watch === true) console.clear();
  const more =
    verbose || groups.length === 0
      ? []
      : [`For each service, and the backlogs: npx cdktf-brokers status ${stack} --verbose`];
  console.log(
    statusText(groups, { declarations, advice: advice.length > 0 ? advice : more, isVerbose: verbose }),
  );
}
