import { AccountRequest } from '../alicloud/agent/account/request';
import { EcsInput } from '../alicloud/agent/input';
import { requireMember } from '../rollout/agent/input';
import { AgentCall, agentsIn } from '../rollout/status/stack-agents';
import { Stack } from './project';

/** The agent that calls the cloud for one platform on ECS. */
export interface AccountAgent extends AgentCall {
  readonly request: AccountRequest;
}

export function accountAgents({ directory }: Stack): readonly AccountAgent[] {
  return agentsIn(directory, 'account').map((agent) => ({
    ...agent,
    request: requireMember<EcsInput, 'account'>(agent.input, 'account'),
  }));
}

/** @throws Error for a stack without a platform on ECS */
export function requireAccountAgents(stack: Stack): readonly AccountAgent[] {
  const agents = accountAgents(stack);
  if (agents.length === 0) throw new Error(`Stack ${stack.name} has no machines on Alibaba Cloud.`);
  return agents;
}
