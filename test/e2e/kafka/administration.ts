import { ClientProcess, KafkaLogin, serversOf } from './client-process';

/** A follower fetches twice a second. One that has not caught up for this long counts as lagging. */
const CAUGHT_UP_MILLISECONDS = 2000;

/** A partition, with the ids of its brokers. */
export interface PartitionState {
  readonly topic: string;
  readonly partition: number;
  /** -1 for none. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
}

/** A voter of the controller quorum. */
export interface VoterState {
  readonly id: number;
  readonly leads: boolean;
  /** Time since it was last caught up with the leader's log. */
  readonly behindMilliseconds: number;
}

/** The state that a cluster reports. */
export interface ClusterState {
  /** Includes the partitions of Kafka's internal topics. */
  readonly partitions: readonly PartitionState[];
  readonly voters: readonly VoterState[];
}

/**
 * Runs a tool of `org.apache.kafka.tools`, e.g. `TopicCommand` or `ClusterTool list-endpoints`.
 * Returns what it prints. Puts `--bootstrap-server` and `--command-config` before `words`.
 * @throws Error with its output when it fails
 */
export async function kafkaTool(
  login: KafkaLogin,
  tool: string,
  ...words: readonly string[]
): Promise<string> {
  const clients = new ClientProcess({
    ...login,
    settings: { 'request.timeout.ms': '30000', ...login.settings },
  });
  const connection = ['--bootstrap-server', serversOf(login), '--command-config', 'SETTINGS'];
  const lines = await clients
    .mustDo('tool', ...tool.split(' '), ...connection, ...words)
    .finally(() => clients.close());
  return lines.join('\n');
}

/** Kafka's admin client in a long-running process, so that a query takes only milliseconds. */
export class KafkaAdmin {
  private readonly clients: ClientProcess;

  public constructor(administrator: KafkaLogin) {
    this.clients = new ClientProcess(administrator);
  }

  /** @throws Error when the cluster does not answer */
  public async state(): Promise<ClusterState> {
    const lines = await this.clients.mustDo('describe');
    const all = (kind: string): unknown[] =>
      lines
        .filter((line) => line.startsWith(kind))
        .map((line): unknown => JSON.parse(line.slice(kind.length)));
    return { partitions: all('partition') as PartitionState[], voters: all('voter') as VoterState[] };
  }

  /**
   * Checks that all replicas are in sync and that `controllers` voters have caught up. Rejects with what is
   * missing.
   */
  public async whole(controllers = 3): Promise<true> {
    const { partitions, voters } = await this.state();
    const short = partitions.find(({ replicas, inSync }) => inSync.length < replicas.length);
    if (short !== undefined) throw new Error(`a replica is out of sync: ${JSON.stringify(short)}`);
    const caughtUp = voters.filter(({ behindMilliseconds }) => behindMilliseconds < CAUGHT_UP_MILLISECONDS);
    if (caughtUp.length !== controllers || voters.length !== controllers)
      throw new Error(`not ${controllers} voters that have caught up: ${JSON.stringify(voters)}`);
    return true;
  }

  /** Triggers a preferred leader election, as Kafka does by itself every five minutes. */
  public async electPreferredLeaders(): Promise<void> {
    await this.clients.mustDo('elect');
  }

  public close(): Promise<void> {
    return this.clients.close();
  }
}
