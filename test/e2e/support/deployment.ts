import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchitectureName } from '../../../stacks/architectures';
import { CommandResult, must, run } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import { rollOutsAmong, Triggers } from '../../rollout/announced';
import { haltChildren, killTree } from './process-tree';
import { confirmingKeyCopy, findKeyEntry } from './key-copy';

const CDKTF = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');
const BROKERS = join(ROOT, 'dist/lib/command/main.js');

/** The kinds of Docker object that a deployment creates, in the order in which they can be removed. */
const KINDS = [
  { list: ['ps', '--all', '--format', '{{.Names}}'], remove: ['rm', '--force', '--volumes'] },
  { list: ['network', 'ls', '--format', '{{.Name}}'], remove: ['network', 'rm'] },
  { list: ['volume', 'ls', '--format', '{{.Name}}'], remove: ['volume', 'rm'] },
] as const;

/** Settings of the local stack that a test varies; see `test/e2e/apps/local.ts`. */
export interface Settings {
  /** Prefix of all host names, so that tests never collide with the demo's containers. */
  readonly prefix: string;
  readonly subnet: string;
  readonly architecture?: ArchitectureName;
  readonly frontEnd?: 'haproxy-keepalived' | 'none';
  readonly hosts?: number;
  readonly queues?: readonly string[];
  readonly quorumQueues?: readonly string[];
  readonly idleTimeoutSeconds?: number;
  readonly readyTimeoutSeconds?: number;
  readonly rabbitmqImage?: string;
  /**
   * Release series of `rabbitmqImage`, for a cluster with quorum queues.
   * @default the architecture's series
   */
  readonly rabbitmqVersion?: string;
  readonly rabbitmqSettings?: Readonly<Record<string, string>>;
  readonly engine?: string;
  /** Extra `rabbitmq.conf` lines for every broker, which bypass the checks at synth time. @default none */
  readonly userLines?: readonly string[];
  /** A host that gets a different Erlang cookie than the others. */
  readonly strangerHost?: string;
  /** Whether to declare the topology that the example clients use. */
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

/** The settings that every test app has. */
interface CommonSettings {
  readonly prefix: string;
}

/** Terraform options for non-interactive runs with plain output. */
const PLAIN = ['-input=false', '-no-color'];

/** A temporary folder from which the real `cdktf` command deploys the stack `local` of an app. */
export class Deployment<S extends CommonSettings = Settings> {
  public readonly directory = mkdtempSync(join(tmpdir(), 'brokers-e2e-'));
  public readonly stateFile = join(this.directory, 'terraform.local.tfstate');
  private readonly stack = join(this.directory, 'cdktf.out/stacks/local');
  /** Everything that `cdktf` and Terraform printed in this deployment. */
  public transcript = '';
  /** Additional environment variables for `cdktf` and Terraform. */
  public environment: NodeJS.ProcessEnv = {};
  /** The context of the app, however it is started. */
  private context: object = {};
  /** File and arguments of the app. */
  private app: readonly string[] = [];

  /** @param stack a product with a bundled stack, or a file of `test/e2e/apps` */
  public constructor(
    public settings: NoInfer<S>,
    stack = 'local',
  ) {
    this.use(join(ROOT, 'dist/test/e2e/app.js'), stack);
    this.change({});
  }

  /** Uses the app in this file for all following commands. Another release may need other providers. */
  public use(file: string, ...words: readonly string[]): void {
    this.app = [file, ...words];
    writeFileSync(
      join(this.directory, 'cdktf.json'),
      JSON.stringify({
        language: 'typescript',
        app: `node ${this.app.join(' ')}`,
        projectId: 'e2e',
        sendCrashReports: 'false',
        context: this.context,
      }),
    );
    rmSync(join(this.stack, '.terraform'), { recursive: true, force: true });
  }

  /** Sets the context for all following commands, e.g. a feature flag of an earlier release. */
  public setContext(context: object): void {
    const [file = '', ...words] = this.app;
    this.context = context;
    this.environment['CDKTF_CONTEXT_JSON'] = JSON.stringify(context);
    this.use(file, ...words);
  }

  /** Continues as in a fresh clone on a computer with an empty home folder. Only the state is kept. */
  public changeComputer(): void {
    rmSync(join(this.directory, 'cdktf.out'), { recursive: true });
    this.environment['HOME'] = mkdtempSync(join(this.directory, 'home-'));
  }

