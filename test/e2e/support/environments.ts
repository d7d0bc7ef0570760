import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ROOT } from '../../../scripts/load';
import { CommandResult, run } from '../../../scripts/command';
import { killTree } from './process-tree';

const CDKTF = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');
const APP = join(ROOT, 'dist/stacks/main.js');
const ENVIRONMENTS_APP = join(ROOT, 'dist/test/e2e/environments-app.js');
const COMMAND = join(ROOT, 'dist/lib/command/main.js');
const LOOK_MILLISECONDS = 20;

/**
 * A temporary folder with environment files, from which the real `cdktf` command deploys them. Later steps
 * may run Terraform directly, because each `cdktf` run adds seconds on a busy machine.
 */
export class Environments {
  public readonly directory = mkdtempSync(join(tmpdir(), 'environments-e2e-'));
  /** Everything that commands printed here, except for deploys that were killed. */
  public transcript = '';
  private app = APP;
  private context: object = {};
  /** The environments in which this app has run `terraform init`. Releases need different providers. */
  private readonly initialised = new Set<string>();

  /**
   * @param environment environment variables for `cdktf`, in addition to those of this process
   * @param settings the settings of each environment, by name
   */
  public constructor(
    private environment: NodeJS.ProcessEnv,
    settings: Readonly<Record<string, object>>,
  ) {
    this.use();
    mkdirSync(join(this.directory, 'environments'));
    for (const [name, values] of Object.entries(settings)) this.write(name, values);
  }

  /** Uses the app in this file for all following commands. The default is the app of the current code. */
  public use(app = APP): void {
    this.app = app;
    this.initialised.clear();
    writeFileSync(
      join(this.directory, 'cdktf.json'),
      JSON.stringify({
        language: 'typescript',
        app: `node ${app}`,
        projectId: 'e2e',
        sendCrashReports: 'false',
        context: this.context,
      }),
    );
  }

  /** Sets the context for all following commands, e.g. a feature flag of an earlier release. */
  public setContext(context: object): void {
    this.context = context;
    this.environment = { ...this.environment, CDKTF_CONTEXT_JSON: JSON.stringify(context) };
    this.use(this.app);
  }

  /** Continues as in a fresh clone with an empty home folder. The next command must be one of `cdktf`. */
  public changeComputer(): void {
    rmSync(join(this.directory, 'cdktf.out'), { recursive: true });
    this.environment = { ...this.environment, HOME: mkdtempSync(join(this.directory, 'home-')) };
  }

  /** Writes the settings file of an environment. */
  public write(name: string, settings: object): void {
    writeFileSync(join(this.directory, 'environments', `${name}.yaml`), stringify(settings));
  }

  public deploy(...names: readonly string[]): Promise<CommandResult> {
    return this.cdktf('deploy', ...names, '--auto-approve', '--skip-provider-lock');
  }

  public diff(name: string): Promise<CommandResult> {
    return this.cdktf('diff', name, '--skip-provider-lock');
  }

  /** Like `diff`, but runs Terraform directly. The environment must have been deployed before. */
  public plan(name: string): Promise<CommandResult> {
    return this.terraform(name, 'plan');
  }

  /** Like `deploy`, but runs Terraform directly. The environment must have been deployed before. */
  public apply(name: string, ...options: readonly string[]): Promise<CommandResult> {
    return this.terraform(name, 'apply', '-auto-approve', ...options);
  }

