import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** If a state stays incomplete for this long, nothing is writing it any more. */
const QUIET_MILLISECONDS = 5000;
const POLL_MILLISECONDS = 100;

/**
 * Restores each state file that was truncated because Terraform was killed or the disk was full. Uses the
 * copy that Terraform saved elsewhere, or the state from before the last run. Terraform would treat an empty
 * state as a stack that was never deployed, and create everything again.
 * @param folder where the state files are
 * @returns one message for each state that was restored
 */
export function restoreCutOffStates(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => /^terraform\..+\.tfstate$/.test(name));
  return names.flatMap((name) => {
    const state = join(folder, name);
    if (isWholeSoon(state)) return [];
    const stack = name.split('.').slice(1, -1).join('.');
    // Terraform writes `errored.tfstate` when it cannot save the state.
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
        `${name} was truncated because the disk was full. It has been restored from Terraform's errored.tfstate.`,
      ];
    }
    return [
      `${name} was truncated when Terraform was killed. The state from before that run has been restored.`,
    ];
  });
}

/** Whether a state is complete, after waiting for any writer to finish. */
function isWholeSoon(state: string): boolean {
  while (serialOf(state) < 0) {
    if (Date.now() - statSync(state).mtimeMs > QUIET_MILLISECONDS) return false;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MILLISECONDS);
  }
  return true;
}

/** Returns the serial number of a state, or -1 if it is missing or incomplete. */
function serialOf(state: string): number {
  if (!existsSync(state)) return -1;
  try {
    return (JSON.parse(readFileSync(state, 'utf8')) as { readonly serial: number }).serial;
  } catch (error) {
    if (error instanceof SyntaxError) return -1;
    throw error;
  }
}
