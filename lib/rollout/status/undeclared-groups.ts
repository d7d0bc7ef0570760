import { GroupStatus } from '../agent/drift';
import { askAgent, groupAgents } from './stack-agents';

/**
 * Lists the groups of the last deploy that still run, although the program has renamed or removed them.
 * Asks their hosts, since another computer may have deployed that change already.
 * @param declared folder of the synthesised stack
 * @param deployed folder of the last deploy's manifest
 */
export async function undeclaredGroups(declared: string, deployed: string): Promise<readonly string[]> {
  const names = groupAgents(declared).map(({ request }) => request.name);
  const asked = groupAgents(deployed)
    .filter(({ request }) => !names.includes(request.name))
    .map((agent) => askAgent(agent, { command: 'status' }).catch(() => []));
  const groups = (await Promise.all(asked)).flat() as GroupStatus[];
  return groups
    .filter(({ hosts }) => hosts.some(({ configuration }) => configuration !== undefined))
    .map(({ name }) => name);
}
