/** Tells a cluster that was never deployed from one that has vanished. */
import { readState } from '../../core/terraform/cli/stack-state';
import { GroupStatus, PUBLISHED_PORTS } from '../agent/health/group-status';

/**
 * Gives the state `not deployed` to each group that has no host, neither on its platform nor in Terraform's
 * state, and omits its published ports. A state that cannot be read changes nothing.
 * @param directory of the synthesised stack
 */
export async function markUndeployed(
  groups: readonly GroupStatus[],
  directory: string,
): Promise<readonly GroupStatus[]> {
  const absent = groups.filter(({ isAbsent }) => isAbsent);
  const resources = absent.length === 0 ? undefined : await readManagedResources(directory);
  if (resources === undefined) return groups;
  // Host names are in the states of all platforms and releases, and survive a change of construct ids.
  const undeployed = absent.filter(({ hosts }) => hosts.every(({ host }) => !resources.includes(host)));
  return groups.flatMap((group): readonly GroupStatus[] => {
    const { name, hosts } = group;
    if (undeployed.includes(group)) return [{ name, state: 'not deployed', hosts }];
    return name === PUBLISHED_PORTS ? omitPortsOf(undeployed, group) : [group];
  });
}

function omitPortsOf(groups: readonly GroupStatus[], ports: GroupStatus): readonly GroupStatus[] {
  const hosts = ports.hosts.filter(({ host }) => !groups.some(({ name }) => host.endsWith(` of ${name}`)));
  if (hosts.length === 0) return [];
  const isHealthy = hosts.every(({ problem }) => problem === undefined);
  return [{ ...ports, hosts, ...(isHealthy && { state: 'healthy' }) }];
}

/** Returns them as JSON, or undefined if the state cannot be read. */
async function readManagedResources(directory: string): Promise<string | undefined> {
  try {
    const { resources = [] } = JSON.parse((await readState(directory)).trim() || '{}') as {
      readonly resources?: readonly { readonly mode: string }[];
    };
    return JSON.stringify(resources.filter(({ mode }) => mode === 'managed'));
  } catch {
    return undefined;
  }
}
