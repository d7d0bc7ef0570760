import { randomUUID } from 'node:crypto';
import { shellQuote } from '../../../core/node/container-options';
import { CommandResult } from './engine';

type Arguments = readonly string[];

/**
 * Runs `commands` one after the other in a container, with a single `docker exec`.
 * Each call costs more CPU than most commands do, and on ECS it counts against a quota.
 * A command that has not ended gets the result of the whole call, such as the engine's error or a timeout.
 */
export async function execAll<Commands extends readonly Arguments[]>(
  commands: readonly [...Commands],
  exec: (command: Arguments) => Promise<CommandResult>,
): Promise<{ readonly [Index in keyof Commands]: CommandResult }> {
  const mark = randomUUID();
  const script = commands
    .map((args) => `(${args.map(shellQuote).join(' ')}); echo "${mark} $?"; echo ${mark} >&2`)
    .join('\n');
  const whole = await exec(['sh', '-c', script]);
  const outputs = whole.stdout.split(new RegExp(`${mark} (\\d+)\n`));
  const errors = whole.stderr.split(`${mark}\n`);
  const unfinished = { code: whole.code || 1, stdout: '', stderr: errors.at(-1) ?? '' };
  return commands.map((_, index) => {
    const [stdout = '', code] = outputs.slice(2 * index);
    return code === undefined ? unfinished : { code: Number(code), stdout, stderr: errors[index] ?? '' };
  }) as { readonly [Index in keyof Commands]: CommandResult };
}
