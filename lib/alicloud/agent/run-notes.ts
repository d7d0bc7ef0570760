import { existsSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '../../rollout/agent/engine';

/** Longest that a run of Terraform goes on after it has begun to destroy a group. */
const LONGEST_HOURS = 6;
const POLL_MILLISECONDS = 500;

/** Returns the path of a note between agents. A Terraform run starts all agents in the same folder. */
function noteOf(kind: string, group: string): string {
  return join(process.env['TF_DATA_DIR'] ?? '.terraform', `brokers-${kind}-${group}`);
}

/** Notes that all of `group` is destroyed in this run. */
export function noteDissolved(group: string): void {
  writeFileSync(noteOf('dissolved', group), '');
}

/** Removes the note of `noteDissolved`, since the group is being deployed. */
export function noteDeployed(group: string): void {
  rmSync(noteOf('dissolved', group), { force: true });
}

/** Whether all of `group` is destroyed in this run. */
export function isDissolved(group: string): boolean {
  const note = statSync(noteOf('dissolved', group), { throwIfNoEntry: false });
  return note !== undefined && Date.now() - note.mtimeMs < LONGEST_HOURS * 3_600_000;
}

/** Runs `work` under this folder's lock for `group`. Ignores the lock of a killed agent. */
export async function oneAtATime(group: string, work: () => Promise<void>): Promise<void> {
  const note = noteOf('release', group);
  while (!isTaken(note)) await pause(POLL_MILLISECONDS);
  try {
    await work();
  } finally {
    rmSync(note, { force: true });
  }
}

function isTaken(note: string): boolean {
  const own = `${note}-${process.pid}`;
  writeFileSync(own, String(process.pid));
  try {
    // A link creates the note with its whole text at once, so nobody reads half of it.
    linkSync(own, note);
    return true;
  } catch {
    if (existsSync(note) && !isAlive(Number(readFileSync(note, 'utf8')))) rmSync(note, { force: true });
    return false;
  } finally {
    rmSync(own, { force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
