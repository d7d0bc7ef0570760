import { IServiceControl, RollOutError } from './control';
import { assertNoValueIsLost } from './kept-values';
import { TargetWithState } from './missing-services';
import { findUnhealthyTargets } from './order';
import { lines } from './readiness';
import { rebalance } from './roll-out';
import { RollOver } from './roll-over';
import { adviceOf, areAllUnknown, assertHealthy, startStopped } from './stopped';
import { Run, Target, hostsOf, isServer, targetsOf } from './targets';

const UNCHANGED_STATE = { presence: 'running', settings: [], current: true, fullStop: [] } as const;

/** Says what to restart. */
export interface RestartRequest {
  readonly shouldRestart: (target: Target) => boolean;
  /** Is printed with each restart. */
  readonly reason: string;
  /** Names the stack in the advice. */
  readonly stack: string;
}

/**
 * Restarts one host, or all of them, rebalances the group, and waits until it is healthy.
 * @throws RollOutError as `restart` does, and when any service of the group is unhealthy in the end
 */
export async function restartHosts(run: Run, stack: string, only?: string): Promise<void> {
  await restart(run, { shouldRestart: ({ host }) => host === (only ?? host), reason: 'by command', stack });
  await rebalance(run);
  await assertHealthy(run, stack);
}

/**
 * Restarts the chosen services, and delivers no files. First starts the stopped ones, without a safety check.
 * Then restarts the unhealthy ones, and finally the healthy ones, host by host.
 * @throws RollOutError at the first host that must not stop, or is not healthy again in time
 */
export async function restart(given: Run, { shouldRestart, reason, stack }: RestartRequest): Promise<void> {
  const targets = targetsOf(given.group);
  const { started, run, down } = await startStopped(
    { ...given, restartsDrained: true },
    targets,
    shouldRestart,
  );
  const running = labelsOf(targets.filter((target) => shouldRestart(target) && !started.includes(target)));
  const all = targets.map((target): TargetWithState => ({
    ...target,
    service: markDueForRestart(target.service, reason),
    state: UNCHANGED_STATE,
  }));
  const chosen = all.filter(({ label }) => running.has(label));
  await assertNoValueIsLost(run, chosen);
  const unhealthy = await findUnhealthyTargets(run, all);
  const failing = chosen.filter((found) => unhealthy.includes(found));
  const healthy = chosen.filter((found) => !unhealthy.includes(found));
  await new RollOver(run, all, failing, unhealthy).roll([]);
  if (down.length > 0) {
    const kept = hostsOf(healthy.filter(isServer)).join(', ');
    const isUnknown = areAllUnknown(run, down);
    const heading =
      started.length + failing.length > 0 || kept === ''
        ? `${run.group.name} ${isUnknown ? 'cannot be checked' : 'is not healthy'}:`
        : `${kept}: not stopped, because other hosts ${isUnknown ? 'cannot be checked' : 'are not healthy'}:`;
    throw new RollOutError(`${lines(heading, down)}\n${adviceOf(run, stack, down)}`);
  }
  await new RollOver(run, all, healthy, []).roll([]);
}

function labelsOf(targets: readonly Target[]): ReadonlySet<string> {
  return new Set(targets.map(({ label }) => label));
}

/** Presents `service` as one whose only change is a restart. */
function markDueForRestart(service: IServiceControl, reason: string): IServiceControl {
  const put: IServiceControl['put'] = () =>
    Promise.resolve([{ effect: 'restart', path: reason, isRequested: true }]);
  return new Proxy(service, {
    get: (own, name) => {
      const member: unknown = name === 'put' ? put : Reflect.get(own, name);
      return typeof member === 'function' ? (member.bind(own) as unknown) : member;
    },
  });
}
