import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';
import { UsageError } from './usage';

/**
 * Shows `warning`, and has the person type `name`.
 * @param spared is the error for another answer
 * @throws UsageError where nobody can be asked
 */
export async function confirm(warning: string, name: string, spared: string): Promise<void> {
  if (!process.stdin.isTTY) throw new UsageError(`${warning} Add --yes where nobody can be asked.`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close the terminal without an answer.
  const closed = once(terminal, 'close').then(() => '');
  const answer = await Promise.race([terminal.question(`${warning}\nType ${name} to go on: `), closed]);
  terminal.close();
  if (answer.trim() !== name) throw new Error(spared);
}
