import { generateKeyPairSync } from 'node:crypto';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import { LOCK_FILE } from '../../../lib/core/terraform/providers/locked-versions';
import { run } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import { AlicloudProvider, CloudMachines, startAlicloudProvider } from '../../../simulator/lib';
import { IngressSettings } from '../apps/ingress';
import { TerraformFolder } from '../support/terraform';
import { joinLines } from '../support/terraform-output';

const KEY = generateKeyPairSync('rsa', { modulusLength: 2048 }).publicKey.export({
  type: 'spki',
  format: 'pem',
});
/** Finds the command within the script that the agent sends. */
const COMMAND = /^set -- \d+ (.*) (?:plain|sealed)(?: \S+)*\n#!/ms;
/** Extracts the action, the data folder and the id from a command that reads or writes the cluster id. */
const CLUSTER_ID = /# rollout-cluster-id\nset -- (inspect|store|record) (\S+) \S+ \W*(\w+ \w+\n[^']*)?/;
/** Extracts the entry from a command that takes or renews the lock. */
const LOCK_ENTRY = /# machine-lock\nset -- exchange \d+ \S+ \W*([\w+/=-]+)/;
/** Extracts the word that separates the answers of a status query, and the digest of the declared files. */
const STATUS_QUERY = /status ([\da-f-]{36}) .*?compare-files (\w+)/s;
const GZIP_IN_BASE64 = /\bH4sI[\w+/=]+/;

/** A rule that fails the events that match it. */
export interface Rejection {
  readonly of: RegExp;
  /** Exit code of a command. @default 1 */
  readonly code?: number;
}

/**
 * Deploys the app `ingress` with Terraform and the agent, to a cloud whose machines run no brokers. Their
 * commands succeed unless a test makes them fail.
 */
export class ScriptedCloud {
  /**
   * The events of the last deploy, in order. A command is recorded as `HOST: COMMAND`, and a stop as
   * `HOST: power off`, and a new system disk as `HOST: new system disk`. A finished resource operation is recorded as `OPERATION TYPE VALUES`, with the values
   * as JSON and host names in place of instance ids.
   */
  public events: string[] = [];
  /** The events to fail. A resource operation is matched before the cloud starts it. */
  public rejections: readonly Rejection[] = [];
  /** The hosts whose Cloud Assistant does not answer, until they get a new system disk. */
  public readonly silent = new Set<string>();
  /** Whether `status` finds the services healthy. Otherwise their containers do not answer it. */
  public reportsHealth = false;
  public app = join(ROOT, 'dist/test/e2e/app.js');
  private readonly folder = new TerraformFolder();
  private readonly hosts = new Map<string, string>();
  /** The cluster ids in the data folders, which outlive the machines. */
  private readonly ids = new Map<string, string>();
  private started: AlicloudProvider | undefined;

  public get provider(): AlicloudProvider {
    if (this.started === undefined) throw new Error('the cloud is not started');
    return this.started;
  }

  public async start(): Promise<void> {
    const note = (operation: object, values: object): void => {
      this.events.push(this.eventOf(operation, values));
    };
    this.started = await startAlicloudProvider({
      before: (operation, values) => {
        if (this.errorOf(this.eventOf(operation, values))) throw new Error('ServiceIsConfiguring');
      },
      after: (operation, values) => {
        if (operation.type === 'alicloud_instance') this.hosts.set(operation.id, operation.name);
        note(operation, values);
      },
      deleted: note,
      machines: this.machines(),
    });
  }

  public remove(): void {
    this.folder.remove();
    this.started?.stop();
  }

  /** Returns Terraform's output on one line. @param replaced hosts whose machines are replaced */
  public deploy(settings: IngressSettings, ...replaced: readonly string[]): Promise<string> {
    return this.apply(0, settings, replaced);
  }

  /** Expects `deploy` to fail. */
  public failingDeploy(settings: IngressSettings, ...replaced: readonly string[]): Promise<string> {
    return this.apply(1, settings, replaced);
  }

  public async expectNoChanges(): Promise<void> {
    const { code, output } = await this.folder.plan(this.provider.environment);
    expect(code, output).toBe(0);
  }

  public async destroy(): Promise<void> {
    const { code, output } = await this.folder.destroy(this.provider.environment);
    expect(code, output).toBe(0);
  }

  public matching(pattern: RegExp): readonly string[] {
    return this.events.filter((event) => pattern.test(event));
  }

  /** Expects events of both kinds, and all of the first kind before any of the second. */
  public expectOrder(first: RegExp, second: RegExp): void {
    const kinds = this.events.map((event) => (first.test(event) ? '1' : second.test(event) ? '2' : ''));
    expect(kinds.join(''), `${first} before ${second}`).toMatch(/^1+2+$/);
  }

