import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ArchitectureName } from '../../../lib/rabbitmq/environment/architectures';
import { CommandResult, must, run } from '../../../scripts/command';
import { rollOutsAmong, Triggers } from '../../rollout/announced';
import { haltChildren, killTree } from './process-tree';

const ROOT = resolve(__dirname, '../../..');
const CDKTF = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');

/** What a deployment leaves on an engine, in the order in which it can be removed. */
const KINDS = [
  { list: ['ps', '--all', '--format', '{{.Names}}'], remove: ['rm', '--force', '--volumes'] },
  { list: ['network', 'ls', '--format', '{{.Name}}'], remove: ['network', 'rm'] },
  { list: ['volume', 'ls', '--format', '{{.Name}}'], remove: ['volume', 'rm'] },
] as const;

/** Holds what a test varies of the local stack; see `test/e2e/apps/local.ts`. */
export interface Settings {
  /** Prefix of all host names, so that tests never meet the demo's containers. */
  readonly prefix: string;
  readonly subnet: string;
  readonly architecture?: ArchitectureName;
  readonly frontEnd?: 'haproxy-keepalived' | 'none';
  readonly nodes?: number;
  readonly queues?: readonly string[];
  readonly quorumQueues?: readonly string[];
  readonly idleTimeoutSeconds?: number;
  readonly readyTimeoutSeconds?: number;
  readonly rabbitmqImage?: string;
  /** Series that `rabbitmqImage` has, of a cluster with quorum queues. @default what the architecture says */
  readonly rabbitmqVersion?: string;
  readonly engine?: string;
  /** Lines of every broker's own configuration, checked by nobody. @default none */
  readonly userLines?: readonly string[];
  /** Host that gets a cookie of its own. */
  readonly strangerHost?: string;
  /** Whether the cluster has what the reference clients use. */
  readonly shop?: boolean;
}

/** Outputs of the local stack. */
export interface Outputs {
  readonly amqp_endpoint: string;
  readonly management_urls: readonly string[];
  readonly statistics_url: string;
  readonly administrator_name: string;
  readonly administrator_password: string;
  readonly statistics_name: string;
  readonly statistics_password: string;
}

/** What every app of the tests must know. */
interface CommonSettings {
  readonly prefix: string;
}

/** Options of Terraform for programs that read what it prints. */
const PLAIN = ['-input=false', '-no-color'];

/** A folder of its own from which the real `cdktf` command deploys the stack `local` of an app. */
export class Deployment<S extends CommonSettings = Settings> {
  public readonly directory = mkdtempSync(join(tmpdir(), 'brokers-e2e-'));
  public readonly stateFile = join(this.directory, 'terraform.local.tfstate');
  private readonly stack = join(this.directory, 'cdktf.out/stacks/local');
  /** Everything that `cdktf` and Terraform printed in this deployment. */
  public transcript = '';
  /** More variables for `cdktf` and Terraform. */
  public environment: NodeJS.ProcessEnv = {};
  /** File and arguments of the app. */
  private app: readonly string[] = [];

  /** @param stack a product with a bundled stack, or a file of `test/e2e/apps` */
  public constructor(
    private settings: NoInfer<S>,
    stack = 'local',
  ) {
    this.use(join(ROOT, 'dist/test/e2e/app.js'), stack);
    this.change({});
  }

  /** The next command runs the app in this file. */
  public use(file: string, ...words: readonly string[]): void {
    this.app = [file, ...words];
    writeFileSync(
      join(this.directory, 'cdktf.json'),
      JSON.stringify({
        language: 'typescript',
        app: `node ${this.app.join(' ')}`,
        projectId: 'e2e',
        sendCrashReports: 'false',
      }),
    );
  }

  /** The next command sees these settings. */
  public change(settings: Partial<S>): void {
    this.settings = { ...this.settings, ...settings };
    writeFileSync(join(this.directory, 'settings.json'), JSON.stringify(this.settings));
  }

  public async deploy(): Promise<CommandResult> {
    if (!existsSync(this.stateFile)) await this.sweep();
    return this.cdktf('deploy', 'local', '--auto-approve', ...skipLock());
  }

