/** Decides from the faults of unhealthy services whether a longer wait can help. */
import { Fault } from './control';

/** Causes that a host has while it is only slow. */
const SLOW: readonly string[] = ['starting', 'waiting', 'unresponsive'];
/** The cause of a host that misses another host, whether that is slow or broken. */
const NETWORK = 'network';

/** Whether a service may have `fault` only because it, or another host, is still starting. */
export function isPartOfStart(fault: Fault | undefined): boolean {
  if (fault === undefined) return true;
  return !fault.isOutOfService && fault.causes.every(({ name }) => name === NETWORK || SLOW.includes(name));
}

export function canWaitingHelp(faults: readonly Fault[]): boolean {
  if (faults.some(({ isOutOfService }) => isOutOfService)) return false;
  const own = faults.filter(
    ({ causes }) => causes.length === 0 || causes.some(({ name }) => name !== NETWORK),
  );
  if (own.length === 0) return faults.length === 0;
  return own.every(({ causes }) => causes.every(({ name }) => name === NETWORK || SLOW.includes(name)));
}
