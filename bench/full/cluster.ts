/** A project in a temporary folder, which is operated with the commands that a user runs. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SETTINGS } from '../../lib/command/init/cdktf-cli';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { eventually, must } from '../command';
import { CDKTF, skipProviderLock } from '../deployment';
import { ROOT } from '../names';
import { FullProduct } from './product';
import { CLUSTER, Declaration, renderProgram } from './program';

/** Ends only a command that hangs. The product's own timeouts keep their defaults. */
export const COMMAND_SECONDS = 3600;
const RECOVERY_SECONDS = 600;
/** More frequent checks would take CPU time from the servers that are being timed. */
const POLL_MILLISECONDS = 3000;

/** How the administrator connects. */
export interface Access {
  readonly endpoint: string;
  readonly addresses: readonly string[];
  readonly user: string;
  readonly password: string;
}

/** Repeats `check` until it succeeds. @throws Error with its last error after `seconds` */
export async function retry<T>(check: () => Promise<T>, seconds = RECOVERY_SECONDS): Promise<T> {
  const probe = async (): Promise<[T]> => [await check()];
  const [result] = await eventually('the check passes', seconds, probe, POLL_MILLISECONDS);
  return result;
}

export class Cluster {
  private readonly directory = mkdtempSync(join(tmpdir(), 'brokers-bench-'));
  private declaration: Declaration;

  /** @param log receives the output of all commands */
  public constructor(
    private readonly product: Declaration & Partial<Pick<FullProduct, 'servers'>>,
    public readonly log: (line: string) => void,
  ) {
    this.declaration = product;
    const settings = { ...SETTINGS, app: 'node main.js', projectId: 'brokers-bench' };
    writeFileSync(join(this.directory, 'cdktf.json'), JSON.stringify(settings));
  }

  /** Changes `props` of the cluster, adds `lines` to the program, and deploys. */
  public async deploy(props: object = {}, lines: readonly string[] = []): Promise<void> {
    const before = this.declaration;
    this.declaration = {
      ...before,
      props: { ...before.props, ...props },
      lines: [...before.lines, ...lines],
    };
    writeFileSync(join(this.directory, 'main.js'), renderProgram(this.declaration));
    await this.runNode(CDKTF, 'deploy', '--auto-approve', ...skipProviderLock());
  }

  public synth(): Promise<string> {
    return this.runNode(CDKTF, 'synth');
  }

  public diff(): Promise<string> {
    return this.runNode(CDKTF, 'diff', ...skipProviderLock());
  }

  /** Runs `cdktf-brokers`. @throws BenchError if it fails */
  public runCommand(...args: readonly string[]): Promise<string> {
    return this.runNode(join(ROOT, 'dist/lib/command/main.js'), ...args);
  }

  /** Returns the output of the first `status` that succeeds. */
  public awaitHealthy(seconds?: number): Promise<string> {
    return retry(() => this.runCommand('status', '--verbose'), seconds);
  }

  public readAccess(): Access {
    const state = readFileSync(join(this.directory, 'terraform.local.tfstate'), 'utf8');
    return (JSON.parse(state) as { outputs: { access: { value: Access } } }).outputs.access.value;
  }

  public findHosts(): Promise<Hosts> {
    return Hosts.of(this.directory, CLUSTER);
  }

  /** Lists the containers that hold the data, in the order of their hosts. */
  public async listServers(): Promise<readonly string[]> {
    const names = await must('docker', ['ps', '--all', `--filter=name=^${CLUSTER}-`, '--format={{.Names}}']);
    return names
      .split('\n')
      .filter((name) => this.product.servers?.test(name) ?? true)
      .sort();
  }

  /** Deletes the folder and the state. Use `sweep` to remove the Docker resources. */
  public remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  private runNode(...args: readonly string[]): Promise<string> {
    return must(process.execPath, args, {
      cwd: this.directory,
      env: { CI: '1', CHECKPOINT_DISABLE: '1' },
      onLine: this.log,
      timeoutSeconds: COMMAND_SECONDS,
    });
  }
}
