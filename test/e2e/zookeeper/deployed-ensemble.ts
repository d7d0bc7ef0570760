import { engineImages } from '../../../scripts/engine-images';
import { eventually, must, run } from '../../../scripts/command';
import { anotherBuild } from '../support/another-build';
import { FRUGAL_JAVA_OPTIONS } from '../support/frugal-java-options';
import { Deployment } from '../support/deployment';
import { ZooKeeperLogin } from './client-process';
import type { EnsembleSettings } from '../apps/ensemble';

const IMAGE = engineImages().zookeeper;
const NODE = '/opt/brokers/bin/zookeeper-node';
/** A longer timeout, so that a busy machine does not cause elections. The checker uses the defaults. */
export const PATIENT = { syncLimit: 20 };

/** Builds the ZooKeeper image as `name`, with JVM options that reduce JIT compilation. */
export function buildFrugalImage(name: string): Promise<void> {
  return anotherBuild(IMAGE, name, `ENV JAVA_TOOL_OPTIONS="${FRUGAL_JAVA_OPTIONS}"`);
}

/** A deployment of `test/e2e/apps/ensemble.ts`. Its methods name members by their server ids. */
export class DeployedEnsemble extends Deployment<EnsembleSettings> {
  private readonly prefix: string;

  public constructor(settings: EnsembleSettings) {
    super(settings, 'ensemble');
    this.prefix = settings.prefix;
  }

  /** Names the containers of members. */
  public names(...ids: readonly number[]): string[] {
    return ids.map((id) => `${this.prefix}-zookeeper-${id}`);
  }

  /** Deploys with `settings` changed, and returns what was printed. @throws Error when the deploy fails */
  public async deployed(settings: Partial<EnsembleSettings> = {}): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code !== 0) throw new Error(output);
    return output;
  }

  /**
   * Deploys with `settings` changed, expects a failure, and returns the output.
   * @throws Error if the deploy succeeds
   */
  public async refused(settings: Partial<EnsembleSettings>): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code === 0) throw new Error(`the deploy did not fail:\n${output}`);
    return output.replace(/\s+/g, ' ');
  }

  public async login(user = 'app'): Promise<ZooKeeperLogin> {
    const outputs = await this.outputs<Record<string, string>>();
    return { servers: outputs['connect_string'] ?? '', user, password: outputs[`${user}_password`] ?? '' };
  }

  /** Runs `zookeeper-node` on a member. Returns its output or error message. */
  public async ask(id: number, ...words: readonly string[]): Promise<string> {
    return (await run('docker', ['exec', ...this.names(id), NODE, ...words])).output.trim();
  }

  /** Waits until `ids` are healthy, and returns the one that leads. */
  public leaderOf(...ids: readonly number[]): Promise<number> {
    return eventually('a leader and its followers', 60, async () => {
      const roles = await Promise.all(ids.map((id) => this.ask(id, 'describe')));
      if (!roles.every((role) => role.startsWith('ZooKeeper'))) throw new Error(roles.join('\n'));
      return ids[roles.findIndex((role) => role.includes('leader'))];
    });
  }

  /** Waits until an unhealthy member gives a reason with `text`, and returns the reason. */
  public reasonOf(id: number, text: string): Promise<string> {
    return eventually(text, 60, async () => {
      const reason = await this.ask(id, 'ready');
      if (!reason.includes(text)) throw new Error(reason || 'it serves');
      return reason;
    });
  }

  /** Kills members and empties their disks. */
  public async loseDisks(...ids: readonly number[]): Promise<void> {
    await must('docker', 'kill', ...this.names(...ids));
    for (const name of this.names(...ids)) {
      const options = ['--rm', '--network=none', `--volumes-from=${name}`, '--entrypoint=find'];
      await must('docker', 'run', ...options, IMAGE, '/var/lib/zookeeper', '-mindepth', '1', '-delete');
    }
  }
}

/** Runs ZooKeeper's shell on a member without SASL authentication, one command per line. */
export async function anonymously(container: string, ...commands: readonly string[]): Promise<string> {
  const shell = `printf '%s\\n' "$@" quit | java -cp '/opt/zookeeper/lib/*' \
      -Dlogback.configurationFile=/etc/zookeeper/logback.xml org.apache.zookeeper.ZooKeeperMain`;
  return (await run('docker', ['exec', container, 'sh', '-c', shell, 'sh', ...commands])).output;
}
