import { appendFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** How long a Terraform run may continue after it has written a marker file. */
const LONGEST_HOURS = 6;

/** Returns the path of a marker file. Agents share these, since Terraform starts all in one folder. */
function noteOf(kind: string, group: string): string {
  return join(process.env['TF_DATA_DIR'] ?? '.terraform', `brokers-${kind}-${group}`);
}

/** Records that all of `group` is destroyed in this run. */
export function noteDissolved(group: string): void {
  writeFileSync(noteOf('dissolved', group), '');
}

/** Records that the host on `instance` has left `group`, and is stopped. */
export function noteLeft(group: string, instance: string): void {
  appendFileSync(noteOf('left', group), `${instance}\n`);
}

/** Removes both marker files of `group`, because it is being deployed. */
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
