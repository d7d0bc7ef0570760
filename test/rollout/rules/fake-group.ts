import { isDeepStrictEqual } from 'node:util';
import { IGroupControl, IHostControl, RollOutError } from '../../../lib/rollout/rules/control';
import { restartHosts } from '../../../lib/rollout/rules/restart';
import { rollOut } from '../../../lib/rollout/rules/roll-out';
import { FakeClock } from './fake-clock';
import { BOOT_MILLISECONDS, Declared, FakeService } from './fake-service';

/** Thrown to simulate that a run is killed. */
export class Killed extends Error {}

/** Matches the read-only calls. */
const QUESTIONS = /^\S+ (inspect|check.*|ready.*|whyDown|mayStop|leads)$/;

/** Options of a `FakeGroup`. */
export interface FakeOptions {
  readonly sharesDeclarations?: boolean;
  readonly waves?: readonly (readonly string[])[];
  /** Whether each host has an independent exporter in addition to its member of the group. */
  readonly exporters?: boolean;
  /** Whether each host also has a `node-exporter`, which the rules treat as a sidecar. */
  readonly sidecars?: boolean;
  /** Whether the group can apply declarations while hosts are unhealthy. */
  readonly declaresDegraded?: boolean;
}

/** An in-memory group of hosts that needs a majority to be healthy, with a simulated clock. */
export class FakeGroup {
  public readonly clock = new FakeClock();
  public readonly calls: string[] = [];
  public readonly printed: string[] = [];
  /** Stops that would have caused an outage or a loss. */
  public readonly violations: string[] = [];
  /** Unreachable hosts. */
  public unreachable: readonly string[] = [];
  /** What only one host has, by host. */
  public readonly unreplicated: Record<string, readonly string[]> = {};
  public leader: string | undefined;
  /** Whether the last run ended early. */
  private unfinished = false;
  /** Whether a member was stopped since the group was balanced. */
  private uneven = false;
  /** The output of the first call of `joined`. */
  public news = '';
  /** Replacement implementations for the group's calls, by call name. */
  public readonly instead: Record<string, (() => string) | undefined> = {};
  /** What the removal of a host, which a killed deploy has begun, does before it ends. */
  public runningLeave: (() => Promise<void>) | undefined;
  private readonly readyTimeoutSeconds = 60;
  private services: FakeService[] = [];
  private declared: Declared = { settings: {}, files: {}, cookie: '' };
  private points = 0;
  private killAt = Infinity;

  public constructor(
    hosts: readonly string[],
    private readonly options: FakeOptions = {},
  ) {
    this.grow(hosts);
  }

  /** Adds hosts, which have no containers yet. */
  public grow(hosts: readonly string[]): this {
    for (const host of hosts) {
      this.services.push(new FakeService(this, host, 'member', true));
      if (this.options.exporters === true) this.services.push(new FakeService(this, host, 'exporter', false));
      if (this.options.sidecars === true)
        this.services.push(new FakeService(this, host, 'node-exporter', false));
    }
    return this;
  }

  public declare(change: Partial<Declared>): this {
    this.declared = {
      ...this.declared,
      ...change,
      settings: { ...this.declared.settings, ...change.settings },
      files: { ...this.declared.files, ...change.files },
    };
    return this;
  }

  /** Deploys what is declared now, healthy or not, and clears the recorded calls. */
  public async deployed(): Promise<this> {
    for (const service of this.services) await service.replace();
    await this.clock.pause(BOOT_MILLISECONDS);
    return this.forget();
  }

  /** Clears the recorded calls, output and violations. */
  public forget(): this {
    for (const list of [this.calls, this.printed, this.violations]) list.length = 0;
    return this;
  }

  /**
   * Runs the roll-out rules, optionally killing the run at one point.
   * @param killAt the number of the point, counted from 1
   * @returns false when the run was killed
   */
  public async run(killAt = Infinity): Promise<boolean> {
    this.points = 0;
    this.killAt = killAt;
    const resumed = this.unfinished;
    this.unfinished = true;
    try {
      await rollOut(
        { ...this.control(), resumed, sharesDeclarations: this.options.sharesDeclarations === true },
        {
          print: (line) => this.printed.push(line),
          now: () => this.clock.now(),
          pause: (milliseconds) => this.clock.pause(milliseconds),
        },
      );
      this.unfinished = false;
      return true;
    } catch (error) {
      if (error instanceof Killed) return false;
      throw error;
    } finally {
      this.killAt = Infinity;
      this.points = 0;
    }
  }

  /** Restarts one host, or all, as the command does. */
  public restart(only?: string): Promise<void> {
    const io = {
      print: () => undefined,
      now: () => this.clock.now(),
      pause: (time: number) => this.clock.pause(time),
    };
    return restartHosts({ group: this.control(), io }, 'prod', only);
  }

  /** Returns the error message of a run that fails. */
  public async failure(): Promise<string> {
    try {
      await this.run();
    } catch (error) {
      if (error instanceof RollOutError) return error.message;
      throw error;
    }
    return 'nothing failed';
  }

  /** Marks a point at which the run can be killed. */
  public point(): Promise<void> {
    this.points += 1;
    if (this.points >= this.killAt) return Promise.reject(new Killed());
    return Promise.resolve();
  }

  /** The calls that changed something, in order. */
  public get actions(): readonly string[] {
    return this.calls.filter((call) => !QUESTIONS.test(call));
  }

  /** Hosts whose member was stopped by a restart or replaced, in their order. */
  public get stopped(): readonly string[] {
    return this.calls.flatMap((call) => /^(\w+) (?:restart|replace)$/.exec(call)?.[1] ?? []);
  }