  /**
   * Starts an `apply`, and kills it and all its child processes with SIGKILL as soon as `when` returns true.
   * @returns the commands that were killed
   * @throws Error with the log if the deploy ends before that
   */
  public async applyUntil(name: string, when: () => boolean): Promise<readonly string[]> {
    await this.synthesise();
    const stack = join(this.directory, 'cdktf.out/stacks', name);
    const options = ['apply', '-auto-approve', '-input=false', '-no-color'];
    const child = spawn('terraform', [`-chdir=${stack}`, ...options], {
      ...this.options(),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    const ended: string[] = [];
    const looking = setInterval(() => {
      if (ended.length === 0 && child.pid !== undefined && when()) ended.push(...killTree(child.pid));
    }, LOOK_MILLISECONDS);
    await new Promise((resolve) => child.on('close', resolve));
    clearInterval(looking);
    if (ended.length === 0) throw new Error(`the deploy ended before it was killed:\n${output}`);
    return ended;
  }

  /**
   * Empties the state file, as happens when Terraform is killed after truncating it and before writing it.
   */
  public cutState(name: string): void {
    writeFileSync(join(this.directory, `terraform.${name}.tfstate`), '');
  }

  public repair(name: string): Promise<CommandResult> {
    return this.run(process.execPath, COMMAND, 'repair', name);
  }

  public policy(name: string): Promise<CommandResult> {
    return this.run(process.execPath, COMMAND, 'policy', name);
  }

  /** What `npm run status` reports for an environment. */
  public status(name: string): Promise<CommandResult> {
    return this.run(process.execPath, COMMAND, 'status', name, '--verbose');
  }

  /** Runs a shell script as a user would type it in a checkout. Its questions are confirmed automatically. */
  public type(script: string): Promise<CommandResult> {
    const words = { deploy: '--auto-approve --skip-provider-lock', diff: '--skip-provider-lock' };
    const options = Object.entries(words).map(([command, more]) => `${command}) set -- "$@" ${more} ;;`);
    writeFileSync(
      join(this.directory, 'cdktf.sh'),
      `case $1 in\n${options.join('\n')}\nesac\nexec node ${CDKTF} "$@"\n`,
    );
    const confirmed = 'case $1:$# in replace:3 | rotate:3) set -- "$@" --yes ;; esac';
    const brokers = `${confirmed}; node ${COMMAND} "$@"`;
    const npx = `npx() { case $1 in cdktf) shift; sh cdktf.sh "$@" ;; *) shift; ${brokers} ;; esac; }`;
    return this.run('sh', '-euc', `${npx}\n${script}`);
  }

  /** Destroys an environment. */
  public destroy(name: string): Promise<CommandResult> {
    return this.terraform(name, 'apply', '-destroy', '-auto-approve');
  }

  /** Removes resources from the state without destroying them. */
  public forget(name: string, ...addresses: readonly string[]): Promise<CommandResult> {
    const stack = join(this.directory, 'cdktf.out/stacks', name);
    return this.run('terraform', `-chdir=${stack}`, 'state', 'rm', ...addresses);
  }

  /**
   * Outputs of a deployed environment, the sensitive ones included.
   * @param cluster an entry of `clusters`, whose outputs then lose their prefix
   */
  public outputs(name: string, cluster = ''): Record<string, unknown> {
    const { outputs } = JSON.parse(
      readFileSync(join(this.directory, `terraform.${name}.tfstate`), 'utf8'),
    ) as { outputs: Record<string, { value: unknown }> };
    const prefix = new RegExp(`^${cluster}_`);
    return Object.fromEntries(
      Object.entries(outputs).map(([key, { value }]) => [key.replace(prefix, ''), value]),
    );
  }

  /** Returns the synthesised `cdk.tf.json` of an environment. */
  public synthesised(name: string): string {
    return readFileSync(join(this.directory, 'cdktf.out/stacks', name, 'cdk.tf.json'), 'utf8');
  }

  public remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  private synthesise(): Promise<CommandResult> {
    return this.run(process.execPath, this.app === APP ? ENVIRONMENTS_APP : this.app);
  }

  private cdktf(...args: readonly string[]): Promise<CommandResult> {
    return this.run(process.execPath, CDKTF, ...args);
  }

  private async terraform(name: string, ...args: readonly string[]): Promise<CommandResult> {
    const synthesised = await this.synthesise();
    if (synthesised.code !== 0) return synthesised;
    const stack = join(this.directory, 'cdktf.out/stacks', name);
    const terraform = (...words: readonly string[]): Promise<CommandResult> =>
      this.run('terraform', `-chdir=${stack}`, ...words, '-input=false', '-no-color');
    if (!this.initialised.has(name)) {
      const result = await terraform('init');
      if (result.code !== 0) return result;
      this.initialised.add(name);
    }
    return terraform(...args);
  }

  private async run(command: string, ...args: readonly string[]): Promise<CommandResult> {
    const result = await run(command, args, this.options());
    this.transcript += result.output;
    return result;
  }

  private options(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
    return {
      cwd: this.directory,
      env: { ...process.env, CHECKPOINT_DISABLE: '1', ...this.environment },
    };
  }
}
