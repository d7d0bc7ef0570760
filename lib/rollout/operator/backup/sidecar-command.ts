/** Runs the commands of a backup or a restore, which may move much data. */
import { Command } from '../../../core/model/hosts/service';
import { AgentError } from '../../agent/agent-error';
import { CommandResult, lastLine } from '../../agent/engine/engine';
import { execSecretScript } from '../../agent/service/own-scripts';
import { PlacedService } from '../reached-group';

/** Hundreds of GB may go over a slow link. The sidecar itself gives up on a silent server. */
export const TRANSFER_SECONDS = 86_400;

export function run({ service }: PlacedService, command: Command): Promise<CommandResult> {
  return execSecretScript(service, command, TRANSFER_SECONDS);
}

/** Returns the output of a command. @throws AgentError with its last line */
export async function answerOf(placed: PlacedService, command: Command): Promise<string> {
  const { code, stdout, stderr } = await run(placed, command);
  if (code !== 0) throw new AgentError(`${placed.host}: ${lastLine(stderr) || `exit code ${code}`}`);
  return stdout.trim();
}
