import { changeHost, HostChange } from './change-host';
import { RollOutError } from './control';
import { TargetWithState, needsStop } from './missing-services';
import { nextHost } from './order';
import { awaitAndListProblems, awaitHealthy, notHealthyError } from './readiness';
import { RollBack } from './roll-back';
import { ServiceStates } from './service-states';
import { Run, Target, ask, hostsOf, isServer, verify } from './targets';

/** Changes the running hosts of a group, one after the other. */
export class RollOver {
  /** Why unhealthy services could not reload their files. The other hosts were changed all the same. */
  public readonly failures: string[] = [];
  private readonly run: Run;
  private readonly rollBack: RollBack;
  private readonly states = new ServiceStates<TargetWithState>();
  /** The services that record their new files as applied once they are healthy. */
  private readonly unconfirmed = new Set<TargetWithState>();
  /** Health checks ignore these hosts, which have not been seen healthy. */
  private readonly ignoredHosts: Set<string>;
  /** The services that could not be healthy when the run began, since those of their name had no majority. */
  private readonly withoutMajority: ReadonlySet<Target>;

  /**
   * @param all every service of the group
   * @param changing the services that run and differ
   * @param unhealthy the running services that are unhealthy themselves
   */
  public constructor(
    run: Run,
    private readonly all: readonly TargetWithState[],
    private readonly changing: readonly TargetWithState[],
    unhealthy: readonly Target[],
  ) {
    this.rollBack = new RollBack(run.io);
    this.run = { ...run, rollBack: this.rollBack };
    const servers = all.filter((target) => isServer(target) && unhealthy.includes(target));
    const hosts = hostsOf(changing);
    this.states.set(
      servers.filter(({ host }) => hosts.includes(host)),
      'broken',
    );
    this.ignoredHosts = new Set(hostsOf(servers));
    this.withoutMajority = findWithoutMajority(all, servers);
  }

  /**
   * Waits for the services that were just created, then changes all hosts. Services that were unhealthy
   * before may still be so afterwards.
   * @returns whether something was stopped
   * @throws RollOutError at the first host that rejects its change, must not stop, or does not recover in
   * time
   */
  public async roll(created: readonly TargetWithState[]): Promise<boolean> {
    await this.awaitCreated(created);
    const pendingHosts = new Set(hostsOf(this.changing));
    let hasStopped = false;
    const changeAll = async (): Promise<void> => {
      while (pendingHosts.size > 0 && !this.rollBack.hasRestored) {
        const host = await nextHost(this.run, this.all, [...pendingHosts], (each) => this.rateSeverity(each));
        pendingHosts.delete(host);
        hasStopped = (await this.changeAndAwait(host)) || hasStopped;
      }
      await this.rollBack.commit();
    };
    await this.rollBack.around(changeAll, (restored) => awaitHealthy(this.run, restored, true));
    return hasStopped;
  }

  /** @returns whether something was stopped */
  private async changeAndAwait(host: string): Promise<boolean> {
    let change: HostChange;
    try {
      change = await this.change(host);
      await this.awaitChange(host, change);
    } finally {
      await this.run.group.plannedStops?.end(host);
    }
    await this.awaitDeferred();
    return change.hasStopped;
  }

  /** Postpones the services that were down, unless a stop is known to follow. */
  private async awaitCreated(created: readonly TargetWithState[]): Promise<void> {
    const postponed = this.changing.some(needsStop)
      ? []
      : created.filter(({ state }) => state.presence === 'down');
    this.states.set(postponed, 'postponed');
    await this.awaitOrDefer(created.filter((target) => !postponed.includes(target)));
  }

  /** @throws RollOutError that also names the deferred services, which may be the cause */
  private async change(host: string): Promise<HostChange> {
    const own = this.changing.filter((target) => target.host === host);
    // A healthy service still waits for all services of the same name, since they are its replicas.
    const healthyNames = own.filter((target) => !this.isBroken(target)).map(({ service }) => service.name);
    const mustBeHealthy = (target: Target): boolean =>
      healthyNames.includes(target.service.name) || !(this.isBroken(target) || this.awaitsMajority(target));
    if (own.some(needsStop)) await this.awaitPostponed();
    try {
      return await changeHost(this.run, this.all, host, own, mustBeHealthy, () => this.awaitPostponed());
    } catch (error) {
      if (!(error instanceof RollOutError) || this.rollBack.hasRestored) throw error;
      const problems = await this.listProblemsOfDeferred();
      if (problems.length === 0) throw error;
      throw new RollOutError(`${notHealthyError(this.run, problems).message}\n${error.message}`);
    }
  }

