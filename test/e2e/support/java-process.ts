import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { FRUGAL_JAVA_OPTIONS } from './frugal-java-options';

/**
 * Saves CPU time in a short-lived Java process: an optimising compiler and a parallel collector never pay
 * off.
 */
export const BRIEF_JAVA = `${FRUGAL_JAVA_OPTIONS} -XX:+UseSerialGC`;
/** Limits how much of the clients' log an error quotes. */
const LOG_CHARACTERS = 4000;

/** The arguments of one command for a `Clients.java`. */
export type Words = readonly (string | number)[];

/** The output of a job. */
export interface JobResult {
  readonly lines: readonly string[];
  /** The client's exception with its causes. Absent when the job succeeded. */
  readonly error?: string;
}

/** Options for a Java client process. */
export interface JavaProcessOptions {
  /** Receives each line of standard output. @default none */
  readonly hear?: (line: string) => void;
  /** JVM options. @default those that save CPU time */
  readonly java?: string;
  /** Docker network that the client joins. @default 'host' */
  readonly network?: string | undefined;
  /** Addresses for DNS names that the test machine cannot resolve. @default none */
  readonly names?: Readonly<Record<string, string>> | undefined;
}

/** Runs the `Clients.java` of a product in a container. Commands and passwords go to its standard input. */
export class JavaProcess {
  /** Resolves to the exit code. */
  public readonly ended: Promise<number>;
  /** The tail of standard error. */
  public log = '';
  private readonly program: ChildProcessWithoutNullStreams;
  /** Jobs without an answer, the oldest first. */
  private readonly jobs: { readonly lines: string[]; readonly answer: (result: JobResult) => void }[] = [];

  public constructor(image: string, options: JavaProcessOptions = {}) {
    const { hear, java = BRIEF_JAVA, network = 'host', names = {} } = options;
    const hosts = Object.entries(names).map(([name, address]) => `--add-host=${name}:${address}`);
    const flags = [`--env=JAVA_TOOL_OPTIONS=${java}`, `--network=${network}`, ...hosts];
    this.program = spawn('docker', ['run', '--rm', '--interactive', ...flags, image]);
    // A process that ends early closes the pipe. Its exit code gives the reason.
    this.program.stdin.on('error', () => undefined);
    this.program.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.log = (this.log + text).slice(-LOG_CHARACTERS);
    });
    createInterface({ input: this.program.stdout }).on('line', (line) => {
      hear?.(line);
      this.collect(line);
    });
    this.ended = new Promise((resolve, reject) => {
      this.program.once('error', reject).once('close', (code) => {
        resolve(code ?? 1);
      });
    });
  }

  /** Sends a command, with each argument URL-encoded. */
  public tell(...words: Words): void {
    this.write(words.map((word) => encodeURIComponent(word)).join(' '));
  }

  /** Sends a line as it is. */
  public write(line: string): void {
    this.program.stdin.write(`${line}\n`);
  }

  /**
   * Runs a command whose output ends with `done` or `failed`. If the process exits first, the job fails
   * unless the exit code is 0.
   */
  public job(...words: Words): Promise<JobResult> {
    const lines: string[] = [];
    const answered = new Promise<JobResult>((answer) => this.jobs.push({ lines, answer }));
    this.tell(...words);
    const ended = this.ended.then((code) =>
      code === 0 ? { lines } : { lines, error: `the clients ended with ${code}: ${this.log}` },
    );
    return Promise.race([answered, ended]);
  }

  /** Runs a job and returns its lines. @throws Error when it fails */
  public async mustDo(...words: Words): Promise<readonly string[]> {
    const { lines, error } = await this.job(...words);
    if (error !== undefined) throw new Error([`${words.join(' ')} failed`, ...lines, error].join('\n'));
    return lines;
  }

  /** Ends the process after its jobs. */
  public async close(): Promise<void> {
    this.program.stdin.end();
    await this.ended;
  }

  private collect(line: string): void {
    const [job] = this.jobs;
    if (job === undefined) return;
    const [, error] = /^failed (.*)/.exec(line) ?? [];
    if (line !== 'done' && error === undefined) {
      job.lines.push(line);
      return;
    }
    this.jobs.shift();
    job.answer(error === undefined ? { lines: job.lines } : { lines: job.lines, error });
  }
}
