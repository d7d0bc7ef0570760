import { AgentRequest, takeRequest } from '../lib/docker/agent/request';
import { Environment, evaluatedEnvironment, Resources } from '../lib/rollout/status/agent-environment';

/** The request that the agent on Docker reads from `environment`; the value of a secret is its expression. */
export function requestOf(resources: Resources, environment: Environment): AgentRequest {
  return takeRequest({ ...evaluatedEnvironment(resources, environment) });
}
