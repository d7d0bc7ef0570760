/** Compares the declarations of a stack with the brokers for a plan, which has none of their secrets. */
import { isFromState } from '../../rollout/agent/deployment-owner';
import { AgentError } from '../../rollout/agent/engine';
import { readInput } from '../../rollout/agent/input';
import { DeclaredGroup } from '../../rollout/agent/request';
import { describeDrift } from '../../rollout/plan/differences';
import { PlanResult } from '../../rollout/plan/result';
import { parseBrokerDrift, runInBroker } from './platform-agent';
import { DeclarationsInput, PlatformRequest } from './request';

/** @throws AgentError if no broker can be asked */
export async function checkDeclarations(request: PlatformRequest): Promise<PlanResult> {
  const { owner, access = '{}' } = readInput<DeclarationsInput>();
  if (owner === '') return describeDrift([]);
  if (!isFromState(JSON.parse(access) as object)) {
    const { stack } = JSON.parse(request.group) as DeclaredGroup;
    throw new AgentError(`the cluster is not deployed. Run: npx cdktf deploy ${stack}`);
  }
  const lines: string[] = [];
  await runInBroker(request, 'plan', (line) => lines.push(line));
  const { revertible, kept } = parseBrokerDrift(request, lines);
  return describeDrift(revertible, kept);
}
