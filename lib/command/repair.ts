/** The command `cdktf-brokers repair`. */
import { groupAgents, startAgent } from '../rollout/status/stack-agents';
import { stackCommand } from './stack-command';

const HELP = `Usage: cdktf-brokers repair STACK

Puts right what status lists as differing from the declarations: makes what is missing, sets back what was
changed by hand, and takes from declared users the rights that they were given by hand. Leaves alone what the
stack never declared, and refuses where an omission would delete data. Restarts nothing, and needs no state.
All hosts must run with the files of the code. On Alibaba Cloud it needs the credentials that a deploy needs.

Exit code: 0 all is as declared, 1 something still differs or a host cannot be asked, 2 wrong usage.`;

/**
 * Runs the command with the words after `repair`, and returns its exit code.
 * @throws Error when the stack cannot be synthesised or has no hosts
 */
export function repairCommand(args: readonly string[]): Promise<number> {
  return stackCommand(args, HELP, async (directory, stack) => {
    const agents = groupAgents(directory, 'repair');
    if (agents.length === 0) throw new Error(`stack ${stack} has no hosts that a deploy reaches`);
    let failed = false;
    // A group that fails does not keep the others from their repair.
    for (const agent of agents) {
      const { code, stdout, stderr } = await startAgent(agent);
      process.stdout.write(stdout);
      process.stderr.write(stderr);
      failed ||= code !== 0;
    }
    return failed ? 1 : 0;
  });
}
