/** RocketMQ with a million messages that no consumer has read. */
import { Hosts } from '../../test/e2e/recovery/hosts';
import { remotingJob } from '../../test/e2e/rocketmq/remoting-clients';
import { storedIn } from '../../test/e2e/rocketmq/servers';
import { rocketMqClient } from '../../test/e2e/traffic/rocketmq';
import { ITrafficClient } from '../../test/e2e/traffic/traffic';
import { must } from '../command';
import { Cluster, retry } from './cluster';
import { createDiskLoss, createRollingChange, FAILING_HOST } from './operations';
import { formatScaled, FullProduct, IWorkload, Operation, scale } from './product';

const [MESSAGES, MESSAGE_BYTES, QUEUES] = [1_000_000, 1000, 4];
const MEMORY_MIB = 2048;
export const NAME_SERVER_PORT = 9876;
const AWAIT_READY = ['/opt/brokers/bin/rocketmq-node', 'ready', '--wait', '60'];

export const ROCKETMQ: FullProduct = {
  title: 'RocketMQ',
  kind: 'rocketmq',
  props: { memoryMiB: MEMORY_MIB },
  // A group leaves only after its backlog has been consumed, so each size has its own topic.
  lines: ['backlog-1', 'backlog-2'].flatMap((name) => [
    `cluster.addTopic('${name}', { queues: ${QUEUES} });`,
    `cluster.addConsumerGroup('${name}');`,
  ]),
  // The client accepts only one proxy, so use one whose host does not fail.
  endpoint: 'cluster.endpoints[0]',
  servers: /-broker-[a-z]$/,
  gigabytes: (MESSAGES * MESSAGE_BYTES) / 1e9,
  items: MESSAGES,
  describe: (factor) => [
    `Two groups of three brokers have \`memoryMiB: ${MEMORY_MIB}\`. RocketMQ's Java client sends them ${formatScaled(MESSAGES, factor)} numbered messages of 1 kB in batches. Its \`BatchProducer\` is not used, because it cannot stop at a count.`,
    'The lost disk held a broker of each group. While a group leaves, a consumer reads the whole backlog and checks its numbers.',
  ],
  createWorkload: async (cluster) => new RocketMqWorkload(cluster, await cluster.findHosts()),
};

class RocketMqWorkload implements IWorkload {
  public readonly operations: readonly Operation[];
  private fills = 0;
  private messages = 0;
  /** The distinct messages that the consumer has read, once it has run. */
  private consumed: number | undefined;

  public constructor(
    private readonly cluster: Cluster,
    hosts: Hosts,
  ) {
    this.operations = [
      createRollingChange(cluster, (revision) => ({
        settings: { maxTransferCountOnMessageInMemory: 32 + revision },
      })),
      createDiskLoss(cluster, hosts),
      { name: 'leaving group', run: () => this.removeGroup() },
    ];
  }

  private get topic(): string {
    return `backlog-${this.fills}`;
  }

  public async fill(share: number): Promise<number> {
    if (this.fills > 0) await this.cluster.deploy({ groups: 2 });
    this.fills += 1;
    this.messages = scale(MESSAGES, share);
    this.consumed = undefined;
    await this.runClient(`fill ${this.topic} ${this.messages} ${MESSAGE_BYTES}`);
    return this.messages;
  }

  public async count(): Promise<number> {
    const countIn = (group: string): Promise<number> =>
      storedIn(`${FAILING_HOST}-${group}`, this.topic, QUEUES);
    return this.consumed ?? (await countIn('broker-a')) + (await countIn('broker-b'));
  }

  public createTrafficClient(): ITrafficClient {
    return rocketMqClient(this.cluster.readAccess(), 'orders');
  }

  public readonly restartByScript = async (): Promise<void> => {
    for (const server of await this.cluster.listServers()) {
      await must('docker', ['restart', server]);
      await retry(() => must('docker', ['exec', server, ...AWAIT_READY]));
    }
  };

  private async removeGroup(): Promise<void> {
    const consume = async (): Promise<void> => {
      const output = await this.runClient(`drain ${this.topic} ${this.messages}`);
      this.consumed = Number(/^read (\d+)$/m.exec(output)?.[1]);
      this.cluster.log(`the consumer has read ${this.consumed} messages`);
    };
    const both = [consume(), this.cluster.deploy({ groups: 1 })];
    // Neither may still be running when the next step begins.
    await Promise.allSettled(both);
    await Promise.all(both);
  }

  /** Connects directly to the brokers. */
  private async runClient(command: string): Promise<string> {
    const { addresses, user, password } = this.cluster.readAccess();
    const endpoint = addresses.map((address) => `${address}:${NAME_SERVER_PORT}`).join(';');
    return (await remotingJob({ endpoint, user, password }, command)).join('\n');
  }
}
