import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** A state that is not whole for so long is written by nobody any more. */
const QUIET_MILLISECONDS = 5000;
const LOOK_MILLISECONDS = 100;

/**
 * Replaces each state that was cut off, because Terraform was killed or the disk was full.
 * Takes the copy that Terraform saved elsewhere, or the state from before the last run.
 * Terraform would take an empty state for a stack that was never deployed, and make everything again.
 * @param folder where the states are
 * @returns one sentence a state that was put back
 */
export function restoreCutOffStates(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => /^terraform\..+\.tfstate$/.test(name));
  return names.flatMap((name) => {
    const state = join(folder, name);
    if (isWholeSoon(state)) return [];
    const stack = name.split('.').slice(1, -1).join('.');
    // Terraform puts a state there that it cannot save.
    const saved = [join(folder, 'cdktf.out/stacks', stack, 'errored.tfstate'), `${state}.backup`];
    const [newest] = saved
      .filter((each) => serialOf(each) > 0)
      .sort((one, other) => serialOf(other) - serialOf(one));
    if (newest === undefined) return [];
    copyFileSync(newest, `${state}.restored`);
    renameSync(`${state}.restored`, state);
    if (newest === saved[0]) {
      rmSync(newest);
      return [
        `${name} was cut off, since it did not fit on the disk: what Terraform kept of it is in its place`,
      ];
    }
    return [
      `${name} was cut off when Terraform was killed: the state from before that run is back in its place`,
    ];
  });
}

/** Whether a state is whole, once nobody writes it. */
function isWholeSoon(state: string): boolean {
  while (serialOf(state) < 0) {
    if (Date.now() - statSync(state).mtimeMs > QUIET_MILLISECONDS) return false;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_MILLISECONDS);
  }
  return true;
}

/** Number that grows with each write of a state; -1 of one that is not there or not whole. */
function serialOf(state: string): number {
  if (!existsSync(state)) return -1;
  try {
    return (JSON.parse(readFileSync(state, 'utf8')) as { readonly serial: number }).serial;
  } catch (error) {
    if (error instanceof SyntaxError) return -1;
    throw error;
  }
}
