import { dueNote } from '../agent/pool/due';
import { PoolSettings } from '../agent/pool/request';

/**
 * Returns a trigger that is unknown in the plan while one of `steps` is noted as due.
 * It always resolves to the same text, so the next plan is empty.
 */
export function triggerWhileDue(pool: PoolSettings, steps: readonly string[]): string {
  const noted = steps.map((step) => `try(fileexists(pathexpand("~/${dueNote(pool, step)}")), false)`);
  return `\${${noted.join(' || ')} ? (timestamp() == "" ? "" : "done") : "done"}`;
}
