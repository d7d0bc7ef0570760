/** The marker file with which a roll-out tells Terraform that clients cannot write. See `checkWrites`. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Returns the path of the file, from the folder in which Terraform runs. */
export function locateWriteFailure(group: string): string {
  return `.terraform/brokers-writes-${group}.json`;
}

/** Writes the file, or removes it if there is no `failure`. */
export function recordWriteFailure(group: string, failure: string | undefined): void {
  const path = locateWriteFailure(group);
  if (failure === undefined) {
    rmSync(path, { force: true });
    return;
  }
  // Terraform's time of a plan has whole seconds too.
  const time = new Date().toISOString().replace(/\.\d+/, '');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify({ time, text: `${group} has all its changes, but ${failure}` }));
}
