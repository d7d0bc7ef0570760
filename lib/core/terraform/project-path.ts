/** Names files of the user's project so that a synthesised stack also works in a clone at another path. */
import { TerraformStack } from 'cdktf';
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

/** Begins the name of the temporary folder from which `runApp` moves the files up into the output folder. */
export const STAGING_PREFIX = '.synthesis-';

/** The output folder of each stack that is being written. `Testing.synth` writes none. */
const outputs = new WeakMap<TerraformStack, string | undefined>();

/** Lets `pathFromStack` know where `stack` is written. Call it before that happens. May be repeated. */
export function trackOutputFolder(stack: TerraformStack): void {
  if (outputs.has(stack)) return;
  outputs.set(stack, undefined);
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize: (session) => {
      const { outdir } = session;
      outputs.set(stack, basename(outdir).startsWith(STAGING_PREFIX) ? dirname(outdir) : outdir);
      synthesizer.synthesize(session);
      outputs.set(stack, undefined);
    },
  };
}

/** Whether `stack` is being written to a folder, which `Testing.synth` does not do. */
export function isBeingWritten(stack: TerraformStack): boolean {
  return outputs.get(stack) !== undefined;
}

/**
 * Returns the path by which Terraform finds a file from the folder of `stack`. It is relative, unless the
 * user gave an absolute path outside the project, or the stack is written outside the project.
 * @param path absolute, or relative to `project`
 */
export function pathFromStack(stack: TerraformStack, project: string, path: string): string {
  const file = resolve(project, path);
  const written = outputs.get(stack);
  const output = written === undefined ? join(project, 'cdktf.out') : resolve(written);
  // The operating system resolves `..` from the target of a symbolic link.
  const real = written !== undefined && existsSync(output) ? realpathSync(output) : output;
  if (!isWithin(project, real) || (isAbsolute(path) && !isWithin(project, file))) return file;
  return relative(join(real, 'stacks', stack.node.id), file).replaceAll(sep, '/');
}

function isWithin(folder: string, path: string): boolean {
  const inner = relative(folder, path);
  return inner.split(sep)[0] !== '..' && !isAbsolute(inner);
}
