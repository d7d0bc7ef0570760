import { Change, changeHost } from './change-host';
import { RollOutError } from './control';
import { Found } from './making';
import { nextHost } from './order';
import { complaintsOf, notServing } from './readiness';
import { Run, Target, ask, hostsOf } from './targets';

/** A change whose host did not serve in time, with the host's complaints. */
interface LateChange extends Change {
  readonly complaints: readonly string[];
}

/** Changes the running hosts of a group, one after the other. */
export class RollOver {
  /** Hosts that are still to be changed. */
  private readonly open: Set<string>;
  /** Names of the services that did not serve when the run began. */
  private readonly broken: ReadonlySet<string>;
  /** Hosts that are not counted on: broken, or changed and not seen serving since. */
  private readonly troubled: Set<string>;
  /** Changes that are waited for again when no broken host is left to be changed. */
  private late: LateChange[] = [];

  /**
   * @param all every service of the group
   * @param rolled the services that run and differ
   * @param broken services that have trouble of their own
   */
  public constructor(
    private readonly run: Run,
    private readonly all: readonly Found[],
    private readonly rolled: readonly Found[],
    broken: readonly Target[],
  ) {
    this.open = new Set(hostsOf(rolled));
    this.broken = new Set(broken.map(({ label }) => label));
    this.troubled = new Set(hostsOf(broken));
  }

  /**
   * Waits for the services just `made`, then changes all hosts.
   * @returns whether something was stopped
   * @throws RollOutError at the first host that refuses its change, must not stop, or doesn't serve again in
   *   time
   */
  public async roll(made: readonly Found[]): Promise<boolean> {
    let stopped = false;
    await this.conclude({ services: made, noting: [], stopped: false });
    while (this.open.size > 0) {
      const host = await nextHost(this.run, this.all, [...this.open], (each) => this.troubleOf(each));
      const change = await this.change(host);
      this.open.delete(host);
      stopped ||= change.stopped;
      await this.conclude(change);
      if (!this.hasBroken()) await this.concludeLate();
    }
    return stopped;
  }

  /** @throws RollOutError that also names the late hosts, which may be the cause */
  private async change(host: string): Promise<Change> {
    const own = this.rolled.filter((found) => found.host === host);
    try {
      return await changeHost(this.run, this.all, host, own, (target) => !this.isBroken(target));
    } catch (error) {
      if (!(error instanceof RollOutError) || this.late.length === 0) throw error;
      throw new RollOutError(`${this.notServing([]).message}\n${error.message}`);
    }
  }

  /**
   * Waits until the changed services serve. A timeout is no failure while broken hosts await their change.
   * The services may need those hosts, e.g. for a majority, and broken hosts have nothing to lose.
   */
  private async conclude({ services, noting, stopped }: Change): Promise<void> {
    const hosts = hostsOf(services);
    for (const host of hosts) this.troubled.delete(host);
    const complaints = await complaintsOf(this.run, services, [...this.troubled]);
    if (complaints.length > 0) {
      if (!this.hasBroken()) throw this.notServing(complaints);
      this.late.push({ services, noting, stopped, complaints });
      for (const host of hosts) this.troubled.add(host);
      return;
    }
    for (const target of noting) await ask(target, (service) => service.settled());
  }

  private async concludeLate(): Promise<void> {
    const { late } = this;
    this.late = [];
    await this.conclude({
      services: late.flatMap(({ services }) => services),
      noting: late.flatMap(({ noting }) => noting),
      stopped: true,
    });
  }

  private notServing(complaints: readonly string[]): RollOutError {
    return notServing(this.run, [...this.late.flatMap((change) => change.complaints), ...complaints]);
  }

  /** Whether a host is broken and still to be changed. */
  private hasBroken(): boolean {
    return this.all.some((target) => this.isBroken(target));
  }

  /** Whether `target` did not serve when the run began, and its host is still to be changed. */
  private isBroken({ host, label }: Target): boolean {
    return this.open.has(host) && this.broken.has(label);
  }

  /** Rates a host's trouble for `nextHost`. */
  private troubleOf(host: string): number {
    const own = this.all.filter((target) => target.host === host);
    if (!own.some((target) => this.isBroken(target))) return 0;
    const changed = this.rolled.filter((target) => target.host === host);
    return changed.every((target) => this.isBroken(target)) ? 2 : 1;
  }
}