  public service(host: string, name = 'member'): FakeService {
    const found = this.services.find((service) => service.host === host && service.name === name);
    if (found === undefined) throw new Error(`no ${name} on ${host}`);
    return found;
  }

  /** Everything that differs from the declarations, is unhealthy, or is not balanced. */
  public get remains(): readonly string[] {
    const uneven = this.uneven ? ['the group is not balanced'] : [];
    return [...uneven, ...this.services.flatMap((service) => this.remainsOf(service))];
  }

  private remainsOf(service: FakeService): readonly string[] {
    const { host, name, container, declared } = service;
    const problem = this.problemOf(service, []);
    if (container === undefined || problem !== undefined) return [`${host} ${name}: ${problem ?? 'absent'}`];
    const { settings, files, read, cookie, due } = container;
    const is = { settings, files, read, cookie, due: [...due] };
    const shall = { ...declared, read: declared.files, due: [] };
    return Object.entries(shall)
      .filter(([key, value]) => !isDeepStrictEqual(is[key as keyof typeof is], value))
      .map(([key]) => `${host} ${name}: ${key}`);
  }

  /**
   * Returns the declarations for `service`. Files under `/HOST/` or `/SERVICE/` apply only to that host or
   * service.
   */
  public declaredOf({ host, name }: FakeService): Declared {
    const own = Object.entries(this.declared.files).filter(([path]) => {
      const [, first = '', rest] = path.split('/');
      return rest === undefined || first === host || first === name;
    });
    const cookie = name === 'member' ? this.declared.cookie : '';
    return { ...this.declared, cookie, files: Object.fromEntries(own) };
  }

  /** Why `service` is unhealthy, ignoring errors of the hosts in `without`. */
  public problemOf(service: FakeService, without: readonly string[]): string | undefined {
    if (service.container?.running !== true) return 'its container is down';
    if (!service.isUp()) return 'it is not up';
    if (!service.member) return undefined;
    if (service.container.drained) return 'it is drained';
    const members = this.members;
    if (2 * this.together(service).length <= members.length) return 'it has no majority';
    const counted = members.filter(({ host }) => !without.includes(host));
    const missing = counted.find((member) => !this.together(service).includes(member));
    if (missing !== undefined) return `it does not see ${missing.host}`;
    const alarmed = counted.find((member) => member.has('alarm'));
    return alarmed === undefined ? undefined : `${alarmed.host} has an alarm`;
  }

  /** Names a member whose full disk stops the writes of all. */
  public findFullDisk(): string | undefined {
    const full = this.members.find((member) => member.has('full'));
    return full && `the disk of ${full.host} is full`;
  }

  /** Whether the majority is lost when `service` stops. */
  public needs(service: FakeService): boolean {
    if (!service.member || !service.isUp() || this.members.length === 1) return false;
    const together = this.together(service).length;
    return 2 * together > this.members.length && 2 * (together - 1) <= this.members.length;
  }

  /** Records that `service` stops, and whether it was needed. */
  public stops(service: FakeService): void {
    if (service.member) this.uneven = true;
    if (this.needs(service)) this.violations.push(`${service.host} stops, and the majority is lost`);
    const others = this.members.filter(({ host }) => host !== service.host);
    const served =
      this.problemOf(
        service,
        this.hosts.filter((host) => host !== service.host),
      ) === undefined;
    const down = others.find((other) => this.problemOf(other, [service.host]) !== undefined);
    if (service.member && served && down !== undefined)
      this.violations.push(`${service.host} stops while ${down.host} is unhealthy`);
    if (this.leader === service.host) this.leader = others.find((other) => other.isUp())?.host;
  }

  private get members(): readonly FakeService[] {
    return this.services.filter(({ member }) => member);
  }

  private get hosts(): readonly string[] {
    return this.members.map(({ host }) => host);
  }

  /** Members that are up and have the cookie of `service`. */
  private together({ container }: FakeService): readonly FakeService[] {
    return this.members.filter((other) => other.isUp() && other.container?.cookie === container?.cookie);
  }

  private control(): IGroupControl {
    const { waves } = this.options;
    return {
      name: 'group',
      hosts: this.hosts.map((name): IHostControl => ({
        name,
        services: this.services.filter(({ host }) => host === name),
        ...(this.unreachable.includes(name) ? { unreachable: `${name} does not boot` } : {}),
      })),
      readyTimeoutSeconds: this.readyTimeoutSeconds,
      ...(waves === undefined ? {} : { waves }),
      commandService: 'member',
      check: (host) => {
        this.calls.push(`group check ${host}`);
        return Promise.resolve().then(() => this.instead['check']?.() ?? '');
      },
      awaitLeave: async () => {
        await this.runningLeave?.();
        return this.runningLeave !== undefined;
      },
      unavailableWithout: (host, services) =>
        Promise.resolve(services.includes('member') ? (this.unreplicated[host] ?? []) : []),
      advise: (causes) => causes.map(({ name, host }) => `end the ${name} of ${host}`),
      listLostByRestart: (host, name) => {
        const { keptValues } = this.service(host, name);
        return keptValues instanceof Error ? Promise.reject(keptValues) : Promise.resolve(keptValues);
      },
      ...(this.options.declaresDegraded === true && {
        declareWithout: (host, unhealthy) =>
          Promise.resolve(`${host} declares without ${unhealthy.join(' ')}`),
      }),
      joined: async () => {
        await this.point();
        this.calls.push('group joined');
        if (this.instead['joined']) return this.instead['joined']();
        const { news } = this;
        this.news = '';
        return news;
      },
      settle: async () => {
        await this.point();
        this.calls.push('group settle');
        this.uneven = false;
        return this.instead['settle']?.() ?? 'leaders moved';
      },
    };
  }
}
