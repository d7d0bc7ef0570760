/** Keeps the commands that change a stack apart from each other, and from its deploys on this machine. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir, uptime } from 'node:os';
import { join } from 'node:path';
import { AgentError } from '../agent/engine';
import { NOTES_FOLDER } from '../agent/notes';
import { RollOutIo } from '../rules/control';

const DEPLOY = 'deploy';
const POLL_MILLISECONDS = 500;

/** Notes who works on one deployment. Each process writes its note before it reads those of the others. */
export class StackTurn {
  private readonly folder: string;

  /** @param deployment tells one deployment from all others, e.g. by its stack and its network */
  public constructor(deployment: readonly string[], home = join(homedir(), NOTES_FOLDER)) {
    this.folder = join(home, createHash('sha256').update(deployment.join('\n')).digest('hex').slice(0, 16));
  }

  /** Runs the command `name`. @throws AgentError while a deploy or another command is at work */
  public alone(name: string, work: () => Promise<void>): Promise<void> {
    return this.noted(name, () => {
      const [other] = this.others();
      if (other === undefined) return work();
      throw new AgentError(`${other.name} is changing this stack, as process ${other.pid}: wait for its end`);
    });
  }

  /** Runs a step of a deploy as soon as no command is at work. Steps of a deploy run side by side. */
  public deploying(io: RollOutIo, work: () => Promise<void>): Promise<void> {
    const command = (): string | undefined => this.others().find(({ name }) => name !== DEPLOY)?.name;
    return this.noted(DEPLOY, async () => {
      const first = command();
      if (first !== undefined) io.print(`waits for the end of cdktf-brokers ${first}`);
      while (command() !== undefined) await io.pause(POLL_MILLISECONDS);
      await work();
    });
  }

  private async noted(name: string, work: () => Promise<void>): Promise<void> {
    const note = join(this.folder, `${process.pid}.${name}`);
    try {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(note, '');
    } catch {
      // A user without a home or a disk without room must still be able to deploy.
      return work();
    }
    try {
      await work();
    } finally {
      rmSync(note, { force: true });
    }
  }

  /** Lists the other processes at work. Removes the notes of those that were killed. */
  private others(): readonly { readonly pid: number; readonly name: string }[] {
    return (existsSync(this.folder) ? readdirSync(this.folder) : []).flatMap((note) => {
      const [number = '', name = ''] = note.split('.');
      const pid = Number(number);
      if (isAlive(pid) && !isBeforeBoot(join(this.folder, note)))
        return pid === process.pid ? [] : [{ pid, name }];
      rmSync(join(this.folder, note), { force: true });
      return [];
    });
  }
}

/** After a reboot, another process may have the number in a note. */
function isBeforeBoot(note: string): boolean {
  return (statSync(note, { throwIfNoEntry: false })?.mtimeMs ?? 0) < Date.now() - uptime() * 1000;
}

/** Tells whether this user runs the process `pid`. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
