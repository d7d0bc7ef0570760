import { GroupStatus } from '../agent/drift';
import { agentsIn, askAgent } from './stack-agents';

/**
 * Asks a stack's agents for the status of its hosts and published ports.
 * @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod`
 * @throws Error with one sentence when the engine or the cloud does not answer
 */
export async function stackStatus(directory: string): Promise<readonly GroupStatus[]> {
  const agents = [...agentsIn(directory, 'group'), ...agentsIn(directory, 'ports')];
  return (await Promise.all(agents.map((agent) => askAgent(agent, { command: 'status' })))) as GroupStatus[];
}
