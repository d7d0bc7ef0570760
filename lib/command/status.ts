/** The command `cdktf-brokers status`. */
import { stackStatus } from '../rollout/status/stack-status';
import { statusText, verdictOf } from '../rollout/status/status-text';
import { stackCommand } from './stack-command';

const HELP = `Usage: cdktf-brokers status STACK

Tells of each host of a stack whether it serves, or why not, since when, what runs there and in which role, and
which files it has. Lists the users, rights, queues, topics and settings that differ from their declarations.
Changes nothing. On Alibaba Cloud it needs the credentials that a deploy needs.

Exit code: 0 all serve as declared, 1 one does not serve or cannot be asked, 2 wrong usage,
3 all serve, but something differs from the declarations.`;

/**
 * Runs the command with the words after `status`, and returns its exit code.
 * @throws Error when the stack cannot be synthesised or has no hosts
 */
export function statusCommand(args: readonly string[]): Promise<number> {
  return stackCommand(args, HELP, async (directory, stack) => {
    const groups = await stackStatus(directory);
    if (groups.length === 0) throw new Error(`stack ${stack} has no hosts that a deploy reaches`);
    const { code, advice } = verdictOf(groups, stack);
    console.log([statusText(groups), ...advice].join('\n'));
    return code;
  });
}
