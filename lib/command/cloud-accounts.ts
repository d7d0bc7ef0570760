import { ACCOUNT_VARIABLE, AccountRequest } from '../alicloud/agent/account/request';
import { AgentCall, agentsIn } from '../rollout/status/stack-agents';
import { Stack } from './project';

/** The agent that calls the cloud for one platform on ECS. */
export interface AccountAgent extends AgentCall {
  readonly request: AccountRequest;
}

export function accountAgents({ directory }: Stack): readonly AccountAgent[] {
  return agentsIn(directory, 'account').map((agent) => ({
    ...agent,
    request: JSON.parse(agent.environment[ACCOUNT_VARIABLE] ?? '') as AccountRequest,
  }));
}

/** @throws Error for a stack without a platform on ECS */
export function requireAccountAgents(stack: Stack): readonly AccountAgent[] {
  const agents = accountAgents(stack);
  if (agents.length === 0) throw new Error(`Stack ${stack.name} has no machines on Alibaba Cloud.`);
  return agents;
}
