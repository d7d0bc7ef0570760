import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../../scripts/command';
import { killTree } from '../support/process-tree';

const LOG_CHARACTERS = 20_000;
const WAIT_SECONDS = 60;

/**
 * The processes of an application, in a temporary folder. They print `confirmed N` and `received N`, and stop
 * publishing at a line on standard input. Nothing restarts them, and they are killed when the test ends.
 */
export class RunningApplication {
  public readonly folder = mkdtempSync(join(tmpdir(), 'application-'));
  /** The end of all other output. */
  public log = '';
  private readonly confirmed = new Set<string>();
  private readonly received = new Set<string>();
  private readonly processes: ChildProcessWithoutNullStreams[] = [];

  public constructor(
    private readonly name: string,
    files: Readonly<Record<string, string>>,
  ) {
    for (const [path, text] of Object.entries(files)) writeFileSync(join(this.folder, path), text);
    onTestFinished(() => {
      for (const { pid } of this.running) if (pid !== undefined) killTree(pid);
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  public start([command = '', ...args]: readonly string[], variables: NodeJS.ProcessEnv = {}): this {
    const child = spawn(command, args, { cwd: this.folder, env: { ...process.env, ...variables } });
    child.stdin.on('error', () => undefined);
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        const [, event, number = ''] = /^(confirmed|received) (\d+)$/.exec(line) ?? [];
        if (event !== undefined) (event === 'confirmed' ? this.confirmed : this.received).add(number);
        // Java's stack traces would displace their causes.
        else if (!line.startsWith('\tat ')) this.log = `${this.log}${line}\n`.slice(-LOG_CHARACTERS);
      });
    }
    this.processes.push(child);
    return this;
  }

  /** Waits until ten more messages are confirmed and received. */
  public async awaitProgress(): Promise<void> {
    const [confirmed, received] = [this.confirmed.size + 10, this.received.size + 10];
    const hasExited = (): boolean => this.running.length < this.processes.length;
    await this.waitUntil(
      'messages flow',
      () => hasExited() || (this.confirmed.size >= confirmed && this.received.size >= received),
    );
    expect(hasExited(), `${this.name} has exited:\n${this.log}`).toBe(false);
  }

  /** Expects that messages still flow, stops the publisher, and waits for every confirmed message. */
  public async expectNoLoss(): Promise<void> {
    await this.awaitProgress();
    for (const { stdin } of this.processes) stdin.end('\n');
    await this.waitUntil('all confirmed messages arrive', () =>
      [...this.confirmed].every((id) => this.received.has(id)),
    );
    console.log(`${this.name}: all ${this.confirmed.size} confirmed messages were received`);
  }

  /** @throws Error with the log */
  public async waitUntil(what: string, holds: () => boolean): Promise<void> {
    await eventually(`${this.name}: ${what}`, WAIT_SECONDS, () => {
      const counts = `${this.confirmed.size} confirmed, ${this.received.size} received`;
      return holds() ? Promise.resolve(true) : Promise.reject(new Error(`${counts}\n${this.log}`));
    });
  }

  private get running(): readonly ChildProcessWithoutNullStreams[] {
    return this.processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  }
}

/** Runs `change` while `applications` work, and expects that they go on and lose nothing. */
export async function expectSurvival(
  applications: readonly RunningApplication[],
  change: () => Promise<unknown>,
): Promise<void> {
  await Promise.all(applications.map((each) => each.awaitProgress()));
  await change();
  await Promise.all(applications.map((each) => each.expectNoLoss()));
}
