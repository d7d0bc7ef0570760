import { IGroupControl, RollOutIo } from './control';
import { withProgress } from './progress';
import { CANCELLATION_SIGNAL, disrupt } from './safe-point';
import { awaitSafetyChecks, handOver, warnOfUnavailable } from './safety-checks';
import { findUnhealthyTargets } from './order';
import { awaitHealthy } from './readiness';
import { rebalance } from './roll-out';
import { ask, inParallel, Target, targetsOf } from './targets';

/** A host on a machine that several groups share. */
export interface SharedMachineHost {
  readonly group: IGroupControl;
  readonly host: string;
}

/**
 * Runs `outage`, which stops and starts a machine, once each of its groups passes the safety checks.
 * No host hands over its work before all groups pass. Resolves when all are healthy again.
 * @param awaitBoot waits for a machine that comes back by itself, so a cancel need not wait
 * @throws RollOutError when a host must not stop, or does not come back
 */
export async function withoutMachine(
  residents: readonly SharedMachineHost[],
  io: RollOutIo,
  outage: () => Promise<void>,
  awaitBoot?: () => Promise<void>,
): Promise<void> {
  try {
    await drainMachine(residents, io, outage);
    await withProgress(io, `${nameHosts(residents)}: still booting`, async () => awaitBoot?.());
    await inParallel(residents, async ({ group }) => {
      await awaitHealthy({ group, io }, targetsOf(group), true);
      await rebalance({ group, io });
    });
  } finally {
    await inParallel(residents, async ({ group, host }) => group.plannedStops?.end(host));
  }
}

/**
 * Waits until all groups of a machine pass the safety checks, drains its hosts, and calls `stop`.
 * @throws RollOutError when a host must not stop
 */
export async function drainMachine(
  residents: readonly SharedMachineHost[],
  io: RollOutIo,
  stop: (drained: readonly Target[]) => Promise<void>,
): Promise<void> {
  const parts = await inParallel(residents, async ({ group, host }) => {
    const [run, all] = [{ group, io }, targetsOf(group)];
    const own = all.filter((target) => target.host === host);
    const broken = await findUnhealthyTargets(run, own);
    const isHealthy = (target: Target): boolean => !broken.includes(target);
    const others = all.filter((target) => target.host !== host);
    await warnOfUnavailable(run, host, own.filter(isHealthy));
    return { run, own, isHealthy, check: () => awaitSafetyChecks(run, others, host, own, isHealthy) };
  });
  await inParallel(parts, ({ check }) => check());
  // One group may have waited long, and the answers of the others may be stale.
  if (parts.length > 1) await inParallel(parts, ({ check }) => check());
  await disrupt(async () => {
    await inParallel(residents, async ({ group, host }) => group.plannedStops?.begin(host));
    const drained: Target[] = [];
    try {
      await inParallel(parts, async ({ run, own, isHealthy }) => {
        for (const target of own) {
          await handOver(run, target, isHealthy(target));
          drained.push(target);
        }
      });
    } catch (error) {
      // Only a restart undoes a hand-over.
      await Promise.allSettled(drained.map((target) => ask(target, (service) => service.restart())));
      throw error;
    }
    await withProgress(io, `${nameHosts(residents)}: still waiting for the machine`, () => stop(drained));
  });
}

function nameHosts(residents: readonly SharedMachineHost[]): string {
  return residents.map(({ host }) => host).join(', ') || 'a machine without hosts';
}

/** Restarts the services that were stopped for Terraform to replace their machine, if Terraform has ended. */
export async function restartIfCancelled(stopped: readonly Target[]): Promise<void> {
  if (CANCELLATION_SIGNAL.aborted)
    await inParallel(stopped, (target) => ask(target, (service) => service.restart()));
}