  /**
   * Deploys as `apply` does, and kills the deploy and all its child processes with SIGKILL as soon as `when`
   * matches its output or a Docker event of a container or network, e.g. `e2e-rabbitmq-1: destroy` or
   * `e2e-rabbitmq-1: exec_start: /opt/brokers/bin/rabbitmq-drain`.
   * @param providerHalts matches the moment at which the Docker provider is frozen, and stops answering
   * Terraform
   * @returns the commands that were killed
   */
  public async deployUntil(when: RegExp, providerHalts?: RegExp): Promise<readonly string[]> {
    const failed = await this.prepare();
    if (failed !== undefined) throw new Error(failed.output);
    const format = '{{.Actor.Attributes.name}}: {{.Action}}';
    const filters = ['container', 'network'].map((type) => `--filter=type=${type}`);
    const events = spawn('docker', ['events', ...filters, `--format=${format}`], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const child = spawn('terraform', [`-chdir=${this.stack}`, 'apply', '-auto-approve', ...PLAIN], {
      ...this.options(),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const texts = { events: '', output: '' };
    const state: { ended?: readonly string[] } = {};
    const look = (source: keyof typeof texts) => (text: string) => {
      texts[source] += text;
      if (state.ended !== undefined || child.pid === undefined) return;
      if (providerHalts?.test(texts[source]) === true) haltChildren(child.pid, 'terraform-provider-docker');
      if (when.test(texts[source])) state.ended = killTree(child.pid);
    };
    events.stdout.setEncoding('utf8').on('data', look('events'));
    child.stdout.setEncoding('utf8').on('data', look('output'));
    child.stderr.setEncoding('utf8').on('data', look('output'));
    await new Promise((resolve) => child.on('close', resolve));
    events.kill();
    this.transcript += texts.output;
    if (state.ended === undefined)
      throw new Error(`the deploy ended before ${String(when)}:\n${texts.output}`);
    return state.ended;
  }

  public diff(): Promise<CommandResult> {
    return this.cdktf('diff', 'local', ...skipLock());
  }

  /**
   * Deploys what `deploy` would, by Terraform itself: each run of the `cdktf` command costs a busy machine seconds of its own.
   * @returns what the first command that failed said, or the last one
   */
  public async apply(): Promise<CommandResult> {
    if (!existsSync(this.stateFile)) await this.sweep();
    return this.applyBesideLeftovers();
  }

  /** Deploys as `apply` does. Keeps the containers of a lost state. */
  public applyBesideLeftovers(): Promise<CommandResult> {
    return this.terraform('apply', '-auto-approve');
  }

  /** As `apply`. @throws Error with the whole log when it fails */
  public async mustApply(): Promise<void> {
    const { code, output } = await this.apply();
    if (code !== 0) throw new Error(output);
  }

  /** Deploys with `settings` changed. Resolves to Terraform's error on one line. @throws Error for a success */
  public async errorOf(settings: Partial<S>): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code === 0) throw new Error(`the deploy has succeeded:\n${output}`);
    return output.replace(/^[^]*?^Error: /m, '').replace(/\s+/g, ' ');
  }

  /** Deploys with `settings` changed. Resolves to the lines of the agents. @throws Error when it fails */
  public async toldOf(settings: Partial<S>): Promise<string> {
    const before = this.transcript.length;
    this.change(settings);
    await this.mustApply();
    return [...this.transcript.slice(before).matchAll(/\(local-exec\): (.*)/g)]
      .map(([, line]) => line)
      .join('\n');
  }

  /** Runs a command of `cdktf-brokers` on the stack. */
  public command(name: 'status' | 'repair'): Promise<CommandResult> {
    return this.brokers(name, 'local');
  }

  /** Runs `cdktf-brokers` with these arguments in the folder of the stack. */
  public brokers(...words: readonly string[]): Promise<CommandResult> {
    return this.run(process.execPath, join(ROOT, 'dist/lib/command/main.js'), ...words);
  }

  /** Resolves to the output of `cdktf-brokers`. @throws Error with that when it fails */
  public async succeeds(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.brokers(...words);
    if (code !== 0) throw new Error(`${words.join(' ')} has ended with ${code}:\n${output}`);
    return output;
  }

  /** Resolves to the output of `cdktf-brokers`. @throws Error with that when it succeeds */
  public async fails(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.brokers(...words);
    if (code === 0) throw new Error(`${words.join(' ')} has succeeded:\n${output}`);
    return output;
  }

  /** Takes away what `destroy` would, by Terraform itself. */
  public applyDestroy(): Promise<CommandResult> {
    return this.terraform('apply', '-destroy', '-auto-approve');
  }

  /** Shows what `diff` would, by Terraform itself. */
  public plan(): Promise<CommandResult> {
    return this.terraform('plan');
  }

  /** Creates the next command regenerate the secret with `id`. */
  public async renew(id: string): Promise<void> {
    const state = await must('terraform', `-chdir=${this.stack}`, 'state', 'list');
    const [address, ...others] = state.split('\n').filter((each) => each.includes(id));
    if (address === undefined || others.length > 0) throw new Error(`not one secret ${id} in\n${state}`);
    await must('terraform', `-chdir=${this.stack}`, 'taint', address);
  }

  /** The outputs as the state has them, secrets among them. */
  public async outputs<O = Outputs>(): Promise<O> {
    const { outputs } = JSON.parse(await readFile(this.stateFile, 'utf8')) as {
      outputs: Record<string, { value: unknown }>;
    };
    return Object.fromEntries(Object.entries(outputs).map(([name, { value }]) => [name, value])) as O;
  }

  /** The triggers of the roll-outs in the state. A diff shows how they change. */
  public async rollOuts(): Promise<readonly Triggers[]> {
    const { resources } = JSON.parse(await readFile(this.stateFile, 'utf8')) as {
      resources: { instances: { attributes: { triggers_replace?: { value: unknown } | null } }[] }[];
    };
    const instances = resources.flatMap((resource) => resource.instances);
    return rollOutsAmong(instances.map(({ attributes }) => attributes.triggers_replace?.value));
  }

  public cdktf(...args: readonly string[]): Promise<CommandResult> {
    return this.run(process.execPath, CDKTF, ...args);
  }

  /** The real `cdktf destroy`. */
  public destroy(): Promise<CommandResult> {
    return this.cdktf('destroy', 'local', '--auto-approve');
  }

  /** Takes everything away, whatever state the deployment is in, and sooner than `destroy`. */
  public async remove(): Promise<void> {
    await this.sweep();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Names of what the engine still has of this deployment. */
  public async leftovers(prefix = `${this.settings.prefix}-`): Promise<string[]> {
    const listings = KINDS.map(({ list }) => must('docker', ...list).then((names) => names.split('\n')));
    return (await Promise.all(listings)).flat().filter((name) => name.startsWith(prefix));
  }

  /** Removes all that has the prefix, e.g. what a run that was killed left behind, with no state to destroy it by. */
  private async sweep(): Promise<void> {
    for (const { list, remove } of KINDS) {
      const names = (await must('docker', ...list)).split('\n');
      const ours = names.filter((name) => name.startsWith(`${this.settings.prefix}-`));
      if (ours.length > 0) await must('docker', ...remove, ...ours);
    }
  }

  private async terraform(...args: readonly string[]): Promise<CommandResult> {
    return (await this.prepare()) ?? this.run('terraform', `-chdir=${this.stack}`, ...args, ...PLAIN);
  }

  /** Synthesises the stack for Terraform. @returns what the command said that failed */
  private async prepare(): Promise<CommandResult | undefined> {
    const synthesised = await this.run(process.execPath, ...this.app);
    if (synthesised.code !== 0) return synthesised;
    if (existsSync(join(this.stack, '.terraform'))) return undefined;
    const initialised = await this.run('terraform', `-chdir=${this.stack}`, 'init', ...PLAIN);
    return initialised.code === 0 ? undefined : initialised;
  }

  private async run(command: string, ...args: readonly string[]): Promise<CommandResult> {
    const result = await run(command, args, this.options());
    this.transcript += result.output;
    return result;
  }

  private options(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
    return {
      cwd: this.directory,
      env: {
        ...process.env,
        ...this.environment,
        CHECKPOINT_DISABLE: '1',
        CI: '1',
        // Terraform's provider cache does not support concurrent use, and a new folder has no providers yet.
        CDKTF_DISABLE_PLUGIN_CACHE_ENV: '1',
      },
    };
  }
}

/** Set-up says with this variable that the provider comes from a folder, where lock hashes cannot be asked for. */
function skipLock(): string[] {
  return process.env['BROKERS_SKIP_PROVIDER_LOCK'] === '1' ? ['--skip-provider-lock'] : [];
}
