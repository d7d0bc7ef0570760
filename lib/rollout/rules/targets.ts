import { isSidecar } from '../../core/model/hosts/sidecar';
import { IGroupControl, IServiceControl, RollOutError, RollOutIo, ServiceState } from './control';
import { mergeEqualErrors } from './equal-errors';

/** One run of the rules. */
export interface Run {
  readonly group: IGroupControl;
  readonly io: RollOutIo;
  /** Hosts that are not waited for: unreachable, or their services could not be created. @default none */
  readonly missingHosts?: readonly string[];
  /** Whether an alarm makes a host unhealthy. The remaining changes may be what ends it. @default false */
  readonly countsAlarms?: boolean;
  /** Whether a host is restarted even if an operator has taken it out of service. @default false */
  readonly restartsDrained?: boolean;
  /** @default a service that crashes after its change stays as it is */
  readonly rollBack?: IRollBack;
}

/** Returns a service to its previous state if it does not start after a change. */
export interface IRollBack {
  /** Call it before `target` is changed. */
  keep(target: Target): Promise<void>;
  /** Runs `start`, and rolls `target` back if that fails because it is down. */
  restart(target: Target, start: () => Promise<void>): Promise<void>;
  /** Rolls the unhealthy `target` back if it exits repeatedly. @param whyDown undefined while it runs */
  check(target: Target, whyDown: string | undefined): Promise<void>;
  /**
   * Gives up the way back for the services that have restarted so far. Call it before another host stops.
   * @param next the services of that host, which then get their previous files back too
   * @throws RollOutError if one of them is rolled back
   */
  commit(next: readonly Target[]): Promise<void>;
}

/** A service with the host that it runs on. */
export interface Target {
  readonly host: string;
  readonly service: IServiceControl;
  /** Name in messages: the host, plus the service if the host has several. */
  readonly label: string;
}

/** Lists all services of a group, by host in declared order. */
export function targetsOf(group: IGroupControl): readonly Target[] {
  return group.hosts.flatMap(({ name: host, services }) =>
    services.map((service) => ({
      host,
      service,
      label: services.length === 1 ? host : `${host}, ${service.name}`,
    })),
  );
}

/** Whether the group needs `target`. A sidecar, such as an exporter, never counts as its host. */
export function isServer({ service }: Target): boolean {
  return !isSidecar(service.name);
}

/** Names the hosts of `targets`, each once, in order. */
export function hostsOf(targets: readonly Target[]): readonly string[] {
  return [...new Set(targets.map(({ host }) => host))];
}

/**
 * Calls a target's service.
 * @throws RollOutError with the target's label before the reason
 */
export async function ask<T>(target: Target, call: (service: IServiceControl) => Promise<T>): Promise<T> {
  return runWithErrorLabel(target.label, () => call(target.service));
}

/**
 * Like `ask`, but returns undefined if the call fails and the service is down. A container that crashes at
 * each start may have been running when it was inspected.
 */
export async function askUnlessDown<T>(
  target: Target,
  call: (service: IServiceControl) => Promise<T>,
): Promise<T | undefined> {
  try {
    return await ask(target, call);
  } catch (error) {
    if (error instanceof RollOutError && (await target.service.whyDown()) !== undefined) return undefined;
    throw error;
  }
}

/**
 * Runs `call`.
 * @throws RollOutError with `label` before the reason
 */
export async function runWithErrorLabel<T>(label: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof RollOutError) throw new RollOutError(`${label}: ${error.message}`);
    throw error;
  }
}

/**
 * Runs `action` for all `items` at once. Waits for all to end, so that nothing continues after a failure.
 * @throws RollOutError with the messages of all that failed, and equal ones only once
 */
export async function inParallel<T, R>(
  items: readonly T[],
  action: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  const results = await Promise.allSettled(items.map(action));
  const reasons = results.flatMap((result): unknown[] =>
    result.status === 'rejected' ? [result.reason] : [],
  );
  const messages = reasons.map((reason) => {
    if (reason instanceof RollOutError) return reason.message;
    throw reason;
  });
  if (messages.length > 0) throw new RollOutError(mergeEqualErrors(messages).join('\n'));
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

/** Makes each service verify its certificates, even if another fails. */
export async function verify(targets: readonly Target[], what: 'files' | 'listeners'): Promise<void> {
  await inParallel(targets, (target) => ask(target, async (service) => service.verify?.(what)));
}

/** Says why a service has a new container. With a machine's settings, "replaced" would mean the machine. */
export function describeReplacement({ changesMachine }: ServiceState, reasons: readonly string[]): string {
  return `${changesMachine === true ? 'changed and restarted' : 'replaced'} (${reasons.join(', ')})`;
}