  /** Changes settings for all following commands. */
  public change(settings: Partial<S>): void {
    this.settings = { ...this.settings, ...settings };
    writeFileSync(join(this.directory, 'settings.json'), JSON.stringify(this.settings));
  }

  public async deploy(): Promise<CommandResult> {
    if (!existsSync(this.stateFile)) await this.sweep();
    return this.confirmingKeyCopy(this.cdktf('deploy', 'local', '--auto-approve', ...skipLock()));
  }

  /**
   * Deploys as `apply` does, and kills the deploy and all its child processes with SIGKILL as soon as `when`
   * matches its output or a Docker event of its containers or network, e.g. `e2e-rabbitmq-1: destroy` or
   * `e2e-rabbitmq-1: exec_start: COMMAND`.
   * @param providerHalts once all of these have matched, the Docker provider is frozen, and stops answering
   * Terraform
   * @returns the commands that were killed
   */
  public async deployUntil(when: RegExp, providerHalts?: readonly RegExp[]): Promise<readonly string[]> {
    const failed = await this.prepare();
    if (failed !== undefined) throw new Error(failed.output);
    // The engine also reports the events of another test's cluster.
    const [own, name] = [`${this.settings.prefix}-`, '(index .Actor.Attributes "name")'];
    const format = `{{if eq (truncate ${name} ${own.length}) "${own}"}}{{${name}}}: {{.Action}}{{end}}`;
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
      if (providerHalts?.every((each) => each.test(texts.events + texts.output)) === true)
        haltChildren(child.pid, 'terraform-provider-docker');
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

  /** Starts a deploy, or `cdktf-brokers` with these arguments, in a new process group. */
  public async launch(
    what: 'cdktf' | 'terraform' | readonly string[],
  ): Promise<ChildProcessWithoutNullStreams> {
    const options = { ...this.options(), detached: true };
    if (typeof what !== 'string') return spawn(process.execPath, [BROKERS, ...what], options);
    if (what === 'cdktf')
      return spawn(process.execPath, [CDKTF, 'deploy', 'local', '--auto-approve', ...skipLock()], options);
    const failed = await this.prepare();
    if (failed !== undefined) throw new Error(failed.output);
    return spawn('terraform', [`-chdir=${this.stack}`, 'apply', '-auto-approve', ...PLAIN], options);
  }

  /** Starts a deploy in a new process group. Resolves to its process id once its output matches `when`. */
  public async startDeploy(program: 'cdktf' | 'terraform', when: RegExp): Promise<number> {
    const child = await this.launch(program);
    let output = '';
    return new Promise((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (data) => {
          output += String(data);
          if (when.test(output)) resolve(child.pid ?? NaN);
        });
      child.on('close', () => {
        reject(new Error(`the deploy ended before ${String(when)}:\n${output}`));
      });
    });
  }

  public diff(): Promise<CommandResult> {
    return this.cdktf('diff', 'local', ...skipLock());
  }

  /**
   * Like `deploy`, but runs Terraform directly, because each `cdktf` run adds seconds on a busy machine.
   * @returns the result of the first command that failed, or else of the last one
   */
  public async apply(): Promise<CommandResult> {
    if (!existsSync(this.stateFile)) await this.sweep();
    return this.applyBesideLeftovers();
  }

  /** Like `apply`, but keeps existing containers even if there is no state. */
  public applyBesideLeftovers(): Promise<CommandResult> {
    return this.confirmingKeyCopy(this.terraform('apply', '-auto-approve'));
  }

  /** Like `apply`, but must succeed. @throws Error with the whole log if it fails */
  public async mustApply(): Promise<void> {
    const { code, output } = await this.apply();
    if (code !== 0) throw new Error(output);
  }

