import { findContainer } from '../../machine/agent/inspection';
import { findLogin, inspectPooledHost } from '../../machine/agent/pool/plan';
import { GroupRequest, DeclaredPoolHost } from '../../machine/agent/pool/request';
import { AgentInput, requireMember } from '../../rollout/agent/input';
import { IO } from '../../rollout/agent/process/console';
import { checkGroup } from '../../rollout/plan/check';
import { PlanResult } from '../../rollout/plan/result';
import { SshClient } from './client';
import { SshAccess } from './request';
import { SshMachine } from './ssh-machine';

/** Asks the servers of a group for a plan. */
export async function checkServers(group: GroupRequest<SshAccess>, input: AgentInput): Promise<PlanResult> {
  const state = requireMember(input, 'state');
  // Terraform reads the standard output as JSON.
  const io = { ...IO, print: console.error };
  const machines = new Map<DeclaredPoolHost, SshMachine>();
  const reach = (host: DeclaredPoolHost): SshMachine => {
    return machines.getOrInsertComputed(
      host,
      () => new SshMachine(new SshClient(findLogin(group, host), group.access), io),
    );
  };
  try {
    return await checkGroup(
      group,
      input,
      (host, compares) => inspectPooledHost(reach(host), { group, host, state }, compares),
      (host, service) => findContainer(reach(host), service),
    );
  } finally {
    for (const machine of machines.values()) machine.close();
  }
}
