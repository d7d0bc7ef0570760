// Runs Java applications from Maven Central on this machine. Needs a JDK and Maven.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, must } from '../../scripts/command';
import { BRIEF_JAVA } from '../../test/e2e/support/java-process';
import { fetchArtifacts } from '../../test/e2e/support/maven';

const LOG_CHARACTERS = 6000;

/** A running application. */
export interface JavaApplication {
  /** Writes a line to its standard input. */
  send(line: string): void;
  /** Waits until it has printed `text`. @throws Error with the end of its output if it exits or times out */
  waitFor(text: string): Promise<void>;
  /** Returns everything that it has printed. */
  readOutput(): string;
  stop(): Promise<void>;
}

/** A temporary folder with the classes, dependencies and settings of applications. */
export class JavaProject {
  public readonly directory = mkdtempSync(join(tmpdir(), 'java-project-'));
  private readonly classPath = ['-cp', `${this.directory}:${this.directory}/target/dependency/*`];
  private readonly started: JavaApplication[] = [];

  /** @param artifacts each is `group:artifact:version` */
  public async build(artifacts: readonly string[], source?: string): Promise<void> {
    await fetchArtifacts(this.directory, artifacts);
    if (source !== undefined)
      await must('javac', '-proc:none', ...this.classPath, '-d', this.directory, source);
  }

  /** Writes a file that only the current user can read. */
  public write(name: string, ...parts: readonly string[]): void {
    const text = parts.map((part) => `${part.trimEnd()}\n`).join('');
    writeFileSync(join(this.directory, name), text, { mode: 0o600 });
  }

  /** @param args JVM options, the main class and its arguments */
  public start(...args: readonly string[]): JavaApplication {
    const folders = ['user.home', 'java.io.tmpdir'].map((name) => `-D${name}=${this.directory}`);
    const options = [...BRIEF_JAVA.split(' '), ...folders, ...this.classPath];
    const child = spawn('java', [...options, ...args], { cwd: this.directory });
    const closed = once(child, 'close');
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    // A process that ends early closes the pipe. `waitFor` reports the reason.
    child.stdin.on('error', () => undefined);
    const application: JavaApplication = {
      send: (line) => void child.stdin.write(`${line}\n`),
      waitFor: async (text) => {
        const probe = () => Promise.resolve(output.includes(text) || child.exitCode !== null || undefined);
        await Promise.allSettled([eventually(text, 60, probe)]);
        if (!output.includes(text)) throw new Error(`no "${text}" in:\n${output.slice(-LOG_CHARACTERS)}`);
      },
      readOutput: () => output,
      stop: async () => {
        child.kill('SIGKILL');
        await closed;
      },
    };
    this.started.push(application);
    return application;
  }

  /** Stops all applications, and deletes the folder. */
  public async remove(): Promise<void> {
    await Promise.all(this.started.map((application) => application.stop()));
    rmSync(this.directory, { recursive: true });
  }
}
