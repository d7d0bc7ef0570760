import { App, TerraformStack } from 'cdktf';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { requireCredentials } from '../../alicloud/provider/missing-credentials';
import { ValidationError } from '../../core/model/errors';
import { guardLocalState } from '../../core/terraform/guards/state-check';
import { LOCK_FILE } from '../../core/terraform/providers/locked-versions';
import { prepareLockFile } from '../../core/terraform/providers/provider-lock';
import { STAGING_PREFIX } from '../../core/terraform/synth/project-path';
import { removeOldRequests } from '../../rollout/delivery/request-file';

const FOLDER = 'CDKTF_OUTDIR';
const MANIFEST = 'manifest.json';

/**
 * Synthesises the app that `create` returns. Use it instead of `app.synth()`.
 *
 * - It checks the local state of every stack for truncation, also of those without this library's constructs.
 * - It prints invalid input with only the lines of your program, and sets the exit code to 1.
 * - It stops `diff`, `deploy` and `destroy` of an Alibaba Cloud stack that has no credentials, and names the
 * variables to set.
 *
 * If the `App` has an `outdir`, set `output` in `cdktf.json` to the same folder.
 */
export function runApp(create: () => App): void {
  try {
    synthesise(process.env, () => {
      const app = create();
      for (const stack of app.node.findAll().filter((each) => TerraformStack.isStack(each))) {
        requireCredentials(stack);
        guardLocalState(stack);
      }
      return app;
    });
  } catch (error) {
    const sentence = sentenceOf(error);
    if (sentence === undefined) throw error;
    console.error(sentence);
    process.exitCode = 1;
  }
}

/**
 * Synthesises the app that `create` returns. Each file is replaced atomically, because another command may be
 * reading it.
 * @param variables the process environment, in which cdktf looks for the folder
 */
export function synthesise(variables: Record<string, string | undefined>, create: () => App): void {
  const folder = variables[FOLDER] ?? 'cdktf.out';
  const created = mkdirSync(folder, { recursive: true });
  const own = mkdtempSync(join(folder, STAGING_PREFIX));
  try {
    variables[FOLDER] = own;
    const app = create();
    app.synth();
    // An app with an `outdir` of its own has written its files there.
    if (resolve(app.outdir) !== resolve(own)) return;
    const files = readdirSync(own, { encoding: 'utf8', recursive: true }).filter(
      (path) => path !== MANIFEST && statSync(join(own, path)).isFile(),
    );
    // A lock file in the final folder has Terraform's selections, and must not be replaced.
    const locks = files.filter((path) => basename(path) === LOCK_FILE);
    // The manifest comes last, because it refers to the other files.
    for (const path of [...files.filter((file) => !locks.includes(file)), MANIFEST]) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      renameSync(join(own, path), join(folder, path));
    }
    for (const path of files.filter((file) => basename(file) === 'cdk.tf.json')) {
      prepareLockFile(join(folder, dirname(path)));
      removeOldRequests(join(folder, dirname(path)));
    }
  } finally {
    variables[FOLDER] = folder;
    rmSync(own, { recursive: true });
    if (created !== undefined && readdirSync(folder).length === 0) rmSync(folder, { recursive: true });
  }
}

/** Explains bad input or a file that cannot be read or written, for which a stack trace would not help. */
export function sentenceOf(error: unknown): string | undefined {
  if (error instanceof ValidationError) return error.stack?.replace(`${error.name}: `, '');
  if (!(error instanceof Error)) return undefined;
  if ('syscall' in error && 'path' in error)
    return 'code' in error && (error.code === 'EACCES' || error.code === 'EPERM')
      ? `${error.message}: this user needs permission to access it`
      : error.message;
  // cdktf's validation errors list the constructs' problems, one per line.
  const [, problems] =
    /^(?:Validation|App-level validation) failed with .*:\n((?: {2}.*\n?)+)/.exec(error.message) ?? [];
  return problems?.replace(/^ {2}(?:\[[^\]]*\] )?/gm, '').trimEnd();
}
