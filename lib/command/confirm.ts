import { once } from 'node:events';
import { createInterface } from 'node:readline/promises';
import { UsageError } from './usage';

/**
 * Shows `warning`, and asks the user to type `name`.
 * @param spared the error message for any other answer
 * @throws UsageError without a terminal
 */
export async function confirm(warning: string, name: string, spared: string): Promise<void> {
  if (!process.stdin.isTTY) throw new UsageError(`${warning} Add --yes to confirm without a terminal.`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close the terminal without an answer.
  const closed = once(terminal, 'close').then(() => '');
  const answer = await Promise.race([terminal.question(`${warning}\nType ${name} to continue: `), closed]);
  terminal.close();
  if (answer.trim() !== name) throw new Error(spared);
}
