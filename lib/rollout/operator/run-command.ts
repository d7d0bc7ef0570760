import { text } from 'node:stream/consumers';
import { AgentError } from '../agent/agent-error';
import { lastLine } from '../agent/engine/engine';
import { IO } from '../agent/process/console';
import { execScript } from '../agent/service/own-scripts';
import { Lock } from '../lock/lock';
import { RunOperation } from './operation';
import { ReachedGroup } from './reached-group';

/**
 * Runs a command for another stack in one server, and prints its output. The command gets the standard input
 * of this process, which may hold secrets.
 * @throws AgentError if no server runs, or the command fails
 */
export async function runCommand(
  group: ReachedGroup,
  { args, limitSeconds, claim, ifAbsent }: RunOperation,
  lock: Pick<Lock, 'hold'>,
): Promise<void> {
  const input = await text(process.stdin);
  const { commandService, stack } = group.declared;
  if ((await group.hosts.isAbsent?.()) === true) {
    if (ifAbsent === undefined)
      throw new AgentError(`the cluster is not deployed. Run: npx cdktf deploy ${stack}`);
    IO.print(ifAbsent);
    return;
  }
  const run = async (): Promise<void> => {
    const service = await group.findRunningService(commandService).catch((error: unknown) => {
      if (!(error instanceof AgentError)) throw error;
      throw new AgentError(`${error.message}\nTo see what helps: npx cdktf-brokers status ${stack}`);
    });
    const { code, stdout, stderr } = await execScript(service, args, { input, limitSeconds });
    if (code !== 0)
      throw new AgentError(lastLine(stderr) || `${service.container}: exit code ${code}. Try again.`);
    process.stdout.write(stdout);
  };
  const detail = `declarations of another stack in ${group.declared.name}`;
  await (claim === undefined ? run() : lock.hold({ ...claim, detail }, run));
}
