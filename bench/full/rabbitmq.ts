/** RabbitMQ with a backlog in quorum queues, a long stream, and thousands of connections. */
import { Connection } from 'rabbitmq-client';
import { SCRIPTS_DIRECTORY } from '../../lib/core/model/hosts/service';
import { accessOf } from '../../test/e2e/contract/rabbitmq';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { ITrafficClient } from '../../test/e2e/traffic/traffic';
import { BenchError, eventually, must, run } from '../command';
import { fetchPerfTest, PERF_TEST_VERSION, executePerfTest } from '../perf-test';
import { Cluster, COMMAND_SECONDS, retry } from './cluster';
import { createDiskLoss, createRollingChange } from './operations';
import { formatScaled, FullProduct, IWorkload, Operation, scale } from './product';
import { CLUSTER, PAIR } from './program';

const QUORUM = { name: 'backlog-quorum', type: 'quorum', queues: 20, messages: 2_000_000, bytes: 1000 };
const STREAM = { name: 'backlog-stream', type: 'stream', queues: 1, messages: 200_000, bytes: 10_000 };
const CONNECTIONS = 3000;
const MEMORY_MIB = 4096;
/** Is true if the node votes in all quorum queues, as it does after catching up, and the stream's replicas agree. */
const HAS_CAUGHT_UP = `Names = [element(1, amqqueue:get_pid(Queue)) || Queue <- rabbit_amqqueue:list_by_type(quorum)],
  Offsets = [proplists:get_value(offset, Row) || Row <- rabbit_stream_queue:status(<<"/">>, <<"${STREAM.name}-1">>)],
  Names -- [Name || {Name, State, voter} <- ets:tab2list(ra_state), lists:member(State, [leader, follower])] =:= []
    andalso length(Offsets) >= 3 andalso length(lists:usort(Offsets)) =:= 1.`;

export const RABBITMQ: FullProduct = {
  title: 'RabbitMQ',
  kind: 'rabbitmq',
  props: { memoryMiB: MEMORY_MIB },
  lines: [
    ...[QUORUM, STREAM].flatMap(({ name, type, queues }) =>
      Array.from(
        { length: queues },
        (_, index) => `cluster.addQueue('${name}-${index + 1}', { type: '${type}' });`,
      ),
    ),
    PAIR,
  ],
  endpoint: "pair.endpoint('amqp')",
  servers: /-\d$/,
  gigabytes: (QUORUM.messages * QUORUM.bytes + STREAM.messages * STREAM.bytes) / 1e9,
  items: QUORUM.messages,
  describe: (factor) => [
    `Three brokers have \`memoryMiB: ${MEMORY_MIB}\`. PerfTest ${PERF_TEST_VERSION} puts ${formatScaled(QUORUM.messages, factor)} messages of 1 kB into ${QUORUM.queues} quorum queues, and ${formatScaled(STREAM.messages, factor)} of 10 kB into a stream.`,
    `After the measurement at rest, ${formatScaled(CONNECTIONS, factor)} idle clients connect through a HAProxy pair, and reconnect by themselves.`,
  ],
  createWorkload: async (cluster) =>
    new RabbitMqWorkload(cluster, await cluster.findHosts(), await fetchPerfTest()),
};

class RabbitMqWorkload implements IWorkload {
  public readonly operations: readonly Operation[];
  private share = 0;
  private connections: readonly Connection[] = [];

  public constructor(
    private readonly cluster: Cluster,
    hosts: Hosts,
    private readonly perfTest: string,
  ) {
    const resize = (count: number) => () => cluster.deploy({ hosts: count }).then(() => this.awaitReplicas());
    this.operations = [
      {
        ...createRollingChange(cluster, (revision) => ({ extraLines: [`channel_max = ${2047 - revision}`] })),
        observe: () => this.describeConnections(),
      },
      { ...createDiskLoss(cluster, hosts, () => this.awaitReplicas()), prepare: () => this.awaitReplicas() },
      { name: 'growth to five', run: resize(5) },
      { name: 'shrink to three', run: resize(3) },
    ];
  }

