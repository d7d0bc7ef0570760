import { IPreviousState, RollOutError, RollOutIo } from './control';
import { disrupt } from './safe-point';
import { ask, IRollBack, Target } from './targets';

/** Some servers exit once on purpose during a start, e.g. after they have set damaged data aside. */
const MAX_EXITS = 3;

/** Keeps the previous state of each changed service until it is healthy, and restores it after a crash. */
export class RollBack implements IRollBack {
  /** The error of each service that was rolled back. */
  private readonly errors: string[] = [];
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
    const [previous, known] = [this.kept.get(target), this.restarted.get(target)];
    if (previous === undefined || known === undefined) return;
    this.restarted.set(target, whyDown ?? known);
    if ((await previous.countExits()) >= MAX_EXITS) await this.restore(target, whyDown ?? known);
  }

  /** Gives up the way back for `targets`, by default for all. */
  public async discard(targets: readonly Target[] = [...this.kept.keys()]): Promise<void> {
    for (const target of targets) {
      await this.kept.get(target)?.discard();
      this.kept.delete(target);
    }
  }

  /**
   * Runs `work`, which changes a host and waits until it is healthy.
   * @throws RollOutError if it has rolled a service back, with the error of that service
   */
  public async failAfter(work: () => Promise<void>): Promise<void> {
    let outcome = 'It runs with its previous files and settings again. Correct the change, and deploy again.';
    try {
      await work();
    } catch (error) {
      if (!(error instanceof RollOutError) || this.errors.length === 0) throw error;
      outcome = `Its previous files and settings have not helped: ${error.message}`;
    }
    if (this.errors.length > 0) throw new RollOutError([...this.errors, outcome].join('\n'));
  }

  private async restore(target: Target, error: string): Promise<void> {
    const previous = this.kept.get(target);
    this.errors.push(error);
    this.restarted.delete(target);
    this.io.print(`${target.label}: does not start, so it gets its previous files and settings back`);
    await disrupt(() => ask(target, async () => previous?.restore()));
  }
}
