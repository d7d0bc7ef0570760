/** Compares the declarations of a stack with the brokers for a plan, which has none of their secrets. */
import { AgentError } from '../../rollout/agent/agent-error';
import { isFromState } from '../../rollout/agent/deployment-owner';
import { readInput } from '../../rollout/agent/input';
import { describeDrift } from '../../rollout/plan/differences';
import { PlanResult } from '../../rollout/plan/result';
import { parseBrokerDrift, runInBroker } from './platform-agent';
import { DeclarationsInput, PlatformRequest } from './request';

/** Begins the line of `rabbitmq_stack_plan` that says why the deploy will fail. */
const REJECTION_PREFIX = 'rejected\t';

/** @throws AgentError if no broker can be asked */
export async function checkDeclarations(request: PlatformRequest): Promise<PlanResult> {
  const { owner, access = '{}' } = readInput<DeclarationsInput>();
  if (owner === '') return describeDrift({});
  if (!isFromState(JSON.parse(access) as object)) {
    const { stack } = request.group;
    throw new AgentError(`the cluster is not deployed. Run: npx cdktf deploy ${stack}`);
  }
  const lines: string[] = [];
  const rejections: string[] = [];
  await runInBroker(request, 'plan', (line) => {
    if (line.startsWith(REJECTION_PREFIX)) rejections.push(line.slice(REJECTION_PREFIX.length));
    else lines.push(line);
  });
  return describeDrift(parseBrokerDrift(request, lines), rejections);
}
