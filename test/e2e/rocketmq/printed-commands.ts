import { expect } from 'vitest';
import { must } from '../../../scripts/command';
import { Deployment } from '../support/deployment';

type Commands = Pick<Deployment<never>, 'brokers' | 'succeeds'>;

/** Expects `status` to exit with `code`. Returns its output as one line, because it wraps long sentences. */
export async function readStatus(deployment: Commands, code: number): Promise<string> {
  const status = await deployment.brokers('status');
  console.log(status.output);
  expect(status.code, status.output).toBe(code);
  return status.output.replace(/(?<=npx cdktf.*)\n/g, ';\n').replace(/\s+/g, ' ');
}

/** Runs the first command in a result of `readStatus` that matches `command`, as a shell would. */
export async function runPrinted(
  deployment: Commands,
  status: string,
  command: RegExp,
  ...more: readonly string[]
): Promise<string> {
  const printed = status.match(/(?<=npx cdktf-brokers )[^;]+/g)?.find((each) => command.test(each));
  if (printed === undefined) throw new Error(`status prints no command ${String(command)}: ${status}`);
  const args = (await must('sh', '-c', `printf '%s\\n' ${printed}`)).split('\n');
  const output = await deployment.succeeds(...args, ...more);
  console.log(output);
  return output;
}
