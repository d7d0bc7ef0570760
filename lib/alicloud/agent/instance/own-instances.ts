/** Finds the machines of this deployment. Others may have the same names and tags. */
import { AgentError } from '../../../rollout/agent/agent-error';
import {
  acceptUnconfirmed,
  DEPLOYMENT_VARIABLE,
  readOwnership,
} from '../../../rollout/agent/deployment-owner';
import { UNKNOWN } from '../../../rollout/agent/request';
import { IEcsApi, Parameters } from '../api/ecs-api';
import { MachineAgentGroup } from '../request';
import {
  describeInstances,
  findMembers,
  FoundInstance,
  indexByName,
  isChosen,
  isMachineOf,
  listInstances,
} from './instance-search';

/** See `InstanceIds` of "DescribeInstances" in the ECS API reference. */
const MAX_IDS = 100;

/** The machines of a group or pool, as its request describes them. */
export interface WantedMachines extends Pick<MachineAgentGroup, 'name' | 'tags'> {
  readonly hosts: readonly string[];
  /** Id of their security group, which a deploy step knows. */
  readonly firewall?: string;
}

/**
 * Returns the machines of a group or pool by name: those in the Terraform state. Only if the state has no
 * machine does it search by tags, for the deployment that the user has chosen or wants to adopt. A project
 * without any state may read the only match, but not its credentials.
 * @throws AgentError if the machines may be another project's, or the cloud does not answer
 */
export async function findOwnInstances(
  api: IEcsApi,
  { name, tags, hosts, firewall = UNKNOWN }: WantedMachines,
  ownership = readOwnership(),
): Promise<ReadonlyMap<string, FoundInstance>> {
  if (firewall !== UNKNOWN) return findMembers(api, firewall, name, hosts);
  const { instances: ids, owners, chosen, purpose, problem, printsSecrets } = ownership;
  const isMember = isMachineOf(name, hosts);
  const own = (await listByIds(api, ids)).filter(isMember);
  if (own.length > 0 || (ids.length > 0 && purpose !== 'recover')) return indexByName(own);
  const tagged = (await listInstances(api, byTags(tags))).filter(isMember);
  const picked = tagged.filter((each) => isChosen(each, chosen));
  const [only, ...others] = splitDeployments(picked.length > 0 ? picked : tagged);
  if (only === undefined) return new Map();
  if (others.length > 0 || (chosen.length > 0 && picked.length === 0)) {
    throw new AgentError(
      [
        `Cannot tell which machines of ${name} are this project's, because its Terraform state ` +
          `${problem === undefined ? 'has none of them' : `cannot be read (${problem})`}. ` +
          'If one of these deployments is yours, repeat with its setting:',
        ...[only, ...others].map(
          (each) => `  ${DEPLOYMENT_VARIABLE}=${selectorOf(each, tagged)} for ${describeInstances(each)}`,
        ),
      ].join('\n'),
    );
  }
  if (picked.length === 0) {
    const found = { title: `${name} on ${describeInstances(only)}`, ids: [selectorOf(only, tagged)] };
    acceptUnconfirmed(found, ownership, problem !== undefined || (owners.length === 0 && !printsSecrets));
  }
  return indexByName(only);
}

/** Returns an instance filter for those `tags` that are known without Terraform. */
export function byTags(tags: MachineAgentGroup['tags']): Parameters {
  return { Tag: tags.filter((tag) => !tag.join().includes(UNKNOWN)).map(([Key, Value]) => ({ Key, Value })) };
}

/** Lists those of the instances `ids` that exist in the region. */
export async function listByIds(api: IEcsApi, ids: readonly string[]): Promise<readonly FoundInstance[]> {
  const found: FoundInstance[] = [];
  for (let start = 0; start < ids.length; start += MAX_IDS)
    found.push(
      ...(await listInstances(api, { InstanceIds: JSON.stringify(ids.slice(start, start + MAX_IDS)) })),
    );
  return found;
}

/** The machines of one deployment have different names, and a security group in common. */
function splitDeployments(all: readonly FoundInstance[]): readonly (readonly FoundInstance[])[] {
  const hasDistinctNames = new Set(all.map(({ name }) => name)).size === all.length;
  if (hasDistinctNames && commonGroups(all).length > 0) return [all];
  const keyOf = ({ securityGroups }: FoundInstance): string => securityGroups.toSorted().join();
  return [...new Set(all.map(keyOf))].map((key) => all.filter((each) => keyOf(each) === key));
}

function commonGroups(all: readonly FoundInstance[]): readonly string[] {
  return (all[0]?.securityGroups ?? []).filter((id) => all.every((each) => each.securityGroups.includes(id)));
}

/** Returns what tells `deployment` from the rest of `all`. A VPC is best, since it selects all its groups. */
function selectorOf(deployment: readonly FoundInstance[], all: readonly FoundInstance[]): string {
  const taken = all.flatMap((each) => (deployment.includes(each) ? [] : [each.vpc, ...each.securityGroups]));
  const shared = [...deployment.map(({ vpc }) => vpc), ...commonGroups(deployment)];
  return shared.find((id) => !taken.includes(id)) ?? deployment.map(({ id }) => id).join();
}
