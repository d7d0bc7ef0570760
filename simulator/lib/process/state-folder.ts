import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellQuote } from '../../../lib/core/node/container-options';
import { SimulatedSettings } from '../environment-settings';
import { SimulatorProps } from '../simulator';

/** The status that a running simulator reports. */
export interface RunningSimulator {
  readonly pid: number;
  /** The path of its control socket. */
  readonly socket: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly settings: SimulatedSettings;
}

/** The folder in which a simulator keeps its state, and the information that commands need to reach it. */
export class StateFolder {
  public constructor(public readonly path: string) {}

  /** The settings that the simulator was created with, or undefined if there is no simulator. */
  public get props(): Omit<SimulatorProps, 'folder'> | undefined {
    return this.read('settings.json') as Omit<SimulatorProps, 'folder'> | undefined;
  }

  /** The running simulator, or undefined if none is running. */
  public get runningSimulator(): RunningSimulator | undefined {
    const found = this.read('running.json') as RunningSimulator | undefined;
    return found !== undefined && isAlive(found.pid) ? found : undefined;
  }

  public get log(): string {
    return join(this.path, 'simulator.log');
  }

  /** A file that a shell can source to use this cloud instead of the real one. */
  public get environmentFile(): string {
    return join(this.path, 'environment');
  }

  public create(props: Omit<SimulatorProps, 'folder'>): void {
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
    this.write('settings.json', JSON.stringify(props));
  }

  public recordRunningSimulator(running: RunningSimulator): void {
    this.write('running.json', JSON.stringify(running));
    const lines = Object.entries(running.environment).map(
      ([name, value]) => `export ${name}=${shellQuote(value)}\n`,
    );
    this.write('environment', lines.join(''));
  }

  /** Records that the simulator is no longer running. */
  public forget(): void {
    for (const name of ['running.json', 'environment']) rmSync(join(this.path, name), { force: true });
  }

  public remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  private read(name: string): unknown {
    const file = join(this.path, name);
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  }

  /** Writes atomically, because other processes may be reading the file. */
  private write(name: string, text: string): void {
    const file = join(this.path, name);
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
