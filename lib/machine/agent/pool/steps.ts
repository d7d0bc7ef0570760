/** Records that a step of a pool has work left. Terraform may store a resource before its step ends. */
import { nameStepMarker, runWithMarkerFiles } from '../../../compatibility/marker-files';
import { inParallel } from '../../../rollout/rules/targets';
import { Pool } from './pool';

/** Names the steps of the pool itself. Other steps have the name of their group, which has no dot. */
export const STEPS = { prepare: 'pool.prepare', update: 'pool.update' } as const;
/** The mark on each machine that all steps of the pool itself share. */
export const POOL_MARK = 'pool.steps';
/** The value of a mark while its step runs. */
export const UNFINISHED = 'unfinished';

/**
 * Runs `work`. The next plan repeats `step` unless `work` succeeds.
 * @param state id of the state, for a step that has yet to check who owns the machines
 */
export async function runStep(
  pool: Pool,
  step: string,
  work: () => Promise<void>,
  state?: string,
): Promise<void> {
  if (pool.settings.planChecksHosts !== true)
    return runWithMarkerFiles([nameStepMarker(pool.settings, step)], work);
  const machines = (await pool.survey()).reached.filter(
    ({ own }) => own && own.owner === (state ?? own.owner),
  );
  await inParallel(machines, (each) => pool.mark(each, POOL_MARK, UNFINISHED));
  await work();
  await inParallel(machines, (each) => pool.mark(each, POOL_MARK, 'finished'));
}
