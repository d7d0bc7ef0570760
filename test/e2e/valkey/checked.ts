import { eventually, must } from '../../../scripts/command';
import { CheckProps } from '../checker/check';
import { Site } from '../checker/clients';
import { Fault, Step } from '../checker/fault';
import { Target } from '../checker/host-faults';
import { pick } from '../checker/schedule';
import { ask, Confirmation, SENTINEL_CLIENTS, ValkeyClients } from './checked-clients';

const KEYS = 'orders';
const PORT = 6379;
/** Ends when the sentinel votes in an election, or after 12 s if it has missed that. */
const AWAIT_VOTE = `export REDISCLI_AUTH=$(</etc/brokers/secrets/inner-password)
  grep -qx message < <(timeout 12 valkey-cli -p 26379 --user inner subscribe +vote-for-leader 2>&1) || true`;

/** The publishers of this group connect to the HAProxy pair's virtual IP, and do not use the sentinels. */
export const PAIR_CLIENTS = 'pair clients';
/** Only one of them uses the sentinels, because its search for a primary takes CPU time from the others. */
export const PUBLISHERS = 4;

/** What `connect` prints, and the administrator's credentials. */
export interface ValkeyAccess {
  readonly primary_address: string;
  readonly sentinels: string;
  readonly primary_name: string;
  readonly app_name: string;
  readonly app_password: string;
  readonly administrator_name: string;
  readonly administrator_password: string;
}

/** Adapts a replication behind a HAProxy pair to the checker. */
export class CheckedValkey {
  /** The containers that hold the hosts' IP addresses. */
  public readonly hosts: readonly string[];
  private readonly sentinels: readonly string[];
  private readonly servers: readonly string[];

  /** @param name the name of the `ValkeyReplication` */
  public constructor(
    name: string,
    private readonly access: ValkeyAccess,
  ) {
    this.sentinels = access.sentinels.split(',');
    this.servers = this.sentinels.map((sentinel) => sentinel.replace(/\d+$/, String(PORT)));
    this.hosts = this.sentinels.map((_, index) => `${name}-${index + 1}`);
  }

  /**
   * Describes the clients of a check: publishers that use the HAProxy pair, and publishers that use the
   * sentinels. Nothing is read until the last fault is over, because an old primary also returns writes that
   * it is about to lose.
   */
  public workload(
    confirmation: Confirmation,
  ): Pick<CheckProps, 'programs' | 'clients' | 'publishers' | 'consumers' | 'whole' | 'quietSeconds'> {
    const { primary_address, primary_name, app_name: username, app_password: password } = this.access;
    const pair: Site = { endpoints: [primary_address], username, password };
    return {
      programs: ['Valkey 9.1'],
      clients: new ValkeyClients(primary_name, confirmation),
      publishers: [
        { group: PAIR_CLIENTS, count: PUBLISHERS - 1, routingKey: KEYS, site: pair },
        { group: SENTINEL_CLIENTS, count: 1, routingKey: KEYS, site: { ...pair, endpoints: this.sentinels } },
      ],
      consumers: [{ group: 'reader', site: pair, count: 1, queue: KEYS, start: 'after publishing' }],
      whole: () => this.primaryIndex().then(() => true),
      quietSeconds: 3,
    };
  }

  /** The host of the primary. */
  public readonly primary: Target = async () => this.hosts[await this.settledPrimary()] ?? '';

  /** The host of a replica. */
  public readonly replica: Target = async (draw) => {
    const primary = await this.settledPrimary();
    const others = this.hosts.filter((_, index) => index !== primary);
    return pick(others, draw);
  };

  /** Makes a step that ends as a failover begins, a moment before a replica is promoted. */
  public awaitFailover(): Step {
    return { command: ['docker', 'exec', `${this.hosts[0]}-sentinel`, 'bash', '-c', AWAIT_VOTE] };
  }

  /** Stops the server's process in `container`, and times that there. */
  public stallFor(container: string, seconds: number): Promise<string> {
    const script = `${signalServer('STOP')}; sleep ${seconds}; ${signalServer('CONT')}`;
    return must('docker', 'exec', container, 'sh', '-c', script);
  }

  public signalWatchdog(container: string, signal: string): Promise<string> {
    return must('docker', 'exec', container, 'sh', '-c', signalProcesses('valkey-watchdog', signal));
  }

  private settledPrimary(): Promise<number> {
    return eventually('a primary', 60, () => this.primaryIndex());
  }

  /**
   * @throws Error unless all other servers replicate from one primary, and each sentinel knows that primary
   * and sees all servers and sentinels
   */
  private async primaryIndex(): Promise<number> {
    const states = await Promise.all(this.servers.map((server) => this.ask(server, 'INFO', 'replication')));
    const index = states.findIndex((state) => state.match(/state=online/g)?.length === states.length - 1);
    const primary = this.servers[index];
    if (primary === undefined) throw new Error(`no server feeds all others: ${states.join()}`);
    if (states.join().includes('slave_priority:0')) throw new Error('a replica cannot be promoted yet');
    await Promise.all(this.sentinels.map((sentinel) => this.agrees(sentinel, primary)));
    return index;
  }

  private async agrees(sentinel: string, primary: string): Promise<void> {
    const { primary_name: name } = this.access;
    const state = await this.ask(sentinel, 'INFO', 'sentinel');
    if (!state.includes(`status=ok,address=${primary},`) || !state.includes('sentinel_tilt:0'))
      throw new Error(`${sentinel} is not ready to watch ${primary}: ${state}`);
    for (const others of ['REPLICAS', 'SENTINELS']) {
      const seen = await this.ask(sentinel, 'SENTINEL', others, name);
      if (/s_down|disconnected|"master-link-status":"err"/.test(seen))
        throw new Error(`${sentinel} misses one of ${seen}`);
    }
  }

  /** Sends a command as the administrator, and returns the reply as JSON. */
  private async ask(endpoint: string, ...command: string[]): Promise<string> {
    const { administrator_name: username, administrator_password: password } = this.access;
    return JSON.stringify(await ask({ endpoints: [endpoint], username, password }, ...command));
  }
}

/** The containers of a host's server and sentinel. */
export function servicesOf(host: string): readonly string[] {
  return [`${host}-server`, `${host}-sentinel`];
}

/** The server on the host that `target` chooses. */
export function serverOn(target: Target): Target {
  return async (draw) => `${await target(draw)}-server`;
}

/** Stops only the server's process in a container, as a slow command or disk does. */
export function stallProcess(
  name: string,
  target: Target,
  holdSeconds: Fault['holdSeconds'] = [0, 0],
): Fault {
  return {
    name,
    holdSeconds,
    aim: async (draw) => {
      const container = await target(draw);
      const step = (signal: string): Step => ({
        command: ['docker', 'exec', container, 'sh', '-c', signalServer(signal)],
      });
      // The watchdog may have killed the process, and its container with it.
      return { target: container, inject: [step('STOP')], heal: [{ ...step('CONT'), doneAlready: /^/ }] };
    },
  };
}

function signalServer(signal: string): string {
  return signalProcesses('valkey-server', signal);
}

/** Returns a script that signals the processes of a container that have this name. */
function signalProcesses(name: string, signal: string): string {
  return `kill -${signal} $(grep -lsx ${name} /proc/[0-9]*/comm | cut -d / -f 3)`;
}
