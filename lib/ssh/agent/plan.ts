import { findLogin, inspectPooledHost } from '../../machine/agent/pool/plan';
import { GroupRequest } from '../../machine/agent/pool/request';
import { IO } from '../../rollout/agent/console';
import { AgentInput, requireMember } from '../../rollout/agent/input';
import { checkGroup } from '../../rollout/plan/check';
import { PlanResult } from '../../rollout/plan/result';
import { SshClient } from './client';
import { SshAccess } from './request';
import { SshMachine } from './ssh-machine';

/** Asks the servers of a group for a plan. */
export function checkServers(group: GroupRequest<SshAccess>, input: AgentInput): Promise<PlanResult> {
  const state = requireMember(input, 'state');
  // Terraform reads the standard output as JSON.
  const io = { ...IO, print: console.error };
  return checkGroup(group, input, async (host, compares) => {
    const machine = new SshMachine(new SshClient(findLogin(group, host), group.access), io);
    try {
      return await inspectPooledHost(machine, { group, host, state }, compares);
    } finally {
      machine.close();
    }
  });
}
