import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { CommandResult, must, run } from '../../scripts/command';
import { load } from '../../scripts/load';
import { stretched } from '../../scripts/time-limit';
import { commitRepository } from '../../test/package/empty-project';

/** The major versions of Node.js and npm. */
export interface Tools {
  readonly node: number;
  readonly npm: number;
}

export const NEWEST: Tools = { node: 26, npm: 12 };

/** All other programs on the PATH. There is no compiler, make or Python among them. */
const PROGRAMS = ['sh', 'env', 'git', 'basename', 'mkdir', 'sed', 'uname', 'docker', 'script', 'stty'];
/** Matches the environment variables that this machine needs to reach the registries. */
const NETWORK = /^(?:(?:https?|no)_proxy|NODE_EXTRA_CA_CERTS|SSL_CERT_(?:FILE|DIR))$/i;
export const NOBODY = 65_534;
const IS_ROOT = process.getuid?.() === 0;
const QUESTION = 'Please review the diff output above';
const KEYS = { Approve: ['\r'], Dismiss: ['\u001b[B', '\r'] };

/** The account of a user who is not root, with an empty npm cache and this repository at a git URL. */
export class Laptop {
  public static async create(tools: Tools): Promise<Laptop> {
    const laptop = new Laptop();
    await Promise.all([laptop.installTools(tools), laptop.configure(), commitRepository(laptop.repository)]);
    await laptop.own(laptop.home);
    return laptop;
  }

  /** Other users may have no access to root's temporary folder, as is the case in a test run. */
  public readonly home = mkdtempSync(join(IS_ROOT ? '/tmp' : tmpdir(), 'brokers-laptop-'));
  public readonly repository = join(this.home, 'repository');
  public readonly environment: NodeJS.ProcessEnv = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => NETWORK.test(name))),
    ...{ HOME: this.home, PATH: join(this.home, 'bin'), TERM: 'xterm', CHECKPOINT_DISABLE: '1' },
  };

  /** A command that starts the user's commands, and switches to the user. @default none */
  public launcher: readonly string[] = [];

  /** Creates a folder with `files` in the home folder. Resolves to its path. */
  public async folder(name: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    const folder = join(this.home, name);
    mkdirSync(folder, { recursive: true });
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
    await this.own(folder);
    return folder;
  }

  /** Gives the user a copy of `source`, whose parent folders may not be accessible. Resolves to its path. */
  public async copy(source: string, name: string): Promise<string> {
    const target = join(this.home, name);
    await must('cp', '-RH', source, target);
    await this.own(target);
    return target;
  }

  /** Runs a shell command, with this repository's URL in place of the manual's placeholder. */
  public run(cwd: string, line: string): Promise<CommandResult> {
    const command = line.replace('URL-OF-THIS-REPOSITORY', `file://${this.repository}`);
    const [launcher, ...options] = this.launcher;
    if (launcher === undefined) return run('sh', ['-c', command], this.processIn(cwd));
    return run(launcher, [...options, 'sh', '-c', `cd "$0" && ${command}`, cwd], { env: this.environment });
  }

  /** Runs a line in a terminal, and picks `answer` when CDKTF asks for approval. Returns whether it asked. */
  public async inTerminal(
    cwd: string,
    line: string,
    answer: keyof typeof KEYS = 'Approve',
  ): Promise<Omit<CommandResult, 'stdout'> & { readonly hasAsked: boolean }> {
    const words = ['--quiet', '--return', '--command', `stty cols 160 rows 60; ${line}`, '/dev/null'];
    const child = spawn('script', words, this.processIn(cwd));
    let screen = '';
    let hasAsked = false;
    child.stdin.on('error', () => undefined);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      screen += text;
      if (hasAsked || !stripVTControlCharacters(screen).includes(QUESTION)) return;
      hasAsked = true;
      // The menu reads keys only after it is drawn, and treats each read as one key.
      for (const [index, key] of KEYS[answer].entries())
        setTimeout(() => child.stdin.write(key), stretched(2000) * (index + 1));
    });
    await once(child, 'close');
    const output = stripVTControlCharacters(screen).replaceAll('\r', '');
    return { code: child.exitCode ?? 1, output, hasAsked };
  }

  /** Installs OpenTofu, and removes Terraform. */
  public async switchToOpenTofu(): Promise<void> {
    type Unpack = (name: string, version: string, directory: string) => Promise<unknown>;
    const { unpack } = await load<{ unpack: Unpack }>('conda-forge');
    const folder = join(this.home, 'opentofu');
    await unpack('opentofu', '1.11', folder);
    await this.own(folder);
    symlinkSync(join(folder, 'bin/tofu'), join(this.home, 'bin/tofu'));
    rmSync(join(this.home, 'bin/terraform'));
  }

  public remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }

  private processIn(cwd: string): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
    return { cwd, env: this.environment, ...(IS_ROOT ? { uid: NOBODY, gid: NOBODY } : {}) };
  }

  private async own(path: string): Promise<void> {
    if (IS_ROOT) await must('chown', '-R', `${NOBODY}:${NOBODY}`, path);
  }

  private async installTools(tools: Tools): Promise<void> {
    type Provide = (major: number) => Promise<string>;
    const { provideNode, provideNpm } =
      await load<Record<'provideNode' | 'provideNpm', Provide>>('node-releases');
    const [node, npm] = await Promise.all([
      provideNode(tools.node).then((folder) => this.copy(folder, 'node')),
      provideNpm(tools.npm).then((folder) => this.copy(folder, 'npm')),
    ]);
    const bin = await this.folder('bin');
    const which = (name: string): Promise<string> => must('sh', '-c', 'command -v "$0"', name);
    symlinkSync(join(node, 'bin/node'), join(bin, 'node'));
    for (const name of ['npm', 'npx']) symlinkSync(join(npm, `bin/${name}-cli.js`), join(bin, name));
    for (const name of PROGRAMS) symlinkSync(await which(name), join(bin, name));
    await this.copy(await which(process.env['TERRAFORM_BINARY_NAME'] ?? 'terraform'), 'bin/terraform');
  }

  /** Copies this machine's npm registry setting, and its provider mirror if it has one. */
  private async configure(): Promise<void> {
    const registry = await must('npm', 'config', 'get', 'registry');
    writeFileSync(join(this.home, '.npmrc'), `registry=${registry}\naudit=false\nupdate-notifier=false\n`);
    if (process.env['BROKERS_SKIP_PROVIDER_LOCK'] !== '1') return;
    const { cliConfig, MIRROR } = await load<{ cliConfig: (mirror: string) => string; MIRROR: string }>(
      'provider',
    );
    writeFileSync(join(this.home, '.terraformrc'), cliConfig(await this.copy(MIRROR, 'providers')));
  }
}
