import { execFile } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../docs/repository';

const execute = promisify(execFile);
const TYPESCRIPT = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
/** The peer dependencies that every user installs with the packages. */
export const PEERS: readonly string[] = ['cdktf', 'constructs'];

/** A user's project that has only the packed packages and their peer dependencies installed. */
export class EmptyProject {
  /** Its folder. */
  public readonly directory = mkdtempSync(join(tmpdir(), 'package-'));

  /**
   * @param peers what is installed beside the packages, as arguments for npm.
   * @default `PEERS` as in the lockfile
   */
  public constructor(private readonly peers: readonly string[] = lockedPeers()) {
    writeFileSync(join(this.directory, 'package.json'), '{ "private": true }');
  }

  /** Installs the packages of these folders of the repository as npm would publish them, with the peers. */
  public async install(...folders: readonly string[]): Promise<void> {
    const files = [];
    for (const folder of folders) files.push(await this.pack(join(ROOT, folder)));
    // Package scripts are only for checkouts. An installed package must work without them.
    await this.installAll(files, '--ignore-scripts');
  }

  /** Installs the current files of the repository from a git URL, with the peer dependencies. */
  public async installFromGit(): Promise<void> {
    const repository = join(this.directory, 'repository');
    await commitRepository(repository);
    await this.installAll([`git+file://${repository}`], '--allow-git=root');
  }

  private async installAll(sources: readonly string[], ...options: readonly string[]): Promise<void> {
    await execute(
      'npm',
      ['install', '--prefer-offline', '--no-audit', '--no-fund', ...options, ...sources, ...this.peers],
      { cwd: this.directory },
    );
  }

  /** Returns the folder in which a package is or would be installed. */
  public installed(name: string): string {
    return join(this.directory, 'node_modules', name);
  }

  public has(name: string): boolean {
    return existsSync(this.installed(name));
  }

  /** @throws Error with the compiler's output */
  public async compile(options: object, files: readonly string[], name: string): Promise<void> {
    const path = join(this.directory, name);
    const compilerOptions = { strict: true, target: 'es2022', ...options };
    writeFileSync(path, JSON.stringify({ compilerOptions, files }));
    await execute(process.execPath, [TYPESCRIPT, '-p', path]).catch((error: unknown) => {
      throw new Error((error as { stdout: string }).stdout);
    });
  }

  /** Runs a compiled application; resolves to the folder of its stack. */
  public async synthesise(script: string, stack: string): Promise<string> {
    const output = join(this.directory, `${script}.out`);
    await execute(process.execPath, [join(this.directory, 'compiled', script)], {
      cwd: this.directory,
      env: { ...process.env, CDKTF_OUTDIR: output },
    });
    return join(output, 'stacks', stack);
  }

  public remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  private async pack(folder: string): Promise<string> {
    const { stdout } = await execute(
      'npm',
      ['pack', '--silent', '--ignore-scripts', '--pack-destination', this.directory],
      { cwd: folder },
    );
    return `./${stdout.trim()}`;
  }
}

/** Makes `repository` a git repository with the files of this checkout, including uncommitted changes. */
export async function commitRepository(repository: string): Promise<void> {
  const { stdout } = await execute('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
    cwd: ROOT,
  });
  for (const path of stdout.split('\n').filter((name) => name !== '' && existsSync(join(ROOT, name))))
    cpSync(join(ROOT, path), join(repository, path));
  const git = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  for (const args of [
    ['init', '--quiet'],
    ['add', '.'],
    [...git, 'commit', '--quiet', '--message=test'],
  ])
    await execute('git', args, { cwd: repository });
}

function lockedPeers(): readonly string[] {
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { version: string } | undefined>;
  };
  return PEERS.map((name) => `${name}@${packages[`node_modules/${name}`]?.version ?? 'latest'}`);
}

/** Lists the files in a folder and its subfolders, by relative path. */
export function below(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
    statSync(join(directory, path)).isFile(),
  );
}
