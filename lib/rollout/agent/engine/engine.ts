import { FailurePattern } from '../../../core/model/hosts/service';
import { AgentError } from '../agent-error';
import { ServiceStatus } from '../health/service-status';
import { failedStartIn, reasonIn } from './reason';

/** Maximum number of log lines to search. */
const MAX_LOG_LINES = 500;
/** Explains the exit codes of SIGKILL and SIGTERM. */
const SIGNALS: Readonly<Record<string, string>> = { 137: 'it was killed', 143: 'it was stopped' };
/** How long the reason of a failure still counts after the container has restarted. */
const RECENT_SECONDS = 60;
/** Maximum number of lines of a failed command's output that are reported. */
const MAX_REASON_LINES = 3;

/** Result of a finished `docker` command. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Default timeout of a command. An engine whose packets get lost never answers. */
export const LIMIT_SECONDS = 120;
/** Timeout of a tool that cannot be interrupted from the terminal. */
const ATTACH_SECONDS = 600;
/** Exit code of a command that ran out of time, as with `timeout`. */
export const TIMED_OUT = 124;

/**
 * Feeds a command a fixed number of input bytes. A busy engine may miss that its client closed the input
 * before the command began. Reading to the end would then hang.
 */
export function feed(input: string | Buffer, command: readonly string[]): readonly string[] {
  return ['sh', '-c', 'head -c "$0" | "$@"', String(Buffer.byteLength(input)), ...command];
}

/** Chooses lines of a log. */
export interface LogQuery {
  /** @default since the log began */
  readonly sinceSeconds?: number;
  /** Maximum number of lines, counted from the end. */
  readonly lines: number;
}

/** Says for how long a command is repeated. */
export interface Retries {
  readonly retrySeconds: number;
  /** The exit codes after which no attempt follows. */
  readonly finalCodes: readonly number[];
  /** The time limit of all attempts together. */
  readonly limitSeconds: number;
}

/** The image that a container runs, or starts with. */
export interface ContainerImage {
  /** The name or id that it is created with. */
  readonly reference: string;
  /** @default the container exists only while it runs */
  readonly id?: string;
  readonly isRunning: boolean;
}

/** A container as its engine or its unit sees it. */
export interface ContainerState extends Pick<ServiceStatus, 'since' | 'image' | 'systemDisk'> {
  readonly isRunning: boolean;
  /** Why it is down or keeps restarting. @default it runs */
  readonly reason?: string;
  /** The name of that reason's `Cause`. @default it runs, or has just exited */
  readonly cause?: 'missing' | 'crashing' | 'starting' | 'disk-rolled-back';
}

/** The `docker` command of one engine, wherever that is. */
export abstract class Engine {
  /** Whether commands that begin together cost only one round trip. */
  public readonly isBatched: boolean = false;
  /** Whether each command counts against a daily quota. */
  public readonly hasCommandQuota: boolean = false;

  /**
   * Runs `docker` and returns its standard output.
   * @throws AgentError with `failure` and what docker said when it exits non-zero
   */
  public async require(
    args: readonly string[],
    failure: string,
    options: { readonly input?: Buffer; readonly limitSeconds?: number } = {},
  ): Promise<string> {
    const result = await this.run(args, options.input, options.limitSeconds);
    if (result.code !== 0) throw new AgentError(`${failure}: ${engineReason(result.stderr)}`);
    return result.stdout;
  }

  /**
   * Runs `docker` with `args`. Never throws for the exit code, which is 124 after a timeout.
   * @param input bytes for its standard input
   * @throws AgentError when there is no `docker` command
   */
  public abstract run(
    args: readonly string[],
    input?: string | Buffer,
    limitSeconds?: number,
  ): Promise<CommandResult>;

  /** Runs `command` as root on the engine's machine. An engine that has all hosts of its groups cannot. */
  public runOnMachine?(command: readonly string[], limitSeconds: number): Promise<CommandResult>;

