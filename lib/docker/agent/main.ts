/**
 * The Docker agent. Terraform's `local-exec` starts it on the machine that applies the stack.
 * It needs Node.js and the `docker` command.
 * The build bundles it into one file, since only this folder is copied beside the synthesised stack.
 */
import { AgentError } from '../../rollout/agent/agent-error';
import { checkBackupTarget } from '../../rollout/agent/backup/target-check';
import { deployCluster, isStepSkipped } from '../../rollout/agent/cluster-deploy';
import { isFromState } from '../../rollout/agent/deployment-owner';
import { DockerCommand } from '../../rollout/agent/engine/docker-command';
import { Engine } from '../../rollout/agent/engine/engine';
import { BACKUP_CHECK_ACTION, PLAN_ACTION, readInput, requireMember } from '../../rollout/agent/input';
import { runAgentProcess } from '../../rollout/agent/process/agent-process';
import { fail, IO } from '../../rollout/agent/process/console';
import { readRequest } from '../../rollout/agent/request';
import { ReadyTimeout } from '../../rollout/agent/service/ready-timeout';
import { operate } from '../../rollout/operator/operate';
import { printUnknownStatus } from '../../rollout/operator/status/unknown-status';
import { answerPlan } from '../../rollout/plan/check';
import { rollOutWithRepairs } from '../../rollout/plan/repairs';
import { rollOut } from '../../rollout/rules/roll-out';
import { keepDeployedManifest } from '../../rollout/stack/manifest';
import { containerNames } from './container-name';
import {
  beforeMoves,
  findHosts,
  groupControl,
  removeHosts,
  removeOtherGroups,
  removePlatform,
} from './docker-hosts';
import { assertEngineAccess } from './engine-access';
import { engineLock } from './engine-lock';
import { startFirst } from './first-start';
import { openPorts, publish, unpublish } from './forwarders';
import { DockerInput } from './input';
import { NETWORK_LABEL } from './labels';
import { leave } from './leave';
import { assertOwnContainers, begin, end, isOwn } from './ownership';
import { checkContainers } from './plan';
import { describePorts } from './port-report';
import { preflight } from './preflight';
import { AgentGroup, AgentPlatform } from './request';
import { provideStarter } from './service-starter';
import { runRollOutWithMarker } from './unfinished';
import { provideVolumes, releaseVolumes } from './volumes';

const INPUT = readInput<DockerInput>();
/** Id of the state that is applied. Empty where an earlier release has written the state. */
const STATE = INPUT.state ?? '';
/** Actions that receive the resolved values of their request. */
const ACTIONS_WITH_VALUES = ['first-start', 'roll-out', BACKUP_CHECK_ACTION];

/** Runs `work`, which stops or removes things, unless another state has taken the deployment over. */
async function runIfOwnedByState(
  platform: AgentPlatform,
  work: (engine: Engine) => Promise<void>,
): Promise<void> {
  const engine = new DockerCommand(platform);
  if (await isOwn(engine, platform.labels, STATE)) await work(engine);
  else console.log('skipped: the deployment on this Docker engine belongs to another Terraform state');
}

/** Runs `work` under the lock that the platform's groups use. */
function holdPlatformLock(platform: AgentPlatform, work: () => Promise<void>): Promise<void> {
  const network = platform.labels[NETWORK_LABEL] ?? '';
  return engineLock(new DockerCommand(platform), requireMember(INPUT, 'stack'), network).hold({}, work);
}

