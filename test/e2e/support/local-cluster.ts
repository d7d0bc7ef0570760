import { eventually, run } from '../../../scripts/command';
import { Outputs } from './deployment';
import { ask, NodeDescription, QueueDescription } from './management';

/** Host names of the brokers of a local stack with this prefix. */
export function brokersOf(prefix: string): string[] {
  return [1, 2, 3].map((number) => `${prefix}-rabbitmq-${number}`);
}

/** Host names of its proxies. */
export function proxiesOf(prefix: string): string[] {
  return [1, 2].map((number) => `${prefix}-proxy-${number}`);
}

/** Queries the running hosts of a local stack from outside. */
export class LocalCluster {
  public readonly brokers: readonly string[];
  public readonly proxies: readonly string[];

  public constructor(
    prefix: string,
    private readonly outputs: Outputs,
  ) {
    this.brokers = brokersOf(prefix);
    this.proxies = proxiesOf(prefix);
  }

  /** Describes a queue, using the first management API that answers. */
  public async queue<Q = QueueDescription>(name: string, query = ''): Promise<Q> {
    for (const url of this.outputs.management_urls) {
      const path = `/api/queues/%2F/${name}${query}`;
      const answer = await ask<Q>(this.outputs, url, path).catch(() => undefined);
      if (answer !== undefined) return answer;
    }
    throw new Error('no management page answers');
  }

  /** Returns the host of a classic queue, or of its leader if the queue is mirrored. */
  public async home(queue: string): Promise<string> {
    return (await this.queue(queue)).node.replace('rabbit@', '');
  }

  /** Host of the leader of a queue. */
  public async leader(queue: string): Promise<string> {
    return (await this.queue(queue)).leader.replace('rabbit@', '');
  }

  /** Whether every node sees all nodes run. */
  public async allRun(): Promise<boolean> {
    return (await this.unseen()) === undefined;
  }

  /**
   * Returns a sentence that names a node that does not see all nodes running, and the nodes that it does see.
   * Returns `undefined` if every node sees all of them.
   */
  public async unseen(): Promise<string | undefined> {
    for (const url of this.outputs.management_urls) {
      const nodes = await ask<NodeDescription[]>(this.outputs, url, '/api/nodes');
      const running = nodes.filter((node) => node.running);
      if (nodes.length === this.brokers.length && running.length === nodes.length) continue;
      return `${url} sees ${running.map(({ name }) => name).join(', ')} of ${nodes.length} nodes`;
    }
    return undefined;
  }

  /** Whether every node sees all nodes run, and all members of the quorum queue are online. */
  public async isWhole(queue: string): Promise<boolean> {
    if (!(await this.allRun())) return false;
    // Disable statistics: they contain a second `online` list, which stays stale for up to minutes after a
    // leader was cut off.
    return (await this.queue(queue, '?disable_stats=true')).online.length === this.brokers.length;
  }

  /** Waits for `isWhole`. */
  public async whole(queue: string): Promise<void> {
    await eventually(`all nodes running, all members of ${queue} online`, 180, async () =>
      (await this.isWhole(queue)) ? true : undefined,
    );
  }

  /** The proxies that have the virtual IP on their interface right now. */
  public async holders(): Promise<string[]> {
    const [address = ''] = this.outputs.amqp_endpoint.split(':');
    const answers = await Promise.all(
      this.proxies.map(async (proxy) => {
        const listing = await run('docker', ['exec', proxy, 'cat', '/proc/net/fib_trie']);
        return listing.code === 0 && listing.stdout.includes(`${address}\n`) ? [proxy] : [];
      }),
    );
    return answers.flat();
  }

  /** Waits until exactly one proxy has the virtual IP, and returns it. */
  public async holder(): Promise<string> {
    return eventually('one holder of the floating address', 30, async () => {
      const [first, ...others] = await this.holders();
      return others.length === 0 ? first : undefined;
    });
  }
}