  public async fill(share: number): Promise<number> {
    const {
      addresses: [host = ''],
      user,
      password,
    } = this.cluster.readAccess();
    let total = 0;
    for (const { name, queues, messages, bytes } of [QUORUM, STREAM]) {
      const each = scale(messages / queues, share);
      const stored = this.share === 0 ? 0 : scale(messages / queues, this.share);
      const args = [
        ...[
          '--predeclared',
          '--exchange',
          '',
          '--flag',
          'persistent',
          '--confirm',
          500,
          '--confirm-timeout',
          300,
        ],
        ...['--queue-pattern', `${name}-%d`, '--queue-pattern-from', 1, '--queue-pattern-to', queues],
        ...[
          '--producers',
          queues,
          '--consumers',
          0,
          '--size',
          bytes,
          '--pmessages',
          Math.max(each - stored, 1),
        ],
      ];
      await executePerfTest(
        this.perfTest,
        { host, port: 5672, user, password },
        args.map(String),
        COMMAND_SECONDS,
      );
      total += each * queues;
    }
    this.share = share;
    return total;
  }

  public async count(): Promise<number> {
    const rows = await runTool(`${CLUSTER}-1`, 'rabbitmqctl', 'list_queues', 'name', 'messages');
    return [...rows.matchAll(/^backlog-\S+\s+(\d+)/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  public createTrafficClient(): ITrafficClient {
    return rabbitMqClient(accessOf(this.cluster.readAccess()), 'orders');
  }

  public async startLoad(share: number): Promise<void> {
    this.stopLoad();
    const { endpoint, user: username, password } = this.cluster.readAccess();
    this.connections = Array.from({ length: scale(CONNECTIONS, share) }, () =>
      new Connection({ hosts: [endpoint], username, password }).on('error', () => undefined),
    );
    await this.awaitConnections();
  }

  public stopLoad(): undefined {
    for (const connection of this.connections) connection.unsafeDestroy();
    this.connections = [];
  }

  public readonly restartByScript = async (): Promise<void> => {
    for (const server of await this.cluster.listServers()) {
      await runTool(server, 'rabbitmq-upgrade', 'await_online_quorum_plus_one');
      await runTool(server, 'rabbitmq-upgrade', 'drain');
      await must('docker', ['restart', server]);
      // The tool fails until the Erlang node is up.
      await eventually(
        `${server} starts`,
        600,
        async () =>
          (await run('docker', listToolArguments(server, ['rabbitmqctl', 'await_startup']))).code === 0 ||
          undefined,
      );
      await eventually(`${server} catches up`, 600, async () => (await hasCaughtUp(server)) || undefined);
    }
    await runTool(`${CLUSTER}-1`, 'rabbitmq-queues', 'rebalance', 'all');
  };

  private async awaitConnections(): Promise<void> {
    await eventually('all clients connect', 300, () =>
      Promise.resolve(this.connections.every(({ ready }) => ready) || undefined),
    );
  }

  private async describeConnections(): Promise<string> {
    await this.awaitConnections();
    const servers = await this.cluster.listServers();
    const counts = await Promise.all(
      servers.map((server) => evaluate(server, 'length(rabbit_networking:local_connections()).')),
    );
    return `the brokers then had ${counts.join(', ')} connections`;
  }

  private async awaitReplicas(): Promise<void> {
    for (const server of await this.cluster.listServers()) {
      await retry(async () => {
        if (!(await hasCaughtUp(server)))
          throw new BenchError(`the replicas on ${server} have not caught up`);
      });
    }
  }
}

function listToolArguments(server: string, command: readonly string[]): string[] {
  return ['exec', '--env=LIMIT=600', server, `${SCRIPTS_DIRECTORY}/rabbitmq-cli`, ...command];
}

function runTool(server: string, ...command: readonly string[]): Promise<string> {
  return must('docker', listToolArguments(server, command));
}

async function hasCaughtUp(server: string): Promise<boolean> {
  return (await evaluate(server, HAS_CAUGHT_UP)) === 'true';
}

function evaluate(server: string, expression: string): Promise<string> {
  return must('docker', ['exec', server, `${SCRIPTS_DIRECTORY}/rabbitmq-eval`, expression]);
}