  private async apply(
    expected: number,
    settings: IngressSettings,
    replaced: readonly string[],
  ): Promise<string> {
    const { directory } = this.folder;
    writeFileSync(join(directory, 'settings.json'), JSON.stringify(settings));
    const synth = await run(process.execPath, [this.app, 'ingress'], { cwd: directory });
    expect(synth.code, synth.output).toBe(0);
    // The synth's lock file has no versions, unlike the one that terraform init has written here.
    const filter = (path: string): boolean => !path.endsWith(LOCK_FILE);
    cpSync(join(directory, 'cdktf.out/stacks/local'), directory, { recursive: true, filter });
    const { resource } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as {
      resource: { alicloud_instance: Record<string, { instance_name: string }> };
    };
    const options = Object.entries(resource.alicloud_instance)
      .filter(([, { instance_name: host }]) => replaced.includes(host))
      .map(([name]) => `-replace=alicloud_instance.${name}`);
    expect(options).toHaveLength(replaced.length);
    this.events = [];
    const { code, output } = await this.folder.apply(this.provider.environment, ...options);
    expect(code, output.slice(-6000)).toBe(expected);
    return joinLines(output);
  }

  private eventOf(done: object, values: object): string {
    const { operation, type } = done as { operation: string; type: string };
    const text = JSON.stringify({ ...values, user_data: undefined });
    return `${operation} ${type} ${text.replace(/\bi-\w+/g, (id) => this.hosts.get(id) ?? id)}`;
  }

  private errorOf(event: string): Rejection | undefined {
    return this.rejections.find(({ of }) => of.test(event));
  }

  private machines(): CloudMachines {
    const done = (): Promise<void> => Promise.resolve();
    return {
      isOnline: (id) => !this.silent.has(this.hosts.get(id) ?? id),
      run: (id, script) =>
        Promise.resolve({ code: 0, output: this.answer(this.hosts.get(id) ?? id, script) }),
      stop: (id) => {
        this.events.push(`${this.hosts.get(id) ?? id}: power off`);
        return done();
      },
      boot: done,
      renewSystemDisk: (id) => {
        const host = this.hosts.get(id) ?? id;
        this.events.push(`${host}: new system disk`);
        this.silent.delete(host);
        return done();
      },
      rulesChanged: () => undefined,
    };
  }

  private answer(host: string, script: string): string {
    const [, command] = COMMAND.exec(script) ?? [];
    if (command === undefined) return KEY;
    const event = `${host}: ${command}`;
    // A plan's inspection changes nothing, and has the name of every script.
    if (!command.startsWith("'# machine-inspect\n")) this.events.push(event);
    const rejection = this.errorOf(event);
    const fails = rejection !== undefined;
    const batch = listBatch(readArguments(`set -- ${command}`)[0] ?? '')
      ?.map((each) => this.outputOf(host, each))
      .map((output) => `0 ${output.length} 0\n${output}`);
    const printed = [
      batch ? gzipSync(batch.join('')).toString('base64') : this.outputOf(host, command),
      fails ? 'refused' : '',
    ];
    const packed = printed.map((text) => gzipSync(text).toString('base64'));
    return [fails ? (rejection.code ?? 1) : 0, ...packed].join('\n');
  }

  private outputOf(host: string, command: string): string {
    if (command.includes('systemctl show')) return 'ActiveState=active\n';
    const [, mark, digest = ''] = STATUS_QUERY.exec(command) ?? [];
    if (this.reportsHealth && mark !== undefined)
      return digest + ['files', 'started', 'ready', 'mayStop'].map((name) => `${mark} 0 ${name}\n`).join('');
    if (this.reportsHealth && /single[-_]replicas/.test(command)) return '{}';
    const [, action, folder = '', text = ''] = CLUSTER_ID.exec(command) ?? [];
    if (action === undefined) return LOCK_ENTRY.exec(command)?.[1] ?? '';
    if (action !== 'inspect') this.ids.set(host + folder, text.replace('\n', ' '));
    const id = this.ids.get(host + folder);
    return id === undefined ? '' : `stored ${id}\n`;
  }
}

/** Returns the commands of a batch, which may be paged and compressed, or undefined for another command. */
function listBatch(command: string): readonly string[] | undefined {
  const args = readArguments(command);
  if (command.startsWith('# ecs-page\n')) return listBatch(args[3] ?? '');
  if (!command.startsWith('# machine-batch\n')) return undefined;
  const [packed] = GZIP_IN_BASE64.exec(command) ?? [];
  if (packed !== undefined) return listBatch(gunzipSync(Buffer.from(packed, 'base64')).toString());
  // Each command follows its time limit.
  return args.filter((_, index) => index % 2 === 1);
}

/** Returns the arguments of the first `set --` in a script, without their quotes. */
function readArguments(script: string): readonly string[] {
  const words =
    script.slice(script.indexOf('set --') + 'set --'.length).match(/ (?:'[^']*'|\\.|[^\s'\\])+/gy) ?? [];
  return words.map((word) => word.slice(1).replace(/'([^']*)'|\\(.)/g, '$1$2'));
}
