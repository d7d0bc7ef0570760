// @ts-check
// Uses Git to list the files of a checkout and the changes in it.
import { spawnSync } from 'node:child_process';
import { ROOT } from '../setup/paths.mjs';

/** An invalid command line. The message states what is wrong and how to fix it. */
export class UsageError extends Error {
  /** @override */
  name = 'UsageError';
}

/** The branches that a change would be merged into. The first one that exists is used. */
const DEFAULT_REFS = ['origin/HEAD', 'origin/main', 'main'];

/**
 * Lists the files that Git tracks or does not ignore. Returns undefined outside a checkout.
 * @returns {string[] | undefined}
 */
export function filesOfTree(root = ROOT) {
  const listed = git(root, 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  return listed === undefined ? undefined : pathsIn(listed);
}

/**
 * Lists the paths that changed since this branch diverged from `ref`: committed, uncommitted and untracked
 * ones. A renamed file is listed under both names.
 * @param {string | undefined} ref
 * @returns {{ since: string, paths: string[] }}
 * @throws UsageError if `ref` is not a commit, or outside a checkout
 */
export function changesSince(ref, root = ROOT) {
  /** @param {string} name */
  const commitOf = (name) =>
    git(root, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`)?.trim();
  if (commitOf('HEAD') === undefined)
    throw new UsageError(
      `--changed needs a Git checkout, and git finds no commit in ${root}: use a clone, or --all.`,
    );
  const name = ref ?? DEFAULT_REFS.find(commitOf) ?? 'HEAD';
  const commit = commitOf(name);
  if (commit === undefined)
    throw new UsageError(
      `--changed needs a commit, got "${name}": name a branch, a tag or a commit such as HEAD~3, or fetch it first.`,
    );
  const base = git(root, 'merge-base', commit, 'HEAD')?.trim() ?? commit;
  const changed = git(root, 'diff', '--name-only', '--no-renames', '--relative', '-z', base, '--');
  const untracked = git(root, 'ls-files', '-z', '--others', '--exclude-standard');
  if (changed === undefined || untracked === undefined)
    throw new UsageError(`git cannot compare ${root} with ${name}: run "git diff ${name}" to see why.`);
  return { since: `${name} (${base.slice(0, 7)})`, paths: pathsIn(changed + untracked) };
}

/** @param {string} listing */
const pathsIn = (listing) => [...new Set(listing.split('\0').filter(Boolean))].sort();

/**
 * Returns git's standard output, or undefined if it fails.
 * @param {string} root
 * @param {string[]} args
 */
function git(root, ...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity });
  return status === 0 ? stdout : undefined;
}
