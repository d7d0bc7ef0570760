/**
 * Models the state of one group's hosts, independent of any command: machines, disks and the software on
 * them.
 */
import { ClusterIdentity } from '../../../lib/rollout/rules/control';
import { FakeClock } from '../rules/fake-clock';

const BOOT_MILLISECONDS = 3000;
/** The time from the start of an empty server until it has replicated the data of a peer. */
const COPY_MILLISECONDS = 6000;

/** The differences between products that matter to the roll-out rules. */
export interface Shape {
  readonly hosts: readonly string[];
  /** The first one is the server. */
  readonly services: readonly string[];
  readonly hasData: boolean;
  /** Whether a server without a majority reports ready when the other hosts are ignored. */
  readonly servesAlone: boolean;
}

const THREE = ['a', 'b', 'c'];
const SIDECARS = ['node-exporter', 'backup'];

export const SHAPES = {
  zookeeper: { hosts: THREE, services: ['server', ...SIDECARS], hasData: true, servesAlone: false },
  rabbitmq: { hosts: THREE, services: ['server', ...SIDECARS], hasData: true, servesAlone: true },
  valkey: { hosts: THREE, services: ['server', 'sentinel', ...SIDECARS], hasData: true, servesAlone: true },
  pair: {
    hosts: ['a', 'b'],
    services: ['server', 'address-guard', 'node-exporter'],
    hasData: false,
    servesAlone: true,
  },
} satisfies Record<string, Shape>;

/** The data disk of a server. */
export interface Disk {
  isMounted: boolean;
  /** Undefined if the folder is missing. */
  folder?: {
    /** Identifies the set of messages, e.g. `original` or `restored`. */
    data?: string;
    stored?: ClusterIdentity;
    /** Prevents the software from starting during a restore. */
    hold?: boolean;
  };
}

/** A service whose supervisor restarts it whenever its machine and its disk allow. */
export class ModelService {
  /** False after a kill, until a command starts it. */
  public isWanted = false;
  public startedAt: number | undefined;
  public hangs = false;
  public isDrained = false;
  public isHeld = false;
  public isRestartDue = false;
  public image = 0;
  public files = 0;
  /** The host's record of the cluster id, and the reason that an empty server reports because of it. */
  public record: { readonly identity: ClusterIdentity; readonly reason: string } | undefined;
  /**
   * The folder of a service without messages, such as a sentinel. A restore puts such services on hold too.
   */
  private readonly otherFolder: Disk['folder'] = {};

  public constructor(
    public readonly host: string,
    public readonly name: string,
    public readonly disk: Disk | undefined,
  ) {}

  public get label(): string {
    return `${this.host}/${this.name}`;
  }

  public get folder(): Disk['folder'] {
    if (this.disk === undefined) return this.otherFolder;
    return this.disk.isMounted ? this.disk.folder : undefined;
  }

  /** Why the supervisor does not start it. */
  public get diskProblem(): string | undefined {
    if (this.disk === undefined || this.record === undefined) return undefined;
    if (!this.disk.isMounted) return 'its disk is not mounted: mount it, and run npx cdktf deploy';
    return this.folder === undefined ? 'its data folder is missing: run npx cdktf deploy' : undefined;
  }

  public end(): void {
    this.isWanted = false;
    this.startedAt = undefined;
  }
}

export class Model {
  public readonly clock = new FakeClock();
  public readonly services: readonly ModelService[];
  public readonly hostsDown = new Set<string>();
  /** Versions of what the code declares. */
  public readonly declared = { image: 0, files: new Map<string, number>() };
  /** How often the servers have bootstrapped an empty cluster. */
  public bootstraps = 0;

  public constructor(public readonly shape: Shape) {
    this.services = shape.hosts.flatMap((host) =>
      shape.services.map(
        (name) =>
          new ModelService(
            host,
            name,
            shape.hasData && name === 'server' ? { isMounted: true, folder: {} } : undefined,
          ),
      ),
    );
  }

  public get servers(): readonly ModelService[] {
    return this.named('server');
  }

