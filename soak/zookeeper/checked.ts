import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { eventually } from '../../scripts/command';
import { CheckProps } from '../../test/e2e/checker/check';
import { Site } from '../../test/e2e/checker/clients';
import { Target } from '../../test/e2e/checker/host-faults';
import { pick } from '../../test/e2e/checker/schedule';
import { PROBES, ZooKeeperClients } from './checked-clients';

const ANSWER_MILLISECONDS = 2000;

/** Outputs of the stack `zookeeper` that an application needs. */
export interface ZooKeeperAccess {
  readonly connect_string: string;
  readonly app_name: string;
  readonly app_password: string;
}

/** Adapts the stack `zookeeper` to the checker. */
export class CheckedZooKeeper {
  /** Containers of the servers. */
  public readonly hosts: readonly string[];
  private readonly servers: readonly { readonly host: string; readonly endpoint: string }[];

  /** @param name the name of the ensemble */
  public constructor(
    name: string,
    private readonly access: ZooKeeperAccess,
  ) {
    this.servers = access.connect_string
      .split(',')
      .map((endpoint, index) => ({ host: `${name}-${index + 1}`, endpoint }));
    this.hosts = this.servers.map(({ host }) => host);
  }

  /**
   * Describes the clients of a check: writers that keep their sessions, a probe, and for each server a writer
   * that uses only that server. After the last fault each server is read separately, so each must have every
   * acknowledged write.
   */
  public workload(): Pick<CheckProps, 'programs' | 'clients' | 'publishers' | 'consumers' | 'whole'> {
    const { connect_string: servers, app_name: username, app_password: password } = this.access;
    const siteOf = (...endpoints: string[]): Site => ({ endpoints, username, password });
    const site = siteOf(...servers.split(','));
    return {
      programs: ['ZooKeeper 3.10.0'],
      clients: new ZooKeeperClients({ servers, user: username, password }),
      publishers: [
        { group: 'sessions', site, count: 3, routingKey: '' },
        { group: PROBES, site, count: 1, routingKey: '' },
        ...this.servers.map(({ host, endpoint }) => ({
          group: 'pinned',
          site: siteOf(endpoint),
          count: 1,
          routingKey: '',
          messagesPerSecond: 5,
          pinnedTo: host,
        })),
      ],
      consumers: this.servers.map(({ host, endpoint }) => ({
        group: 'readers',
        site: siteOf(endpoint),
        count: 1,
        queue: '',
        audience: host,
        start: 'after publishing',
      })),
      whole: () => this.whole(),
    };
  }

  public readonly leader: Target = (draw) => this.oneIn('leader', draw);

  public readonly follower: Target = (draw) => this.oneIn('follower', draw);

  private oneIn(mode: string, draw: number): Promise<string> {
    return eventually(`a ${mode}`, 60, async () => {
      const modes = await this.modes();
      const hosts = this.hosts.filter((_, index) => modes[index] === mode);
      return pick(hosts, draw);
    });
  }

  private async whole(): Promise<true> {
    const modes = await this.modes();
    const others = modes.filter((mode) => mode !== 'follower');
    if (others.join() !== 'leader') throw new Error(`the servers are ${modes.join(', ')}`);
    return true;
  }

  /** A server reports its mode only while it is in a quorum. */
  private modes(): Promise<string[]> {
    return Promise.all(
      this.servers.map(async ({ endpoint }) => {
        const [host = '', port] = endpoint.split(':');
        const socket = connect({
          host,
          port: Number(port),
          signal: AbortSignal.timeout(ANSWER_MILLISECONDS),
        });
        socket.write('srvr');
        const answer = await text(socket).catch(() => '');
        return /^Mode: (\w+)/m.exec(answer)?.[1] ?? 'not serving';
      }),
    );
  }
}
