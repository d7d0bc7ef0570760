/**
 * The SSH agent. Terraform's `local-exec` starts it on the machine that applies the stack.
 * It needs Node.js and the `ssh` command.
 * The build bundles it into one file, since only this folder is copied beside the synthesised stack.
 */
import { actOnPool, poolRequestOf } from '../../machine/agent/pool/actions';
import { machinesOf } from '../../machine/agent/pool/group-actions';
import { IPoolPlatform, Pool } from '../../machine/agent/pool/pool';
import { GroupRequest } from '../../machine/agent/pool/request';
import { assertOwnTenants } from '../../machine/agent/pool/tenancy';
import { isStepSkipped } from '../../rollout/agent/cluster-deploy';
import { isFromState } from '../../rollout/agent/deployment-owner';
import { PLAN_ACTION, readInput } from '../../rollout/agent/input';
import { runAgentProcess } from '../../rollout/agent/process/agent-process';
import { IO } from '../../rollout/agent/process/console';
import { readRequest } from '../../rollout/agent/request';
import { describeSshForwarding } from '../../rollout/operator/connect/port-forwarding';
import { CommandInput } from '../../rollout/operator/operation';
import { answerPlan } from '../../rollout/plan/check';
import { keepDeployedManifest } from '../../rollout/stack/manifest';
import { removeAdditions } from './additions';
import { SshClient } from './client';
import { closePorts } from './firewall';
import { removeGuard } from './guard';
import { ImageSupply } from './image-supply';
import { removeImages } from './images';
import { checkServers } from './plan';
import { Preparation } from './preparation';
import { SshAccess, SshRequest } from './request';
import { SshMachine } from './ssh-machine';

async function main(action: string | undefined): Promise<void> {
  if (isStepSkipped()) return;
  if (action === PLAN_ACTION)
    return answerPlan(() =>
      checkServers(readRequest(process.env, false) as GroupRequest<SshAccess>, readInput()),
    );
  keepDeployedManifest();
  const request = poolRequestOf(action);
  const machines = new Map<string, SshMachine>();
  const machineOf = (login: string): SshMachine => {
    // Commands read the standard output as JSON.
    const io = { ...IO, print: console.error };
    return machines.getOrInsertComputed(
      login,
      () => new SshMachine(new SshClient(login, request.access as SshAccess), io),
    );
  };
  const platform: IPoolPlatform = {
    reach: ({ login }) => Promise.resolve(machineOf(login)),
    describeForwarding: ({ login }, port) =>
      describeSshForwarding(new SshClient(login, request.access as SshAccess).target, port),
    provideImages: (group, all, which) =>
      new ImageSupply(pool, { ...(request as SshRequest), groups: [group] }, machineOf).restore(all, which),
    release: async (reached) => {
      await closePorts(request as SshRequest, reached, []);
      const name = reached.own?.name ?? request.pool.name;
      await removeGuard(request as SshRequest, name, reached);
      await removeImages(reached);
      await removeAdditions(name, reached);
    },
  };
  const pool = new Pool(request.pool, platform, IO);
  try {
    // `status` checks the owner within its only command.
    const isStatus = readInput<CommandInput>().operation?.command === 'status';
    if ((action === 'operate' || action === 'tend') && !isStatus && !isFromState(request))
      await assertOwnTenants(pool, 'hosts' in request ? machinesOf(pool, request) : undefined);
    await actOnPool(action, request, pool, (own) => new Preparation(pool, own as SshRequest, machineOf));
  } finally {
    for (const machine of machines.values()) machine.close();
  }
}

runAgentProcess(main);