  /**
   * Simulates what happens without a command: services start, servers replicate, and a cluster bootstraps.
   */
  public advance(): void {
    for (const service of this.services) {
      if (this.hostsDown.has(service.host)) service.startedAt = undefined;
      else if (service.isWanted && service.startedAt === undefined && service.diskProblem === undefined) {
        Object.assign(service, { startedAt: this.clock.now(), hangs: false, isDrained: false });
        service.isHeld = service.folder?.hold === true;
        if (service.disk !== undefined) service.disk.folder ??= {};
      }
    }
    const empty = this.servers.filter((each) => this.works(each, COPY_MILLISECONDS) && !this.isUp(each));
    const isNew = empty.length === this.servers.length && empty.every(({ record }) => record === undefined);
    if (isNew) this.bootstraps += 1;
    const data = isNew
      ? `cluster ${this.bootstraps}`
      : this.servers.find((each) => this.isUp(each))?.folder?.data;
    for (const { folder, record } of empty) {
      if (folder === undefined || data === undefined) continue;
      folder.data = data;
      // When the entry point allows its server to start, it copies the record into the data folder.
      if (record !== undefined) folder.stored ??= record.identity;
    }
  }

  /** Whether its software works, and has the data if it is a server. */
  public isUp(service: ModelService): boolean {
    return (
      this.works(service, BOOT_MILLISECONDS) &&
      (service.disk === undefined || service.folder?.data !== undefined)
    );
  }

  /** Lists the other services with the same name that are up. */
  public peersOf(service: ModelService): readonly ModelService[] {
    return this.named(service.name).filter((other) => other !== service && this.isUp(other));
  }

  /** Returns why `service` is unhealthy, ignoring the absence of the hosts in `without`. */
  public problemOf(service: ModelService, without: readonly string[]): string | undefined {
    if (service.startedAt === undefined) return service.diskProblem ?? 'has exited';
    if (service.folder?.hold === true) return 'a restore has not finished: repeat cdktf-brokers restore';
    if (!this.works(service, BOOT_MILLISECONDS)) return 'does not answer';
    if (!this.isUp(service)) {
      const areAllEmpty = this.servers.every(
        (each) => this.works(each, 0) && each.folder?.data === undefined,
      );
      return (areAllEmpty ? service.record?.reason : undefined) ?? 'waits for the data';
    }
    if (!this.shape.hasData || !['server', 'sentinel'].includes(service.name)) return undefined;
    if (!this.shape.servesAlone && this.peersOf(service).length === 0) return 'has no majority';
    const watched = [...this.servers, ...this.named(service.name)];
    const missing = watched.find(
      (other) => other.host !== service.host && !without.includes(other.host) && !this.isUp(other),
    );
    return missing && `does not see ${missing.label}`;
  }

  /** Names the cause that an unhealthy service reports while it runs. */
  public nameCause(service: ModelService): string {
    if (service.folder?.hold === true) return 'restore-unfinished';
    if (!this.works(service, BOOT_MILLISECONDS)) return 'unresponsive';
    return this.isUp(service) ? 'network' : 'waiting';
  }

  /** Lists all problems that keep the group from being healthy. */
  public get troubles(): readonly string[] {
    this.advance();
    const copies = new Set(this.servers.map(({ folder }) => folder?.data));
    return [
      ...this.services.flatMap((service) => {
        const problem = this.problemOf(service, []);
        return problem === undefined ? [] : `${service.label} ${problem}`;
      }),
      ...(copies.size > 1 ? [`the servers have different data: ${[...copies].join(', ')}`] : []),
    ];
  }

  private works({ startedAt, hangs, isDrained, isHeld }: ModelService, sinceMilliseconds: number): boolean {
    return (
      startedAt !== undefined &&
      this.clock.now() >= startedAt + sinceMilliseconds &&
      !hangs &&
      !isDrained &&
      !isHeld
    );
  }

  private named(name: string): readonly ModelService[] {
    return this.services.filter((service) => service.name === name);
  }
}