  /** Like `run`, but no transport truncates the output. It must be ASCII, and hold no secret. */
  public runUntruncated(args: readonly string[]): Promise<CommandResult> {
    return this.run(args);
  }

  /** Runs `command` in the container named `host`. The command may keep running there after a timeout. */
  public exec(
    host: string,
    command: readonly string[],
    options: { readonly input?: string | Buffer; readonly limitSeconds?: number } = {},
  ): Promise<CommandResult> {
    const { input, limitSeconds } = options;
    if (input === undefined) return this.run(['exec', host, ...command], input, limitSeconds);
    return this.run(['exec', '--interactive', host, ...feed(input, command)], input, limitSeconds);
  }

  /** Runs `command` like `exec`. The engine of a machine repeats it there until it succeeds. */
  public execWithRetries(
    container: string,
    command: readonly string[],
    { limitSeconds }: Retries,
  ): Promise<CommandResult> {
    return this.exec(container, command, { limitSeconds });
  }

  /** Runs `command` like `exec`, but no transport records its arguments or output, which may be secret. */
  public execSecret(
    container: string,
    command: readonly string[],
    limitSeconds?: number,
  ): Promise<CommandResult> {
    return this.run(['exec', container, ...command], undefined, limitSeconds);
  }

  /** Runs `command` in a container for the person at this terminal, and returns its exit code. */
  public async attach(container: string, command: readonly string[]): Promise<number> {
    const { code, stdout, stderr } = await this.execSecret(container, command, ATTACH_SECONDS);
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    return code;
  }

  /** Starts a container that was killed. @throws AgentError when the engine fails */
  public async revive(container: string): Promise<void> {
    await this.require(['start', container], `${container} cannot be started`);
  }

  /** Reads the log of a container, also of one that has ended. Each line begins with its time in UTC. */
  public async logOf(container: string, { sinceSeconds, lines }: LogQuery): Promise<readonly string[]> {
    const since = sinceSeconds === undefined ? [] : [`--since=${sinceSeconds}s`];
    const { code, stdout, stderr } = await this.run([
      'logs',
      '--timestamps',
      `--tail=${lines}`,
      ...since,
      container,
    ]);
    if (code !== 0) throw new AgentError(`cannot read the log of ${container}: ${engineReason(stderr)}`);
    return `${stdout}\n${stderr}`.split('\n').filter((line) => line !== '');
  }

  /**
   * Inspects `container` with `format`. Returns undefined when there is no such container.
   * @throws AgentError when the engine does not answer, since the container may still exist
   */
  public async inspect(container: string, format: string): Promise<string | undefined> {
    const inspection = ['inspect', '--type=container', '--format', format, container];
    const found = await this.run(inspection);
    if (found.code === 0) return found.stdout.trimEnd();
    // The exit code is the same for a missing container and a silent engine. The list tells them apart.
    if (!(await this.has(container))) return undefined;
    // The container may have been created between the two commands.
    const again = await this.run(inspection);
    if (again.code === 0) return again.stdout.trimEnd();
    // It may also have been in the middle of being removed.
    if (!(await this.has(container))) return undefined;
    throw new AgentError(`the Docker engine does not answer: ${engineReason(again.stderr)}`);
  }

  /** Returns the image of `container`, or undefined if it is not deployed. @throws AgentError */
  public async findImage(container: string): Promise<ContainerImage | undefined> {
    const found = await this.inspect(container, '{{.State.Status}} {{.Image}} {{.Config.Image}}');
    if (found === undefined) return undefined;
    const [state, id = '', reference = ''] = found.split(' ');
    return { reference, id, isRunning: state === 'running' };
  }

  /** Returns the time of the last start of `container`, or undefined when there is none. */
  public startedAt(container: string): Promise<string | undefined> {
    return this.inspect(container, '{{.State.StartedAt}}');
  }

