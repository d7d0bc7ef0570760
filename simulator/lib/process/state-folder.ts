import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SimulatedSettings } from '../environment-settings';
import { SimulatorProps } from '../simulator';

/** The status that a running simulator reports. */
export interface RunningSimulator {
  readonly pid: number;
  /** Where it takes requests. */
  readonly socket: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly settings: SimulatedSettings;
}

/** The folder in which a simulator keeps its state, and the information that commands need to reach it. */
export class StateFolder {
  public constructor(public readonly path: string) {}

  /** What the simulator was made with; undefined when there is none. */
  public get props(): Omit<SimulatorProps, 'folder'> | undefined {
    return this.read('settings.json') as Omit<SimulatorProps, 'folder'> | undefined;
  }

  /** The simulator that runs; undefined when none does. */
  public get running(): RunningSimulator | undefined {
    const found = this.read('running.json') as RunningSimulator | undefined;
    return found !== undefined && isAlive(found.pid) ? found : undefined;
  }

  public get log(): string {
    return join(this.path, 'simulator.log');
  }

  /** A file that a shell can read, which then takes this cloud for the real one. */
  public get environmentFile(): string {
    return join(this.path, 'environment');
  }

  public create(props: Omit<SimulatorProps, 'folder'>): void {
    mkdirSync(this.path, { recursive: true, mode: 0o700 });
    this.write('settings.json', JSON.stringify(props));
  }

  public tell(running: RunningSimulator): void {
    this.write('running.json', JSON.stringify(running));
    const lines = Object.entries(running.environment).map(
      ([name, value]) => `export ${name}=${quoted(value)}\n`,
    );
    this.write('environment', lines.join(''));
  }

  /** Says that no simulator runs any more. */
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

  /** Whole or not at all: others read while this process writes. */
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
    // One of another user lives as well.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Text for a shell, to the letter. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
