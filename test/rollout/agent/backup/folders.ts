import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult } from '../../../../lib/rollout/agent/engine/engine';

/** Creates a temporary folder for one test. */
export function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokers-folder-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  return folder;
}

/** Creates a folder with a repository of the group `mq`. @param snapshots ages in seconds, by id */
export function createRepository(config: string, snapshots: Readonly<Record<string, number>> = {}): string {
  const folder = createFolder();
  mkdirSync(join(folder, 'mq/snapshots'), { recursive: true });
  writeFileSync(join(folder, 'mq/config'), config);
  for (const [id, age] of Object.entries(snapshots)) {
    const [file, time] = [join(folder, 'mq/snapshots', id), Date.now() / 1000 - age];
    writeFileSync(file, '');
    utimesSync(file, time, time);
  }
  return folder;
}

/** Runs a command on this computer, with `folder` in place of `path`. */
export function runWith(
  [program = '', ...args]: readonly string[],
  path: string,
  folder: string,
): Promise<CommandResult> {
  const words = args.map((each) => each.replace(path, folder));
  const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  return Promise.resolve({ code: status ?? 1, stdout, stderr });
}