  /**
   * Whether the engine has a container of this name, running or not.
   * @throws AgentError when the engine does not answer
   */
  public async has(container: string): Promise<boolean> {
    const listing = ['ps', '--all', `--filter=name=${container}`, '--format', '{{.Names}}'];
    return (await this.require(listing, 'the Docker engine does not answer'))
      .split(/[\n,]/)
      .includes(container);
  }

  /**
   * Explains from its log why container `host` is down or keeps restarting. Undefined while it runs.
   * @throws AgentError when the engine does not answer
   */
  public async whyDown(host: string, failures: readonly FailurePattern[] = []): Promise<string | undefined> {
    return (await this.observe(host, failures)).reason;
  }

  /** Counts how often `container` has exited and started again since a command started it. */
  public async countRestarts(container: string): Promise<number> {
    return Number((await this.inspect(container, '{{.RestartCount}}')) ?? 0);
  }

  /** Returns the state of container `host`. @throws AgentError when the engine does not answer */
  public async observe(host: string, failures: readonly FailurePattern[] = []): Promise<ContainerState> {
    const format =
      '{{.State.Status}} {{.State.ExitCode}} {{.RestartCount}} {{.State.StartedAt}} {{.State.OOMKilled}}';
    const state = await this.inspect(host, `${format} {{.Image}} {{.Config.Image}}`);
    if (state === undefined)
      return { isRunning: false, reason: `there is no container ${host}`, cause: 'missing' };
    const [
      status = 'gone',
      exitCode = 'unknown',
      restarts = '0',
      started = '',
      starved,
      id = '',
      reference = '',
    ] = state.trim().split(' ');
    const found = { isRunning: status === 'running', since: started, image: { id, reference } };
    if (found.isRunning) {
      if (restarts === '0') return found;
      // Skips the current run. It has not failed, but may log alerts about other hosts.
      const reason = failedStartIn(await this.logs(host, `${RECENT_SECONDS}s`, started), failures);
      if (reason === undefined) return found;
      return { ...found, reason: `container ${host} keeps restarting: ${reason}`, cause: 'crashing' };
    }
    const log = await this.logs(host, started);
    const signal = starved === 'true' && exitCode === '137' ? 'it ran out of memory' : SIGNALS[exitCode];
    // If the software was killed from outside, its last log lines would be mistaken for the cause.
    const cause =
      signal === undefined
        ? (reasonIn(log, failures) ?? log.split('\n').slice(-3).join(' | '))
        : (failedStartIn(log, failures) ?? signal);
    const reason = `container ${host} ${describeContainerState(status)} (exit code ${exitCode})${cause === '' ? '' : `: ${cause}`}`;
    return { ...found, reason, ...(status === 'restarting' && { cause: 'crashing' }) };
  }

  private async logs(host: string, since: string, until?: string): Promise<string> {
    const range = ['--since', since, ...(until === undefined ? [] : ['--until', until])];
    const { stdout, stderr } = await this.run(['logs', ...range, '--tail', String(MAX_LOG_LINES), host]);
    return `${stdout}${stderr}`.trim();
  }
}

/** Returns the last line that is not blank. */
export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1)?.trim() ?? '';
}

/** Output lines of the `docker` command that explain nothing. If Docker rewords one, it is merely shown. */
export const CLIENT_ASIDE = /^WARNING: |^(Error: )?failed to start containers: |^(Run|See) 'docker /;

/** Returns why a `docker` command failed, on one line. For display only: never base a decision on it. */
export function engineReason(stderr: string): string {
  return stderr
    .split('\n')
    .map((line) => line.trim().replace(/^(docker: )?(Error response from daemon: )?/, ''))
    .filter((line) => line !== '' && !CLIENT_ASIDE.test(line))
    .slice(-MAX_REASON_LINES)
    .join(' | ');
}

/** Resolves after `milliseconds`. */
export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Completes "the container …" for one of Docker's states. */
export function describeContainerState(state: string): string {
  return state === 'exited' ? 'has exited' : `is ${state}`;
}
