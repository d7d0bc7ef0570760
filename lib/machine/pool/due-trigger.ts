import { triggerWhileMarked } from '../../rollout/delivery/marker-trigger';
import { dueMarker } from '../agent/pool/due';
import { PoolSettings } from '../agent/pool/request';

/** Returns a trigger that is unknown in the plan while one of `steps` is marked as due. */
export function triggerWhileDue(pool: PoolSettings, steps: readonly string[]): string {
  return triggerWhileMarked(steps.map((step) => dueMarker(pool, step)));
}
