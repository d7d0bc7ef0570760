/** Kafka with gigabytes of messages in thousands of partitions. */
import { kafkaTool } from '../../test/e2e/kafka/administration';
import { ClientProcess, KafkaLogin, serversOf } from '../../test/e2e/kafka/client-process';
import { kafkaClient } from '../../test/e2e/traffic/kafka';
import { ITrafficClient } from '../../test/e2e/traffic/traffic';
import { assertNotInterrupted, BenchError, must } from '../command';
import { Cluster, retry } from './cluster';
import { createRollingChange, FAILING_HOST } from './operations';
import { formatScaled, FullProduct, IWorkload, Operation, scale } from './product';

const [TOPICS, PARTITIONS, MESSAGES, MESSAGE_BYTES] = [20, 2000, 5_000_000, 1000];
const MEMORY_MIB = 2048;
const FILL_SETTINGS = {
  'batch.size': '262144',
  'linger.ms': '50',
  'request.timeout.ms': '60000',
  'delivery.timeout.ms': '300000',
};
/** Kafka's defaults, since a tool need not fail over quickly. */
const TOOL_SETTINGS = {
  'request.timeout.ms': '30000',
  'socket.connection.setup.timeout.ms': '10000',
  'socket.connection.setup.timeout.max.ms': '30000',
};

export const KAFKA: FullProduct = {
  title: 'Kafka',
  kind: 'kafka',
  props: { memoryMiB: MEMORY_MIB },
  lines: [],
  endpoint: "cluster.bootstrapServers.join(',')",
  servers: /-broker$/,
  gigabytes: (MESSAGES * MESSAGE_BYTES) / 1e9,
  items: MESSAGES,
  describe: (factor) => [
    `Three brokers have \`memoryMiB: ${MEMORY_MIB}\`. \`ProducerPerformance\` puts ${formatScaled(MESSAGES, factor)} messages of 1 kB into ${TOPICS} declared topics of ${formatScaled(PARTITIONS / TOPICS, factor)} partitions. A tenth is two of these topics.`,
    'The fourth broker is added with `rebalance: true`, so it receives three quarters of the partitions, at the default throttle.',
  ],
  createWorkload: (cluster, factor) => Promise.resolve(new KafkaWorkload(cluster, factor)),
};

class KafkaWorkload implements IWorkload {
  public readonly operations: readonly Operation[];
  private readonly login: KafkaLogin;
  private topics = 0;

  public constructor(
    private readonly cluster: Cluster,
    private readonly factor: number,
  ) {
    const { endpoint: servers, user, password } = cluster.readAccess();
    this.login = { servers, user, password, settings: TOOL_SETTINGS };
    this.operations = [
      createRollingChange(cluster, (revision) => ({
        settings: { 'queued.max.requests': 500 + revision },
      })),
      { name: 'killed broker', run: () => this.killBroker() },
      { name: 'added broker', run: () => cluster.deploy({ hosts: 4, rebalance: true }) },
      { name: 'removed broker', run: () => cluster.deploy({ hosts: 3, rebalance: false }) },
    ];
  }

  public async fill(share: number): Promise<number> {
    const length = scale(TOPICS, share / this.factor) - this.topics;
    const names = Array.from({ length }, (_, index) => `backlog-${this.topics + index + 1}`);
    const partitions = scale(PARTITIONS / TOPICS, this.factor);
    const messages = scale(MESSAGES / TOPICS, this.factor);
    await this.cluster.deploy(
      {},
      names.map((name) => `cluster.addTopic('${name}', { partitions: ${partitions} });`),
    );
    const settings = { ...TOOL_SETTINGS, ...FILL_SETTINGS };
    const client = new ClientProcess(
      { ...this.login, settings },
      { java: '-XX:+UseSerialGC', hear: this.cluster.log },
    );
    const amount = ['--num-records', messages, '--record-size', MESSAGE_BYTES, '--throughput', -1];
    try {
      for (const name of names) {
        assertNotInterrupted();
        await client.mustDo(
          'tool',
          'ProducerPerformance',
          '--topic',
          name,
          ...amount,
          '--command-config',
          'SETTINGS',
        );
      }
    } finally {
      await client.close();
    }
    this.topics += length;
    return this.topics * messages;
  }

  public async count(): Promise<number> {
    const rows = await kafkaTool(this.login, 'GetOffsetShell', '--topic', 'backlog-.*');
    return [...rows.matchAll(/^backlog-\d+:\d+:(\d+)$/gm)].reduce((sum, [, end]) => sum + Number(end), 0);
  }

  public createTrafficClient(): ITrafficClient {
    return kafkaClient({ ...this.login, settings: {} }, 'orders');
  }

  public readonly restartByScript = async (): Promise<void> => {
    const addresses = serversOf(this.login).split(',');
    for (const [index, server] of (await this.cluster.listServers()).entries()) {
      await must('docker', ['restart', server]);
      // The tool waits until this broker answers, so few JVMs compete with its start.
      await this.awaitReplicas(addresses.slice(index, index + 1));
    }
    await kafkaTool(
      this.login,
      'LeaderElectionCommand',
      '--election-type=preferred',
      '--all-topic-partitions',
    );
  };

  private async killBroker(): Promise<void> {
    for (const action of ['kill', 'start']) await must('docker', [action, `${FAILING_HOST}-broker`]);
    await this.cluster.awaitHealthy();
    await this.awaitReplicas(this.login.servers);
  }

  private awaitReplicas(servers: KafkaLogin['servers']): Promise<void> {
    return retry(async () => {
      const rows = await kafkaTool(
        { ...this.login, servers },
        'TopicCommand',
        '--describe',
        '--under-replicated-partitions',
      );
      if (rows.includes('Partition:')) throw new BenchError('some partitions are under-replicated');
    });
  }
}
