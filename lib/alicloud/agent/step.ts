/** Reads what Terraform hands to a step of the agent, besides its request. */
import { IO } from '../../rollout/agent/console';
import { variable } from '../../rollout/agent/request';
import { provenCredentials, ProviderIdentity } from './credentials';
import { EcsApi, IEcsApi } from './ecs-api';
import { MachineAgentGroup } from './request';
import { removeUndeclaredRules } from './rule-removal';

/** Parses a variable with values from Terraform's state. */
export function stored(name: string): unknown {
  return JSON.parse(variable(process.env, name));
}

/** Logs in as the provider does. */
export async function apiOf(group: Pick<MachineAgentGroup, 'region' | 'identity'>): Promise<EcsApi> {
  // An action without the request's values gets the identity from the state.
  const identity =
    'BROKERS_ROLE' in process.env ? (stored('BROKERS_ROLE') as ProviderIdentity | null) : group.identity;
  const credential = await provenCredentials(process.env, group.region, identity ?? undefined);
  return new EcsApi(group.region, credential, process.env);
}

/** Removes the undeclared rules of the security group `name`. */
export async function removeRules(api: IEcsApi, name: string): Promise<void> {
  // There is nothing to remove, e.g. on a first deploy.
  if (variable(process.env, 'BROKERS_UNDECLARED') === '0') return;
  const declared = stored('BROKERS_RULES') as string[];
  const removed = await removeUndeclaredRules(api, variable(process.env, 'BROKERS_SECURITY_GROUP'), declared);
  for (const line of removed) IO.print(`${name}: ${line}`);
}
