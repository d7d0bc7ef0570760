import { appendFileSync, existsSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pause } from '../../rollout/agent/engine';
import { isAlive } from '../../rollout/operator/turn';

/** Longest that a run of Terraform goes on after it has written a note. */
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

/** Notes that the host on `instance` has left `group`, and is stopped. */
export function noteLeft(group: string, instance: string): void {
  appendFileSync(noteOf('left', group), `${instance}\n`);
}

/** Removes the notes of `noteDissolved` and `noteLeft`, since the group is being deployed. */
export function noteDeployed(group: string): void {
  for (const kind of ['dissolved', 'left']) rmSync(noteOf(kind, group), { force: true });
}

/** Whether all of `group` is destroyed in this run. */
export function isDissolved(group: string): boolean {
  return isRecent(noteOf('dissolved', group));
}

/** Whether the host on `instance` has left `group` in this run. */
export function hasLeft(group: string, instance: string): boolean {
  const note = noteOf('left', group);
  return isRecent(note) && readFileSync(note, 'utf8').split('\n').includes(instance);
}

function isRecent(note: string): boolean {
  const written = statSync(note, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
  return Date.now() - written < LONGEST_HOURS * 3_600_000;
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
