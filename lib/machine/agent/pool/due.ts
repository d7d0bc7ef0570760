/**
 * Marker files on the deploying computer, which record that a step has work left. Without a provider, a plan
 * cannot see the machines, but it can see these files.
 */
import { addMarkerFile, removeMarkerFile } from '../../../rollout/agent/marker-files';
import { PoolSettings } from './request';

/** Names the steps of the pool itself. Other steps have the name of their group, which has no dot. */
export const STEPS = { prepare: 'pool.prepare', update: 'pool.update' } as const;

/** Returns the name of a step's marker file. */
export function dueMarker({ key }: PoolSettings, step: string): string {
  return `due/${key}-${step}`;
}

/** Makes the next plan repeat `step`. Returns a function that undoes this. */
export function markDue(pool: PoolSettings, step: string): () => void {
  addMarkerFile(dueMarker(pool, step));
  return () => {
    removeMarkerFile(dueMarker(pool, step));
  };
}

/** Runs `work`. The next plan repeats `step` unless `work` succeeds. */
export async function dueUntilDone(
  pool: PoolSettings,
  step: string,
  work: () => Promise<void>,
): Promise<void> {
  const done = markDue(pool, step);
  await work();
  done();
}
