/** What the commands in a service's container have in common. */
import { AgentError, CommandResult, Engine, lastLine } from './engine';
import { DeclaredService } from './request';

/** Default timeout of a read-only command. */
export const ASK_SECONDS = 180;

/** The container of a service. */
export interface Container {
  readonly engine: Engine;
  readonly container: string;
  readonly declared: DeclaredService;
}

/** @throws AgentError with the last line of a command that has failed */
export function requireOutput({ code, stdout, stderr }: CommandResult): string {
  if (code === 0) return stdout.trim();
  const silent = `a command in its container exited with code ${code} and no output. Try again.`;
  throw new AgentError(lastLine(stderr) || lastLine(stdout) || silent);
}
