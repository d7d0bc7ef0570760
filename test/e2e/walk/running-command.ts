import { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { stretched } from '../../../scripts/time-limit';
import { killTree } from '../support/process-tree';
import { findWork, Moment } from './moment';

/** Twice the longest default timeout of a roll-out. */
const LIMIT_MILLISECONDS = 600_000;

/** A deploy or a command of `cdktf-brokers` that runs in its own process group. */
export class RunningCommand {
  /** Resolves to the exit code. Rejects if the command hangs, after killing it. */
  public readonly ended: Promise<number>;
  private readonly listeners: ((line: string) => void)[];

  /** @param log receives each line of output */
  public constructor(
    private readonly child: ChildProcessWithoutNullStreams,
    log: (line: string) => void,
  ) {
    this.listeners = [log];
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        for (const listener of this.listeners) listener(stripVTControlCharacters(line));
      });
    this.ended = new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Error('the command does not end'));
        this.kill();
      }, stretched(LIMIT_MILLISECONDS));
      child.on('error', reject).on('close', (code) => {
        clearTimeout(timer);
        resolve(code ?? 1);
      });
    });
  }

  public get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Waits for `moment`, or for the end. Resolves to the work at that moment, if the command still runs. */
  public async reach(moment: Moment, group: string): Promise<string | undefined> {
    let count = 0;
    const printed = new Promise<string>((resolve) => {
      this.listeners.push((line) => {
        const work = findWork(line, group);
        if (work !== undefined && ++count === moment.line) resolve(work);
      });
    });
    const line = await Promise.race([printed, this.ended.then(() => undefined)]);
    await sleep(moment.delayMilliseconds);
    return this.isRunning ? line : undefined;
  }

  /** Sends SIGINT to the process group, as a terminal does for Ctrl-C. */
  public interrupt(): void {
    if (this.isRunning) process.kill(-Number(this.child.pid), 'SIGINT');
  }

  /** Sends SIGKILL to the command and to all processes that it has started. */
  public kill(): void {
    if (this.isRunning) killTree(Number(this.child.pid));
  }
}
