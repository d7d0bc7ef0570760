import { GroupStatus } from '../agent/drift';
import { groupAgents, startAgent } from './stack-agents';

/**
 * Asks a stack's agents for the status of its hosts and published ports.
 * @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod`
 * @throws Error with one sentence when the engine or the cloud does not answer
 */
export function stackStatus(directory: string): Promise<readonly GroupStatus[]> {
  return Promise.all(
    groupAgents(directory, 'status').map(async (agent) => {
      const { code, stdout, stderr } = await startAgent(agent);
      if (code !== 0) throw new Error(stderr.trim());
      return JSON.parse(stdout) as GroupStatus;
    }),
  );
}
