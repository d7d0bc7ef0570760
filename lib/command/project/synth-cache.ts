import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { shortDigest } from '../../core/model/text/digest';
import { copyManifest } from '../../rollout/stack/manifest';

/** The copy of `cdk.tf.json`. Terraform must not read it, since the files that it names are not cached. */
export const CACHED_CONFIGURATION = 'configuration.json';
/** Limits how long a change goes unnoticed that is neither in the project's files nor in a variable. */
const MAX_AGE_SECONDS = 300;
/** To look at more files would take longer than the cache saves. */
const MAX_FILES = 10_000;
/** Variables that differ between two commands of one shell, or that may hold a secret. */
const IGNORED_VARIABLES = /^(?:_|OLDPWD|npm_lifecycle_\w+|TF_VAR_.*)$|SECRET|PASSWORD|TOKEN/i;

/**
 * Keeps the manifests of a command's synth, so that the next read-only command need not run the app.
 * An entry is for one state of the project's files and of the environment. Failures only cost the synth.
 */
export class SynthCache {
  private readonly folder: string;
  private readonly entry: string | undefined;

  /** @param output the output folder of cdktf. Nothing is cached before it exists */
  public constructor(output: string) {
    this.folder = resolve(output, 'cached');
    const key = existsSync(output) ? keyOf(resolve(output)) : undefined;
    this.entry = key === undefined ? undefined : join(this.folder, key);
  }

  /** Copies the cached stacks into a new folder, and returns that. Returns nothing if there are none. */
  public restore(newFolder: () => string): string | undefined {
    if (this.entry === undefined) return undefined;
    try {
      if (Math.abs(Date.now() - statSync(this.entry).mtimeMs) > MAX_AGE_SECONDS * 1000) return undefined;
      // Relative paths in the requests need the depth that the synth had.
      const stacks = join(newFolder(), 'stacks');
      cpSync(this.entry, stacks, { recursive: true });
      // Another command renames an entry before it deletes its files.
      return existsSync(this.entry) ? stacks : undefined;
    } catch {
      return undefined;
    }
  }

  /** Replaces the cache with the manifests and configurations of the synthesised `stacks`. */
  public save(stacks: string): void {
    if (this.entry === undefined) return;
    const unfinished = join(this.folder, `new-${process.pid}`);
    try {
      mkdirSync(this.folder, { recursive: true });
      for (const name of readdirSync(this.folder)) {
        renameSync(join(this.folder, name), unfinished);
        rmSync(unfinished, { recursive: true });
      }
      for (const name of readdirSync(stacks)) {
        copyManifest(join(stacks, name), join(unfinished, name));
        cpSync(join(stacks, name, 'cdk.tf.json'), join(unfinished, name, CACHED_CONFIGURATION));
      }
      renameSync(unfinished, this.entry);
    } catch {
      // The folder may be read-only, or in use by another command.
    }
  }
}

/** Returns nothing for a project that is too large, or that cannot be read. */
function keyOf(output: string): string | undefined {
  const variables = Object.entries(process.env).filter(([name]) => !IGNORED_VARIABLES.test(name));
  const stamp = (path: string): string => {
    const { size, ctimeMs } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return `${path} ${size} ${ctimeMs}`;
  };
  // cdktf writes its manifest in each synth and deploy. An upgrade of the package replaces this file.
  const stamps = [join(output, 'manifest.json'), __filename].map(stamp);
  const folders = [repositoryOf(process.cwd()) ?? process.cwd()];
  try {
    for (const folder of folders) {
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        const path = join(folder, entry.name);
        if (!entry.isDirectory() || entry.name === 'node_modules') stamps.push(stamp(path));
        else if (path !== output && !entry.name.startsWith('.')) folders.push(path);
      }
      if (stamps.length + folders.length > MAX_FILES) return undefined;
    }
  } catch {
    return undefined;
  }
  return shortDigest(JSON.stringify([variables.sort(), stamps]));
}

/** Finds the top of the Git repository, since the app may import from beside its folder. */
function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}
