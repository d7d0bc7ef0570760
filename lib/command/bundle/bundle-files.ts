/** Chooses the files of a project that a bundle takes. */
import { Dirent, existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { OWN_FOLDER } from './bundle-update';

/** A larger file is not searched for secrets, and is therefore left out. */
const MAX_READ_BYTES = 64 * 1024 * 1024;

type Rules = Readonly<Record<string, RegExp>>;

/** File names that are left out wherever they are, keyed by the reason. */
const NAMES: Rules = {
  states: /\.tf(state|plan)($|\.)|^tfplan$/,
  variables: /^\.env($|\.|rc$)|\.env$|\.tfvars($|\.)/,
  credentials: /^\.(ssh|aws|aliyun|docker|npmrc|netrc|terraformrc|git-credentials)$/,
  'history and output': /^(\.git|\.terraform|cdktf\.out)$|^\.unfinished-/,
};
/** Names that are left out outside of `node_modules`. */
const OWN_NAMES: Rules = {
  passwords: /^passwords\.json$/,
  'private keys': /\.(key|p8|p12|pfx|jks|keystore|ppk)$/i,
  archives: /\.(tar|gz|tgz|xz|zst|zip|7z)$/i,
};
const CONTENTS: Rules = {
  'private keys': /-----BEGIN [A-Z\d ]*PRIVATE KEY( BLOCK)?-----/,
  states: /^\s*\{(?=[^]*"terraform_version"\s*:)[^]*"lineage"\s*:/,
  // eslint-disable-next-line no-control-regex -- the first bytes of gzip and of zip, which a saved plan is
  archives: /^(\u001f\u008b|PK\u0003\u0004)/,
};

/** A file by its path in the project. */
export interface ProjectFile {
  readonly path: string;
  /** Where it leads, if it is a link. */
  readonly link?: string;
}

/** The files of a project, without its secrets. */
export class ProjectFiles {
  public readonly taken: ProjectFile[] = [];
  /** Paths by the reason. */
  public readonly leftOut = new Map<string, string[]>();
  private readonly secrets: readonly string[];

  /**
   * @param root the project's folder, without links in its path
   * @param output the folder that cdktf synthesises into
   * @param stacks the text of the synthesised stacks, which names the files of `Secret.fromFile`
   * @throws Error for a package that lies outside the project
   */
  public constructor(
    private readonly root: string,
    private readonly output: string,
    stacks: string,
  ) {
    this.secrets = secretFilesIn(stacks, output);
    this.walk('');
  }

  private walk(folder: string): void {
    for (const entry of readdirSync(join(this.root, folder), { withFileTypes: true })) {
      const path = join(folder, entry.name);
      const full = join(this.root, path);
      const reason = this.reasonAgainst(path, entry);
      if (reason !== undefined) this.leftOut.getOrInsert(reason, []).push(path);
      else if (entry.isDirectory()) this.walk(path);
      else if (entry.isFile()) this.taken.push({ path });
      else if (entry.isSymbolicLink())
        this.taken.push({ path, link: relative(dirname(full), realpathSync(full)) || '.' });
    }
  }

  private reasonAgainst(path: string, entry: Dirent): string | undefined {
    const full = join(this.root, path);
    const isInstalled = path.split('/').includes('node_modules');
    // A package may be called like a file of variables.
    const isPackage =
      isInstalled && !entry.isFile() && !entry.name.startsWith('.') && entry.name !== 'cdktf.out';
    const named = isPackage
      ? undefined
      : findMatchingRule(isInstalled ? NAMES : { ...NAMES, ...OWN_NAMES }, entry.name);
    if (named !== undefined) return named;
    if (this.secrets.includes(full)) return 'secrets of the stack';
    if (entry.isSymbolicLink()) return this.reasonAgainstLink(path, isInstalled);
    if (entry.isDirectory())
      return full === this.output || existsSync(join(full, OWN_FOLDER)) ? 'history and output' : undefined;
    // The code of packages quotes the first line of a key.
    if (!entry.isFile() || (isInstalled && !/\.(pem|key)$|^id_[a-z\d]+$/.test(entry.name))) return undefined;
    return statSync(full).size > MAX_READ_BYTES
      ? 'files over 64 MiB'
      : findMatchingRule(CONTENTS, readFileSync(full, 'latin1'));
  }

  private reasonAgainstLink(path: string, isInstalled: boolean): string | undefined {
    const full = join(this.root, path);
    if (!existsSync(full)) return 'broken links';
    const target = realpathSync(full);
    if (`${target}/`.startsWith(`${this.root}/`)) return undefined;
    if (!isInstalled) return 'links out of the project';
    throw new Error(
      `${path} must be inside the project, but it is a link to ${target}. Run npm install --install-links.`,
    );
  }
}

function findMatchingRule(rules: Rules, text: string): string | undefined {
  return Object.entries(rules).find(([, pattern]) => pattern.test(text))?.[0];
}

/** Finds the paths in the two expressions that `Secret.fromFile` writes. */
function secretFilesIn(stacks: string, output: string): readonly string[] {
  // A relative path begins in the folder of its stack, and all stacks are equally deep.
  const folder = join(output, 'stacks', 'any');
  return [...stacks.matchAll(/trimprefix\(file\((base64decode\()?\\"([^\\]+)\\"/g)]
    .map(([, encoded, path = '']) => (encoded === undefined ? path : Buffer.from(path, 'base64').toString()))
    .map((path) => resolve(folder, path))
    .filter((path) => existsSync(path))
    .map((path) => realpathSync(path));
}
