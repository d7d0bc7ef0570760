import { Command } from '../../../core/model/hosts/service';
import { nodeScript } from '../../../core/node/script';

/**
 * Sends the shell script `name` within the command. This is only for the steps that precede the archive of
 * scripts, and for temporary containers, which have none.
 */
export function inlineScript(name: string, ...args: readonly string[]): Command {
  return ['sh', '-c', nodeScript(name).text, name, ...args];
}
