import { eventually, must, run } from '../../scripts/command';
import { TOOLS_IMAGE } from '../../test/e2e/checker/network-cut';
import { KafkaDayTwoSettings } from '../../test/e2e/apps/kafka-day-two';
import { Deployment } from '../../test/e2e/support/deployment';
import { kafkaTool } from '../../test/e2e/kafka/administration';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';

/** Outputs of `test/e2e/apps/kafka-day-two.ts`. */
interface Outputs {
  readonly bootstrap_servers: string;
  readonly [password: `${string}_password`]: string;
}

/** A deployment of `test/e2e/apps/kafka-day-two.ts`. */
export class DayTwoCluster extends Deployment<KafkaDayTwoSettings> {
  public constructor(settings: KafkaDayTwoSettings) {
    super(settings, 'kafka-day-two');
  }

  /** Deploys with `settings` changed, and returns what was printed. @throws Error when the deploy fails */
  public async deployed(settings: Partial<KafkaDayTwoSettings> = {}): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code !== 0) throw new Error(output);
    return output;
  }

  /**
   * Deploys with `settings` changed, and returns the error message.
   * @throws Error when the deploy succeeds
   */
  public async refused(settings: Partial<KafkaDayTwoSettings>): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code === 0) throw new Error(`the deploy did not fail:\n${output}`);
    return output.replace(/\s+/g, ' ');
  }

  /** Counts the messages that were ever written to each partition of `topic`. */
  public async countsOf(topic: string): Promise<readonly number[]> {
    const offsets = await kafkaTool(await this.login('administrator'), 'GetOffsetShell', '--topic', topic);
    return [...offsets.matchAll(/:(\d+)$/gm)].map(([, offset]) => Number(offset));
  }

  public async login(user: string): Promise<KafkaLogin> {
    const outputs = await this.outputs<Outputs>();
    return { servers: outputs.bootstrap_servers, user, password: outputs[`${user}_password`] ?? '' };
  }
}

/** Runs `kafka-node` in `container`. Returns its output, which is the result or the reason for a failure. */
export async function askNode(container: string, ...words: readonly string[]): Promise<string> {
  return (await run('docker', ['exec', container, '/opt/brokers/bin/kafka-node', ...words])).output.trim();
}

/**
 * Waits until the reason that `status` prints for the server in `container` matches `reason`, and returns it.
 */
export function complaintOf(container: string, reason: RegExp): Promise<string> {
  const ask = async (): Promise<string> => {
    const said = (await askNode(container, 'ready', '--explain')).replace(/^cause: .*\n/, '');
    if (!reason.test(said)) throw new Error(`it says "${said}"`);
    return said;
  };
  return eventually(`${container} says ${String(reason)}`, 120, ask, 1000);
}

/** Runs an action of `kafka-format` in `container`, and returns what it prints. */
export async function formatCommand(container: string, action: string): Promise<string> {
  return (await run('docker', ['exec', container, '/opt/brokers/bin/kafka-format', action])).output.trim();
}

/** Runs a shell command in the data folder of a stopped server. */
export async function changeDisk(image: string, container: string, line: string): Promise<void> {
  const options = ['--rm', '--network=none', `--volumes-from=${container}`, '--workdir=/var/lib/kafka/data'];
  await must('docker', 'run', ...options, '--entrypoint=sh', image, '-ec', line);
}

/**
 * Stops the broker of `host` from reporting to the controllers which disk holds its partitions, so that it
 * becomes healthy first. Returns a function that undoes this.
 */
export async function holdBackDiskReport(host: string): Promise<() => Promise<string>> {
  const tools = ['run', '--rm', `--network=container:${host}`, '--cap-add=NET_ADMIN', TOOLS_IMAGE];
  // Matches the header of AssignReplicasToDirs: API key 73, version 0, and a small correlation id.
  const rule = 'OUTPUT -p tcp --dport 9093 -m string --algo bm --hex-string |004900000000| -j DROP'.split(
    ' ',
  );
  await must('docker', ...tools, 'iptables', '-w', '-I', ...rule);
  return () => must('docker', ...tools, 'iptables', '-w', '-D', ...rule);
}

/** Kills the servers in `containers` and empties their disks. */
export async function loseDisks(image: string, containers: readonly string[]): Promise<void> {
  await must('docker', 'kill', ...containers);
  for (const container of containers) {
    const options = ['--rm', '--network=none', `--volumes-from=${container}`, '--entrypoint=find'];
    await must('docker', 'run', ...options, image, '/var/lib/kafka', '-mindepth', '1', '-delete');
  }
}