  /**
   * Waits for the services of a changed host. Without a stop, postpones those that were broken, unless they
   * have been so since they got these very files, which may be the cause.
   */
  private async awaitChange(
    host: string,
    { services, installed, hasStopped, failures }: HostChange,
  ): Promise<void> {
    this.failures.push(...failures);
    const isPostponed = (target: TargetWithState): boolean =>
      this.states.get(target) === 'postponed' ||
      (this.isBroken(target) && target.state.isUnconfirmed !== true);
    const postponed = hasStopped ? [] : services.filter(isPostponed);
    this.states.set(this.listBroken(host), 'normal');
    this.states.set(postponed, 'postponed');
    for (const target of installed) this.unconfirmed.add(target);
    await this.confirm(postponed);
    await this.awaitOrDefer(services.filter((target) => !postponed.includes(target)));
  }

  private async awaitPostponed(): Promise<void> {
    if (!this.states.has('postponed')) return;
    await this.awaitOrDefer(this.states.take('postponed'));
    await this.awaitDeferred();
  }

  /** Does nothing while a service is broken. */
  private async awaitDeferred(): Promise<void> {
    if (!this.states.has('broken')) await this.awaitHealthy(this.states.take('deferred'));
  }

  /** Waits for `services`, but defers at once those that cannot have a majority yet. */
  private async awaitOrDefer(services: readonly TargetWithState[]): Promise<void> {
    const isMajorityPending = this.states.has('broken') || this.states.has('deferred');
    const deferred = services.filter((target) => isMajorityPending && this.withoutMajority.has(target));
    await this.awaitHealthy(services.filter((target) => !deferred.includes(target)));
    this.defer(deferred);
    if (!this.states.has('broken')) return;
    for (const { label } of deferred)
      this.run.io.print(
        `${label}: will be checked after the other unhealthy hosts, because no majority is healthy`,
      );
  }

  /**
   * Waits until `services` are healthy. After a timeout, defers them if others are still broken: they may
   * need those, and a broken service has nothing to lose by its change.
   * @throws RollOutError after any other timeout
   */
  private async awaitHealthy(services: readonly TargetWithState[]): Promise<void> {
    for (const host of hostsOf(services)) this.ignoredHosts.delete(host);
    const postponedHosts = hostsOf(this.states.list('postponed').filter(isServer));
    const without = new Set([...this.ignoredHosts, ...postponedHosts]);
    const problems = await awaitAndListProblems(this.run, services, [...without]);
    if (problems.length === 0) {
      await verify(services, 'listeners');
      await this.confirm(services);
    } else if (this.states.has('broken')) this.defer(services);
    else throw notHealthyError(this.run, [...(await this.listProblemsOfDeferred()), ...problems]);
  }

  private defer(services: readonly TargetWithState[]): void {
    this.states.set(services, 'deferred');
    for (const host of hostsOf(services)) this.ignoredHosts.add(host);
  }

  /** Has those of `services` that got new files record them as applied. */
  private async confirm(services: readonly TargetWithState[]): Promise<void> {
    for (const target of services)
      if (this.unconfirmed.delete(target)) await ask(target, (service) => service.markFilesApplied());
  }

  /** Asks once, without waiting. */
  private listProblemsOfDeferred(): Promise<readonly string[]> {
    const atOnce = { ...this.run, group: { ...this.run.group, readyTimeoutSeconds: 0 } };
    return awaitAndListProblems(atOnce, this.states.list('deferred'), [...this.ignoredHosts], true);
  }

  private isBroken(target: Target): boolean {
    return this.states.get(target) === 'broken';
  }

  private awaitsMajority(target: Target): boolean {
    return this.states.get(target) === 'deferred' && this.withoutMajority.has(target);
  }

  private listBroken(host: string): readonly TargetWithState[] {
    return this.states.list('broken').filter((target) => target.host === host);
  }

  /** Rates how broken a host is, for `nextHost`. */
  private rateSeverity(host: string): number {
    if (this.listBroken(host).length === 0) return 0;
    const servers = this.changing.filter((target) => target.host === host && isServer(target));
    return servers.every((target) => this.isBroken(target)) ? 2 : 1;
  }
}

/**
 * Finds the services that are not healthy, where at most half of the services of that name are.
 *
 * None of them could become healthy alone, so they are changed without waiting between them.
 */
function findWithoutMajority(
  all: readonly TargetWithState[],
  unhealthy: readonly Target[],
): ReadonlySet<Target> {
  const isHealthy = (target: TargetWithState): boolean =>
    target.state.presence === 'running' && !unhealthy.includes(target);
  return new Set(
    all.filter((target) => {
      const peers = all.filter(({ service }) => service.name === target.service.name);
      return !isHealthy(target) && 2 * peers.filter(isHealthy).length <= peers.length;
    }),
  );
}
