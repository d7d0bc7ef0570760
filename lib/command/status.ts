import { Command } from 'commander';
import { pause } from '../rollout/agent/engine/engine';
import { completeDeployCommands } from '../rollout/stack/deploy-command';
import { stackStatus } from '../rollout/status/stack-status';
import { statusText } from '../rollout/status/status-text';
import { undeclaredGroups } from '../rollout/status/undeclared-groups';
import { verdictOf } from '../rollout/status/verdict';
import { accountAgents, listMaintenance } from './project/cloud-accounts';
import { compareDeclarations, prepareDeclarations, PreparedDeclarations } from './project/declarations';
import { Project, Stack } from './project/project';
import { findUndeployedChanges } from './project/undeployed-changes';
import { command } from './usage';

const WATCH_SECONDS = 5;
/** Each round on ECS uses part of a daily quota of commands, which deploys and restores need too. */
const ON_ECS = { seconds: 60, rounds: 20 };
const MORE = `Shows whether each cluster is healthy, degraded or out of service. For each host, it shows its
health, memory, disk and role, and whether it must not be stopped now. It lists the users,
permissions, queues, topics, settings and cluster members that differ from the code. It changes
no data or setting.

Healthy and degraded both mean that clients can write. The last lines name a command for each
root cause, the most urgent last. Lines that begin with "warning:" change neither the state nor
the exit code. One such warning is for a system disk that is at least 90% full. For RabbitMQ,
they name the quorum queues with a message that was returned 20 times or more, or with dead
letters that no queue accepts. They also count the messages that each broker has dropped since
its start, as unroutable or at a delivery limit.

If a power cut has emptied a secret or configuration file, the service does not start, and this
command names the file. A deploy delivers it again.

Each running host checks whether its clients can write. The cluster is out of service if that
fails on all hosts, and degraded if only some hosts, queues, partitions or broker groups fail.
  RabbitMQ   needs an open listener, a majority of nodes, no alarm, and for each durable queue a
             leader and a majority of its members. A quorum queue must commit its pending entries
  Kafka      needs a leader and enough in-sync replicas for each partition, and no ACL that
             denies all writes
  RocketMQ   sends to the topic cdktf-brokers-probe on each master, and needs a writable route
             and a proxy that listens
  ZooKeeper  opens a session, logs in and closes it, which a majority must commit
  Valkey     sends SET XX for a missing key to the primary. It also fails if no sentinel answers,
             and at 99% of maxmemory if no key can be evicted
RabbitMQ and Kafka get no test message, because it would need one of your queues or topics, or
a new one. They are out of service when all replicated queues or partitions fail, even if one
with a single replica works.

A cluster is also degraded if its members or durability settings differ from the code, which
monitoring does not check, or if a restart was interrupted. A host whose files differ from the
code is "not checked" for drift until the next deploy.

It compares the code with the Terraform state, to find changes that are not deployed, such as a
memory limit, an image, a port or a secret. It warns if it cannot read the state or a variable.
Only cdktf diff finds changes made in the cloud's console, an argument that was removed from a
cloud resource, and changed arguments of other providers' resources.

It warns 30 days before a certificate or its CA expires. Unlike synth, it also reads one from a
variable, KMS or OOS, but only if the image has openssl.

If the cloud, SSH or Docker refuses you, the state is unknown, and status says why. That is not
an outage. If only some hosts cannot be asked, it shows the faults of the others, but no backups.
The cluster is then degraded if those others accept writes but have a fault. Otherwise it is
unknown, since the remaining hosts may still accept writes. While a host is unknown, a plan only
warns, but replace, rotate and recover stop. To recover without a machine that is gone for good,
set BROKERS_WITHOUT as the error of recover says.

A stopped instance or engine counts as down, and so does a machine whose SSH port or Cloud
Assistant agent does not answer. A cluster that neither its platform nor the Terraform state
knows is not deployed. If only the state has it, it is out of service.

Sidecars appear only when they fail. A Valkey server that is out of memory counts as
unhealthy. Memory excludes the page cache; without cgroup accounting it is the sum of the
processes. Its limit is the container's, or else the memory that the code reserves, once that
is deployed.

--verbose adds each service's release, start time and files. For RabbitMQ, Kafka and RocketMQ it
shows the five largest backlogs with their consumers, also with --json. They never change the
exit code.
  RabbitMQ  a queue's ready and unacknowledged messages, up to 5 s ago; no streams
  Kafka     a group's lag on a topic; no share groups, and no groups without committed offsets.
            A partition without an offset counts only after all members have left
  RocketMQ  a group's lag on a topic; no broadcasting groups, and no topics that no group has
            read, such as dead letters. Retries have a topic of their own
The consumers of a group are counted across all its topics. One running host counts for the
whole cluster, even during an alarm. If a leader or a whole broker group is down, the list is
"incomplete". If two hosts fail to count, each within 45 s, it is "unknown". The text shows
control characters in names as "?", and --json has the exact names.

On ECS, status normally sends one Cloud Assistant command to each machine, and one more for each
cluster's backlogs. It needs more after a fault, or if a command or its answer is too large for
one request, as with five products on a shared machine or thousands of declarations.

It also compares what the stack declares with declareIn or fromAttributes. That needs the
Terraform state and variables of the stack.

If the program has renamed or removed a cluster that still exists, status shows the last
deploy from this folder instead. It then exits with 3, or with 1 if a host is unhealthy.

--json prints stack, groups and advice, and any declarations, maintenance events and undeployed
resources. A group has these fields, of which the empty ones are left out:
  name, state           healthy, degraded, out of service, unknown or not deployed
  outage                why no writes succeed; partialOutage says which fail while others succeed
  hosts                 an entry for each service: host, service, and any problem, causes,
                        isStopped and isUnknown
  nextSteps             the advice, each with cause, text and command
  drift                 all differences from the code, as text. As data, they are in differences,
                        keptValues and lockedUsers
  uncheckedHosts        the hosts that were not checked for drift
  imageDifferences      the hosts that run different images of the same software
  expiredCertificates   a sentence for each
  warnings              such as queues with one replica, or certificates that expire in 30 days
  backup                newest, and any problem
  backlogs              with --verbose: the list largest, and any problem. An entry has queue and
                        vhost, or consumerGroup and topic, then messages and, if known, consumers.
                        largest is missing if the backlogs are unknown

Causes:
  unreachable, missing         machines do not answer; a machine, container or image is gone
  host-unreachable             one machine does not answer, and the other hosts are healthy
  host-stopped, stopped        the services of one host have exited; any others have
  survivor                     one RabbitMQ node is left
  needs-recovery               a server waits for your decision, usually after the loss of disks
  disk-rolled-back             a data disk was rolled back to a snapshot
  restore-unfinished           a restore was interrupted
  unresponsive, needs-restart  a server hangs or has lost a process, and another host has its data
  only-replica                 the same, but no other host is known to have the data
  disk-full, configuration     a disk or a setting must change
  certificate-expired          a certificate must be renewed
  drift                        writes fail on healthy hosts whose settings were changed by hand
  network                      running hosts cannot reach each other
  starting, waiting, crashing, writes-rejected, unknown
                               the log has the progress or the error

Causes of one product:
  RabbitMQ  memory-alarm, memory-full, disk-alarm, watermark-lowered, disk-limit-raised, drained,
            listeners-suspended, app-stopped, forgotten, import-unfinished
  Kafka     writes-denied, writes-resuming
  RocketMQ  cut-off, read-only, read-only-route
  Valkey    maxmemory, maxmemory-lowered, client-buffers, writes-paused, sync-loop

Causes of an unknown state:
  cloud-denied       the RAM policy denies an action; read-only credentials cannot run status
  cloud-credentials  the credentials are missing, invalid or expired
  cloud-quota        Cloud Assistant's daily quota is used up
  cloud-throttled    the API still throttles after up to two minutes of retries
  cloud-unavailable  the API still fails, or cannot be reached, after those retries
  cloud-rejected     the API returns another error, for example for a wrong clock
  ssh-key            your key is rejected
  ssh-host-key       the host key is unknown or has changed
  ssh-sudo           sudo fails
  ssh-login          another login failure, a name that does not resolve, or a jump host is down
  docker-access      no permission for the socket, a rejected certificate or key, or no working
                     docker command

Exit code:
  0  all hosts are healthy, and match the code
  1  a host is unhealthy or unreachable, some or all writes fail, the state is unknown, a
     cluster is not deployed, or its members or durability settings differ from the code
  2  wrong usage
  3  all hosts are healthy, but something differs from the code or is not deployed, the hosts of
     a cluster run different images, a backup is missing, the machines do not share their backup
     folder, or Alibaba Cloud has scheduled maintenance`;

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
  const [groups, { events, problem }, undeployed] = await Promise.all([
    stackStatus(directory, { countsBacklogs: verbose }),
    listMaintenance({ name: stack, directory }),
    findUndeployedChanges(directory),
  ]);
  if (problem !== undefined) console.error(`Warning: cannot read the maintenance events: ${problem}`);
  if (undeployed.problem !== undefined && groups.some(({ state }) => state === 'healthy'))
    console.error(`Warning: cannot tell whether all of the code is deployed: ${undeployed.problem}`);
  const declarations = await Promise.all(prepared.map(compareDeclarations));
  const verdict = verdictOf(groups, stack, undeclared, declarations, events, undeployed.resources.length > 0);
  const advice = verdict.advice.map((line) => completeDeployCommands(line, directory));
  process.exitCode = verdict.code;
  if (json === true) {
    console.log(
      JSON.stringify({
        stack,
        groups,
        ...(declarations.length > 0 && { declarations }),
        ...(events.length > 0 && { maintenance: events }),
        ...(undeployed.resources.length > 0 && { undeployed: undeployed.resources }),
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
