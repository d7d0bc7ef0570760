import { posix } from 'node:path';
import { CONTENTS } from '../../core/node/archive';
import { shellQuote } from '../../core/node/container-options';
import { nodeScript } from '../../core/node/script';
import { AgentError } from '../../rollout/agent/agent-error';
import { CommandResult, lastLine } from '../../rollout/agent/engine/engine';
import { digestOfText } from '../../rollout/agent/files/checksums';
import { archiveOf, FileCopy, renderFlush } from '../../rollout/agent/files/copies';
import { IMachine, MachineCommandOptions } from './machine';

export const DELIVERY_SECONDS = 600;
/** Packages may download over a slow link. */
export const UPDATE_SECONDS = 3600;

/** Returns the output of a shell command. @throws AgentError with `failure` and its last line */
export async function execOrThrow(
  machine: IMachine,
  command: string,
  failure: string,
  options: MachineCommandOptions = {},
): Promise<string> {
  return requireSuccess(await machine.exec(command, options), failure);
}

/** Works as `execOrThrow`, for a command that has run. */
export function requireSuccess({ code, stdout, stderr }: CommandResult, failure: string): string {
  if (code !== 0) throw new AgentError(`${failure}: ${lastLine(stderr) || lastLine(stdout)}`);
  return stdout;
}

/** Quotes a program and its arguments for a POSIX shell. */
export function commandLine(...args: readonly string[]): string {
  return args.map(shellQuote).join(' ');
}

/** Turns the text of a shell script into a command that runs it with the given arguments. */
export function withArguments(script: string, ...args: readonly string[]): string {
  return `set -- ${commandLine(...args)}\n${script}`;
}

/** Returns a command that runs `agent/scripts/<name>.sh`. Cloud Assistant lists it by its first line. */
export function scriptCommand(name: string, ...args: readonly string[]): string {
  return `# ${name}\n${withArguments(nodeScript(name).text, ...args)}`;
}

/** Writes files as root, and flushes them. Existing folders keep their modes, and links to folders stay. */
export async function deliver(machine: IMachine, all: readonly FileCopy[]): Promise<void> {
  const copies = machine.hasCommandQuota === true ? await omitPresentScripts(machine, all) : all;
  const flush = commandLine(...renderFlush(copies));
  await execOrThrow(
    machine,
    `tar --extract --no-overwrite-dir --keep-directory-symlink --directory=/ --file=- && ${flush}`,
    'cannot install files',
    {
      input: await archiveOf(copies),
      limitSeconds: DELIVERY_SECONDS,
    },
  );
}

/** An archive takes up to ten cloud commands, and the service or another one often has it already. */
async function omitPresentScripts(
  machine: IMachine,
  copies: readonly FileCopy[],
): Promise<readonly FileCopy[]> {
  const last = copies.find(({ to }) => to.endsWith(`/bin/${CONTENTS}`));
  if (last === undefined) return copies;
  const folder = posix.dirname(last.to);
  const scripts = new Set(copies.filter(({ to }) => posix.dirname(to) === folder));
  const sum = digestOfText([...scripts].flatMap((copy) => (copy === last ? [] : copy.text)).join(''));
  const { stdout } = await machine.exec(scriptCommand('machine-reuse-scripts', folder, sum));
  return stdout.trim() === 'present' ? copies.filter((copy) => !scripts.has(copy)) : copies;
}

/** @param script text of `host-update` */
export async function update(
  machine: IMachine,
  script: string,
  action: 'download' | 'install',
): Promise<void> {
  await execOrThrow(machine, withArguments(script, action), `cannot ${action} the system updates`, {
    limitSeconds: UPDATE_SECONDS,
  });
}