  /**
   * Deploys with `settings` changed, and expects a failure. Resolves to Terraform's error on one line.
   * @throws Error if the deploy succeeds
   */
  public async errorOf(settings: Partial<S>): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code === 0) throw new Error(`the deploy has succeeded:\n${output}`);
    return output.replace(/^[^]*?^Error: /m, '').replace(/\s+/g, ' ');
  }

  /**
   * Deploys with `settings` changed. Resolves to the lines that the agents printed.
   * @throws Error if the deploy fails
   */
  public async outputOf(settings: Partial<S>): Promise<string> {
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
    return this.run(process.execPath, BROKERS, ...words);
  }

  /**
   * Runs `cdktf-brokers`, which must succeed, and resolves to its output.
   * @throws Error with the output if it fails
   */
  public async succeeds(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.brokers(...words);
    if (code !== 0) throw new Error(`${words.join(' ')} has ended with ${code}:\n${output}`);
    return output;
  }

  /**
   * Runs `cdktf-brokers`, which must fail, and resolves to its output.
   * @throws Error with the output if it succeeds
   */
  public async fails(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.brokers(...words);
    if (code === 0) throw new Error(`${words.join(' ')} has succeeded:\n${output}`);
    return output;
  }

  /** Lets the following commands delete the backup key that a deploy has generated. */
  public releaseBackupKey(): void {
    this.environment['BROKERS_KEY_COPIED'] = findKeyEntry(this.transcript);
  }

  /** Like `destroy`, but runs Terraform directly. */
  public applyDestroy(): Promise<CommandResult> {
    return this.terraform('apply', '-destroy', '-auto-approve');
  }

  /** Like `diff`, but runs Terraform directly. */
  public plan(): Promise<CommandResult> {
    return this.terraform('plan');
  }

  /** Taints the secret with `id`, so that the next deploy generates it again. */
  public async renew(id: string): Promise<void> {
    const state = await must('terraform', `-chdir=${this.stack}`, 'state', 'list');
    const [address, ...others] = state.split('\n').filter((each) => each.includes(id));
    if (address === undefined || others.length > 0) throw new Error(`not one secret ${id} in\n${state}`);
    await must('terraform', `-chdir=${this.stack}`, 'taint', address);
  }

  /** Reads the outputs from the state, including the sensitive ones. */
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

  /** Removes everything, whatever state the deployment is in. Faster than `destroy`. */
  public async remove(): Promise<void> {
    await this.sweep();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Names of this deployment's containers, networks and volumes that still exist. */
  public async leftovers(prefix = `${this.settings.prefix}-`): Promise<string[]> {
    const listings = KINDS.map(({ list }) => must('docker', ...list).then((names) => names.split('\n')));
    return (await Promise.all(listings)).flat().filter((name) => name.startsWith(prefix));
  }

  /** Removes every Docker object with the prefix, e.g. the leftovers of a killed run that has no state. */
  private async sweep(): Promise<void> {
    for (const { list, remove } of KINDS) {
      const names = (await must('docker', ...list)).split('\n');
      const ours = names.filter((name) => name.startsWith(`${this.settings.prefix}-`));
      if (ours.length > 0) await must('docker', ...remove, ...ours);
    }
  }

  private confirmingKeyCopy(deploy: Promise<CommandResult>): Promise<CommandResult> {
    return confirmingKeyCopy(deploy, (entry) =>
      this.run('env', entry, 'terraform', `-chdir=${this.stack}`, 'apply', '-auto-approve', ...PLAIN),
    );
  }

  private async terraform(...args: readonly string[]): Promise<CommandResult> {
    return (await this.prepare()) ?? this.run('terraform', `-chdir=${this.stack}`, ...args, ...PLAIN);
  }

  /**
   * Synthesises the stack, and initialises Terraform if needed.
   * @returns the result of the command that failed, if any
   */
  private async prepare(): Promise<CommandResult | undefined> {
    const synthesised = await this.run(process.execPath, ...this.app);
    if (synthesised.code !== 0) return synthesised;
    if (existsSync(join(this.stack, '.terraform'))) return undefined;
    const initialised = await this.run('terraform', `-chdir=${this.stack}`, 'init', ...PLAIN);
    return initialised.code === 0 ? undefined : initialised;
  }

  /** Runs a program in the folder of the stack, with the deployment's variables. */
  public async run(command: string, ...args: readonly string[]): Promise<CommandResult> {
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

/** The setup sets this variable when the provider comes from a local folder, which offers no lock hashes. */
function skipLock(): string[] {
  return process.env['BROKERS_SKIP_PROVIDER_LOCK'] === '1' ? ['--skip-provider-lock'] : [];
}
