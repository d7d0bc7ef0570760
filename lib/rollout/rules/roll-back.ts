import { IPreviousState, RollOutError, RollOutIo } from './control';
import { disrupt } from './safe-point';
import { ask, IRollBack, Target } from './targets';

/** Some servers exit once on purpose during a start, e.g. after they have set damaged data aside. */
const MAX_EXITS = 3;
/** A server that has exited must then run for this long. It may pass a health check between two crashes. */
const STABLE_MILLISECONDS = 30_000;
const POLL_MILLISECONDS = 5000;

/** Ends the change of a host, because a service has been rolled back. */
class RolledBackError extends RollOutError {}

/** Keeps the previous state of each changed service for a while, and restores it after repeated crashes. */
export class RollBack implements IRollBack {
  /** The error of each service that was rolled back. */
  private readonly errors = new Map<Target, string>();
  private readonly kept = new Map<Target, IPreviousState>();
  /** The restarted services, with the last known reason of an exit. */
  private readonly restarted = new Map<Target, string>();

  public constructor(private readonly io: RollOutIo) {}

  public async keep(target: Target): Promise<void> {
    const previous = await ask(target, async (service) => service.keepPrevious?.());
    if (previous !== undefined) this.kept.set(target, previous);
  }

  public async restart(target: Target, start: () => Promise<void>): Promise<void> {
    if (!this.kept.has(target)) return start();
    this.restarted.set(target, `${target.label}: it exits repeatedly`);
    try {
      await start();
    } catch (error) {
      if (!(error instanceof RollOutError) || (await target.service.whyDown()) === undefined) throw error;
      await this.restore(target, error.message);
    }
  }

  public async check(target: Target, whyDown: string | undefined): Promise<void> {
    if (this.restarted.has(target)) await this.judge(target, whyDown, await this.countExits(target));
  }

  public async commit(next: readonly Target[] = []): Promise<void> {
    for (const target of this.restarted.keys()) await this.awaitStable(target);
    if (!this.hasRestored) return this.discard([...this.restarted.keys()]);
    for (const target of next) await ask(target, async () => this.kept.get(target)?.uninstall());
    throw new RolledBackError();
  }

  /**
   * Runs `work`, which changes hosts. Deletes all copies afterwards.
   * @param awaitHealthy throws a RollOutError unless its services become healthy
   * @throws RollOutError if a service was rolled back, with the error of that service
   */
  public async around(
    work: () => Promise<void>,
    awaitHealthy: (targets: readonly Target[]) => Promise<void>,
  ): Promise<void> {
    let outcome = 'It runs with its previous files and settings again. Correct the change, and deploy again.';
    try {
      await work().catch((error: unknown) => {
        if (error instanceof RolledBackError) return awaitHealthy([...this.errors.keys()]);
        throw error;
      });
    } catch (error) {
      if (!(error instanceof RollOutError) || this.errors.size === 0) throw error;
      outcome = `Its previous files and settings have not helped: ${error.message}`;
    } finally {
      await this.discard([...this.kept.keys()]);
    }
    if (this.errors.size > 0) throw new RollOutError([...this.errors.values(), outcome].join('\n'));
  }

  /** Whether a service has been rolled back, so that no further host may change. */
  public get hasRestored(): boolean {
    return this.errors.size > 0;
  }

  private async awaitStable(target: Target): Promise<void> {
    let [exits, since] = [await this.countExits(target), this.io.now()];
    while (exits > 0 && this.io.now() < since + STABLE_MILLISECONDS) {
      await this.judge(target, await ask(target, (service) => service.whyDown()), exits);
      if (!this.restarted.has(target)) return;
      await this.io.pause(POLL_MILLISECONDS);
      const counted = await this.countExits(target);
      if (counted > exits) [exits, since] = [counted, this.io.now()];
    }
  }

  private async judge(target: Target, whyDown: string | undefined, exits: number): Promise<void> {
    const reason = whyDown ?? this.restarted.get(target) ?? '';
    this.restarted.set(target, reason);
    if (exits >= MAX_EXITS) await this.restore(target, reason);
  }

  private async countExits(target: Target): Promise<number> {
    return (await this.kept.get(target)?.countExits()) ?? 0;
  }

  private async restore(target: Target, error: string): Promise<void> {
    const previous = this.kept.get(target);
    this.errors.set(target, error);
    this.restarted.delete(target);
    this.io.print(`${target.label}: keeps exiting, so it gets its previous files and settings back`);
    await disrupt(() => ask(target, async () => previous?.restore()));
  }

  private async discard(targets: readonly Target[]): Promise<void> {
    for (const target of targets) {
      await this.kept.get(target)?.discard();
      this.kept.delete(target);
      this.restarted.delete(target);
    }
  }
}
