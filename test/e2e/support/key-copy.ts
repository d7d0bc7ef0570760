import { CommandResult } from '../../../scripts/command';

/**
 * Runs `deploy`. If that asks for a copy of a generated backup key, confirms one with `apply`.
 * @param apply runs Terraform with this `NAME=VALUE` and without a synth, so that the key stays protected
 */
export async function confirmingKeyCopy(
  deploy: Promise<CommandResult>,
  apply: (variable: string) => Promise<CommandResult>,
): Promise<CommandResult> {
  const first = await deploy;
  const entry = findKeyEntry(first.output);
  if (first.code === 0 || entry === undefined) return first;
  const second = await apply(`BROKERS_KEY_COPIED=${entry}`);
  return { ...second, output: first.output + second.output };
}

/** Finds the last entry that a deploy has asked for. */
export function findKeyEntry(output: string): string | undefined {
  return output.match(/(?<="keyCopied":\[")[^"]+\/[^"]+/g)?.at(-1);
}