async function main(action: string | undefined): Promise<void> {
  if (isStepSkipped()) return;
  if (action === 'begin') {
    const request = requireMember(INPUT, 'beginning');
    await holdPlatformLock(request, () =>
      begin(new DockerCommand(request), request, requireMember(INPUT, 'stack')),
    );
    return;
  }
  if (action === 'preflight') {
    const request = requireMember(INPUT, 'preflight');
    await preflight(new DockerCommand(request), request);
    return;
  }
  if (action === PLAN_ACTION)
    return answerPlan(() => checkContainers(readRequest(process.env, false) as AgentGroup, INPUT));
  keepDeployedManifest();
  if (action === 'remove-others') {
    const request = { ...requireMember(INPUT, 'platform'), groups: requireMember(INPUT, 'groups') };
    await holdPlatformLock(request, () =>
      runIfOwnedByState(request, (engine) => removeOtherGroups(engine, request)),
    );
    return;
  }
  if (action === 'remove-platform') {
    const request = requireMember(INPUT, 'platform');
    await holdPlatformLock(request, () =>
      runIfOwnedByState(request, async (engine) => {
        await removePlatform(engine, request);
        await end(engine, request, requireMember(INPUT, 'stack'));
      }),
    );
    return;
  }
  if (action === 'release-volumes') {
    const request = requireMember(INPUT, 'platform');
    await holdPlatformLock(request, () =>
      runIfOwnedByState(request, (engine) =>
        releaseVolumes(engine, request, requireMember(INPUT, 'volumes')),
      ),
    );
    return;
  }
  if (action === 'open-ports' || action === 'publish') {
    const request = requireMember(INPUT, 'ports');
    await holdPlatformLock(request, () =>
      (action === 'publish' ? publish : openPorts)(new DockerCommand(request), request),
    );
    return;
  }
  if (action === 'publish-status') {
    const request = requireMember(INPUT, 'ports');
    console.log(await describePorts(new DockerCommand(request), request));
    return;
  }
  if (action === 'unpublish') {
    const request = requireMember(INPUT, 'portsGroup');
    await holdPlatformLock(request, () => runIfOwnedByState(request, (engine) => unpublish(engine, request)));
    return;
  }
  const group = readRequest(process.env, ACTIONS_WITH_VALUES.includes(action ?? '')) as AgentGroup;
  // A command that only reads must report an engine that hangs, however long a start may take.
  const isReading = INPUT.stateIds?.purpose === 'read';
  const engine = new DockerCommand(
    group,
    new ReadyTimeout(isReading ? undefined : group.readyTimeoutSeconds),
  );
  const lock = engineLock(new DockerCommand(group), group.stack, group.network);
  if (action === BACKUP_CHECK_ACTION) return checkBackupTarget(group, groupControl(engine, group).hosts, IO);
  if (action !== 'operate') return lock.hold({}, () => deploy(action, engine, group));
  await assertEngineAccess(engine);
  if (!isFromState(group)) await assertOwnContainers(engine, group, group.hosts.flatMap(containerNames));
  await operate(group, findHosts(engine, group), lock);
}

async function deploy(action: string | undefined, engine: Engine, group: AgentGroup): Promise<void> {
  switch (action) {
    case 'first-start':
      await startFirst(engine, group, requireMember(INPUT, 'groups'), STATE);
      return;
    case 'roll-out': {
      const control = groupControl(engine, group);
      await runRollOutWithMarker(engine, group, async (resumed) => {
        await provideVolumes(engine, group);
        await deployCluster(group, { group: control, io: IO }, async () => {
          const first = await beforeMoves(engine, group);
          if (first !== undefined) await rollOut({ ...first, resumed }, IO);
          await rollOutWithRepairs({ group, hosts: control.hosts, io: IO }, () =>
            rollOut({ ...control, resumed }, IO),
          );
        });
        await provideStarter(engine, group);
      }).catch((error: unknown) => {
        fail(error, group.stack);
      });
      return;
    }
    case 'leave':
      await runIfOwnedByState(group, () => leave(engine, group, requireMember(INPUT, 'members')));
      return;
    case 'remove':
      await runIfOwnedByState(group, () => removeHosts(engine, group));
      return;
    default:
      throw new AgentError(
        `unknown action ${action ?? '(none)'}: begin, preflight, first-start, roll-out, ${BACKUP_CHECK_ACTION}, operate, leave, open-ports, publish, publish-status, unpublish, remove, remove-others, release-volumes or remove-platform`,
      );
  }
}

runAgentProcess((action) => main(action).catch(printUnknownStatus));
