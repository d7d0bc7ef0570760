import { expect } from 'vitest';
import { must } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';

/** Expects `status` to report drift, and returns its output as one line, because it wraps long sentences. */
export async function readDrift(cluster: DeployedRow): Promise<string> {
  return (await printDrift(cluster)).replace(/\s+/g, ' ');
}

/** Runs each command that `status` prints for reverting a kept value, as a shell would. */
export async function revertAsPrinted(cluster: DeployedRow): Promise<void> {
  const output = await printDrift(cluster);
  const commands = output.match(/(?<=To revert it:\s+npx cdktf-brokers ).*/g) ?? [];
  expect(commands, output).not.toEqual([]);
  for (const command of commands)
    await cluster.succeeds(...(await must('sh', '-c', `printf '%s\\n' ${command}`)).split('\n'));
}

/** Expects `status` to report drift, and returns its output as it was printed. */
export async function printDrift(cluster: DeployedRow): Promise<string> {
  const { code, output } = await cluster.brokers('status');
  console.log(output);
  expect(code, output).toBe(3);
  return output;
}
