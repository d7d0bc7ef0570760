/** Keeps empty marker files on the computer that deploys. A plan can see them without a provider. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

/** Holds the marker files of agents, below the user's home. */
export const MARKER_FOLDER = '.cache/cdktf-brokers';

/** Does nothing for a user without a writable home, who must still be able to deploy. */
export function addMarkerFile(name: string): void {
  try {
    mkdirSync(dirname(pathOf(name)), { recursive: true });
    writeFileSync(pathOf(name), '');
  } catch {
    // The marker file only saves the user a step.
  }
}

export function hasMarkerFile(name: string): boolean {
  return existsSync(pathOf(name));
}

export function removeMarkerFile(name: string): void {
  if (hasMarkerFile(name)) rmSync(pathOf(name), { force: true });
}

function pathOf(name: string): string {
  return join(homedir(), MARKER_FOLDER, name);
}
