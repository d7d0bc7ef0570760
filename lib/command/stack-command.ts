/** What the commands share that take a stack, in folders with a `cdktf.json`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

/** Does a command's work on the synthesised stack `name` in `directory`, and returns the exit code. */
export type StackWork = (directory: string, name: string) => Promise<number>;

/**
 * Runs `work` on the stack that `args` name, and returns the exit code.
 * @throws Error when the stack cannot be synthesised, or does not exist
 */
export async function stackCommand(args: readonly string[], usage: string, work: StackWork): Promise<number> {
  const { stack, help } = read(args);
  if (help) {
    console.log(usage);
    return 0;
  }
  if (stack === undefined) {
    console.error(usage);
    return 2;
  }
  const output = mkdtempSync(join(tmpdir(), 'brokers-stacks-'));
  try {
    synthesise(output);
    const folder = join(output, 'stacks');
    const names = existsSync(folder) ? readdirSync(folder) : [];
    if (!names.includes(stack)) throw new Error(`there is no stack ${stack}: name ${names.join(', ')}`);
    return await work(join(folder, stack), stack);
  } finally {
    rmSync(output, { recursive: true, force: true });
  }
}

function read(args: readonly string[]): {
  readonly stack?: string | undefined;
  readonly help: boolean;
} {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      options: { help: { type: 'boolean', short: 'h', default: false } },
      allowPositionals: true,
    });
    const [stack, ...others] = positionals;
    return others.length > 0 ? { help: false } : { stack, help: values.help };
  } catch {
    return { help: false };
  }
}

/** Runs the app of this folder as `cdktf synth` would, with its output elsewhere. */
function synthesise(output: string): void {
  if (!existsSync('cdktf.json'))
    throw new Error('there is no cdktf.json here: go to the folder of the stacks');
  const { app } = JSON.parse(readFileSync('cdktf.json', 'utf8')) as { readonly app?: string };
  if (app === undefined) throw new Error('cdktf.json names no app');
  const { status, stderr } = spawnSync(app, {
    shell: true,
    encoding: 'utf8',
    env: { ...process.env, CDKTF_OUTDIR: output },
  });
  if (status !== 0) throw new Error(`the stacks cannot be synthesised:\n${stderr.trim()}`);
}
