import { expect } from 'vitest';
import { must } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';

/** Expects `status` to call the cluster degraded, and to print all `sentences`. Returns its output. */
export async function expectDegraded(cluster: DeployedRow, sentences: readonly string[]): Promise<string> {
  const { code, output } = await cluster.brokers('status');
  console.log(output);
  for (const text of ['degraded', ...sentences]) expect(output.replace(/\s+/g, ' ')).toContain(text);
  expect(code).toBe(1);
  return output;
}

/** Runs the first printed command that matches `pattern` as a shell would, and returns its output. */
export async function runPrinted(cluster: DeployedRow, status: string, pattern: string): Promise<string> {
  const [command] = new RegExp(`(?<=npx cdktf-brokers )${pattern}.*`).exec(status) ?? [];
  if (command === undefined) throw new Error(`status prints no command ${pattern}:\n${status}`);
  const args = (await must('sh', '-c', `printf '%s\\n' ${command}`)).split('\n');
  const output = await cluster.succeeds(...args, ...(args[0] === 'rotate' ? ['--yes'] : []));
  console.log(output);
  return output;
}

/** Runs the `repair` command that `status` has printed, and expects a healthy cluster without drift. */
export async function repairAsPrinted(cluster: DeployedRow, status: string): Promise<void> {
  expect(await runPrinted(cluster, status, 'repair')).toContain('matches the code again');
  await cluster.succeeds('status');
}
