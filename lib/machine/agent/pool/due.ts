/**
 * Notes on the computer that deploys that a step has work left. Without a provider, a plan sees no machine.
 * It sees these files.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { NOTES_FOLDER } from '../../../rollout/operator/turn';
import { PoolSettings } from './request';

/** Names the steps of the pool itself. Other steps have the name of their group, which has no dot. */
export const STEPS = { prepare: 'pool.prepare', update: 'pool.update' } as const;

/** Returns the path of a step's note, below the user's home. */
export function dueNote({ key }: PoolSettings, step: string): string {
  return `${NOTES_FOLDER}/due/${key}-${step}`;
}

/** Makes the next plan repeat `step`. Returns a function that takes this back. */
export function noteDue(pool: PoolSettings, step: string): () => void {
  const path = join(homedir(), dueNote(pool, step));
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
  } catch {
    // A user without a home must still be able to deploy.
    return () => undefined;
  }
  return () => {
    rmSync(path, { force: true });
  };
}

/** Runs `work`. The next plan repeats `step` unless `work` succeeds. */
export async function dueUntilDone(
  pool: PoolSettings,
  step: string,
  work: () => Promise<void>,
): Promise<void> {
  const done = noteDue(pool, step);
  await work();
  done();
}
