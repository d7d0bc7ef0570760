import { RollOutError } from '../rules/control';
import { failedStartIn, reasonIn } from './reason';
import { FailurePattern } from '../../core/model/service';

/** Most lines of a log that are looked through. */
const MOST_LINES = 500;
/** How long ago a container that runs again may have ended for its reason to count. */
const RECENT_SECONDS = 60;

/** Result of a finished `docker` command. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A failure that is told to the person as one sentence, without a stack trace. */
export class AgentError extends RollOutError {}

/** How long one command may take, unless the caller says otherwise: an engine whose packets get lost never answers. */
export const LIMIT_SECONDS = 120;
/** Exit code of a command that was ended after its limit, as of `timeout`. */
export const TIMED_OUT = 124;

/**
 * Runs a command with so many bytes of standard input. A busy engine may miss that its client has closed that, before the command has
 * begun: who reads to the end would wait for ever.
 */
const FED = ['sh', '-c', 'head -c "$0" | "$@"'];

/** The `docker` command of one engine, wherever that is. */
export abstract class Engine {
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
   * Runs `docker` with `args` and never throws for its exit code, which is 124 when it has not ended in time.
   * @param input bytes for its standard input
   * @throws AgentError when there is no `docker` command
   */
  public abstract run(
    args: readonly string[],
    input?: string | Buffer,
    limitSeconds?: number,
  ): Promise<CommandResult>;

  /** Runs `command` in the container of `host`, where it goes on when it is late. */
  public exec(
    host: string,
    command: readonly string[],
    options: { readonly input?: string; readonly limitSeconds?: number } = {},
  ): Promise<CommandResult> {
    const { input, limitSeconds } = options;
    if (input === undefined) return this.run(['exec', host, ...command], input, limitSeconds);
    const whole = [...FED, String(Buffer.byteLength(input)), ...command];
    return this.run(['exec', '--interactive', host, ...whole], input, limitSeconds);
  }

  /**
   * Answer of the engine about `container`, in `format`; undefined when there is no such container.
   * @throws AgentError when the engine does not tell: a container must not be taken for gone because of that
   */
  public async inspect(container: string, format: string): Promise<string | undefined> {
    const found = await this.run(['inspect', '--type=container', '--format', format, container]);
    if (found.code === 0) return found.stdout.trimEnd();
    if (/no such (container|object)/i.test(found.stderr)) return undefined;
    throw new AgentError(`the Docker engine does not answer: ${lastLine(found.stderr)}`);
  }

  /**
   * Why the container of `host` does not run, or ends again and again, by its log; undefined while it runs.
   * @throws AgentError when the engine does not tell
   */
  public async whyDown(host: string, failures: readonly FailurePattern[] = []): Promise<string | undefined> {
    const format = '{{.State.Status}} {{.State.ExitCode}} {{.RestartCount}} {{.State.StartedAt}}';
    const state = await this.inspect(host, format);
    if (state === undefined) return `there is no container ${host}`;
    const [status = 'gone', exitCode = 'unknown', restarts = '0', started = ''] = state.trim().split(' ');
    if (status === 'running') {
      if (restarts === '0') return undefined;
      // What runs now may be alarmed by others, and has not ended.
      const reason = failedStartIn(await this.logs(host, `${RECENT_SECONDS}s`, started), failures);
      return reason === undefined ? undefined : `container ${host} ends again and again: ${reason}`;
    }
    const log = await this.logs(host, started);
    const words = reasonIn(log, failures) ?? log.split('\n').slice(-3).join(' | ');
    return `container ${host} is ${status} (exit code ${exitCode})${words === '' ? '' : `: ${words}`}`;
  }

  private async logs(host: string, since: string, until?: string): Promise<string> {
    const range = ['--since', since, ...(until === undefined ? [] : ['--until', until])];
    const { stdout, stderr } = await this.run(['logs', ...range, '--tail', String(MOST_LINES), host]);
    return `${stdout}${stderr}`.trim();
  }
}

/** The last line that says something. */
export function lastLine(text: string): string {
  return text.trim().split('\n').at(-1)?.trim() ?? '';
}

/** The last line of the engine itself: below it the command that was run may say no more than that it failed. */
export function engineReason(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => !/^(Error: )?failed to start containers: /.test(line));
  return lastLine(lines.join('\n')).replace(/^Error response from daemon: /, '');
}

/** Resolves after `milliseconds`. */
export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
