import { HostStatus } from '../agent/health/host-status';
import { groupAgents } from '../stack/stack-agents';
import { statusOfEach } from './stack-status';

/**
 * Lists the groups of the last deploy that still exist, although the program has renamed or removed them.
 * Asks their hosts, since another computer may have deployed that change already.
 * @param declared folder of the synthesised stack
 * @param deployed folder of the last deploy's manifest
 */
export async function undeclaredGroups(declared: string, deployed: string): Promise<readonly string[]> {
  const names = groupAgents(declared).map(({ request }) => request.name);
  const { groups } = await statusOfEach(
    groupAgents(deployed).filter(({ request }) => !names.includes(request.name)),
  );
  return groups.filter(({ hosts }) => hosts.some(exists)).map(({ name }) => name);
}

/** A service that is stopped reports no configuration, but its container is still there. */
function exists({ configuration, isStopped, causes = [] }: HostStatus): boolean {
  return (
    configuration !== undefined || (isStopped === true && causes.every(({ name }) => name !== 'missing'))
  );
}
