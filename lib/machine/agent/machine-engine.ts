import { FailurePattern } from '../../core/model/hosts/service';
import { omitUndefined } from '../../core/model/options/options';
import { shellQuote } from '../../core/node/container-options';
import { AgentError } from '../../rollout/agent/agent-error';
import {
  CLIENT_ASIDE,
  CommandResult,
  ContainerImage,
  ContainerState,
  Engine,
  LIMIT_SECONDS,
  LogQuery,
  Retries,
} from '../../rollout/agent/engine/engine';
import { failedStartIn, reasonIn } from '../../rollout/agent/engine/reason';
import { parseSystemDisk } from '../../rollout/agent/health/system-disk';
import { ReadyTimeout } from '../../rollout/agent/service/ready-timeout';
import { isWaitingUnit } from '../boot/waiting-unit';
import { commandLine, execOrThrow, scriptCommand } from './commands';
import { IMachine } from './machine';
import { findUnitImage } from './unit-changes';

/** Output of the unit's clean-up commands when they find nothing. It is left out of error messages. */
const UNIT_ASIDE = /^tail: |No such container/;
/** Exit codes by which `docker run` says that the container has not started. */
const START_FAILURE_CODES = [125, 126, 127];
/** How long a busy Docker engine may take to fail a container's start. The unit is active meanwhile. */
const START_FAILURE_SECONDS = 10;
/** States of a unit whose container runs, or is about to. */
const AT_WORK: readonly string[] = ['active', 'reloading'];

/** The Docker engine of a machine. Its containers start and end with their systemd units. */
export class MachineEngine extends Engine {
  public override readonly isBatched: boolean;
  public override readonly hasCommandQuota: boolean;

  /** @param timeout extends the default time limit of a `docker` command */
  public constructor(
    private readonly machine: IMachine,
    private readonly timeout = new ReadyTimeout(),
  ) {
    super();
    this.isBatched = machine.isBatched === true;
    this.hasCommandQuota = machine.hasCommandQuota === true;
  }

  public override run(
    args: readonly string[],
    input?: string | Buffer,
    limitSeconds?: number,
  ): Promise<CommandResult> {
    if (limitSeconds === undefined)
      return this.timeout.run(LIMIT_SECONDS, (seconds) => this.run(args, input, seconds));
    return this.machine.exec(commandLine('docker', ...args), omitUndefined({ input, limitSeconds }));
  }

  public override runOnMachine(command: readonly string[], limitSeconds: number): Promise<CommandResult> {
    return this.machine.exec(commandLine(...command), { limitSeconds });
  }

  public override runUntruncated(args: readonly string[]): Promise<CommandResult> {
    return this.machine.exec(commandLine('docker', ...args), { isWhole: true });
  }

  /** A stopped unit has no container, but names its image. */
  public override async findImage(container: string): Promise<ContainerImage | undefined> {
    const unit = await execOrThrow(
      this.machine,
      scriptCommand('machine-unit-file', container),
      'cannot find its image',
    );
    const reference = isWaitingUnit(unit) ? undefined : findUnitImage(unit);
    const stopped = reference === undefined ? undefined : { reference, isRunning: false };
    return (await super.findImage(container)) ?? stopped;
  }

  public override execWithRetries(
    container: string,
    command: readonly string[],
    { retrySeconds, finalCodes, limitSeconds }: Retries,
  ): Promise<CommandResult> {
    const words = ['docker', 'exec', container, ...command];
    const script = scriptCommand('machine-retry', String(retrySeconds), finalCodes.join(' '), ...words);
    // The cloud lists a command by its first line.
    const title = commandLine(...words).replaceAll('\n', ' ');
    return this.machine.exec(`# ${title}\n${script}`, { limitSeconds });
  }

  public override execSecret(
    container: string,
    command: readonly string[],
    limitSeconds?: number,
  ): Promise<CommandResult> {
    const script = `exec ${commandLine('docker', 'exec', container, ...command)} </dev/null\n`;
    return this.machine.exec('sh', {
      input: script,
      isConfidential: true,
      ...omitUndefined({ limitSeconds }),
    });
  }

  public override attach(container: string, command: readonly string[]): Promise<number> {
    const hasTerminal = process.stdin.isTTY && process.stdout.isTTY;
    const words = [
      'docker',
      'exec',
      '--interactive',
      ...(hasTerminal ? ['--tty'] : []),
      container,
      ...command,
    ];
    return this.machine.attach?.(commandLine(...words), hasTerminal) ?? super.attach(container, command);
  }

  public override async countRestarts(container: string): Promise<number> {
    const command = commandLine(
      'systemctl',
      'show',
      '--value',
      '--property=NRestarts',
      `${container}.service`,
    );
    return Number((await this.machine.exec(command)).stdout);
  }

  /** Does nothing to a unit that systemd has started again by itself. */
  public override async revive(container: string): Promise<void> {
    const { code, stderr } = await this.machine.exec(`systemctl start ${shellQuote(`${container}.service`)}`);
    if (code !== 0) throw new AgentError(`${container} cannot be started: ${stderr.trim()}`);
  }

  /** Reads the journal, because a container's own log is deleted with it. */
  public override async logOf(
    container: string,
    { sinceSeconds, lines }: LogQuery,
  ): Promise<readonly string[]> {
    const words = [
      ...['journalctl', `--unit=${container}.service`, `--lines=${lines}`, '--output=short-iso-precise'],
      ...['--utc', '--no-hostname', '--no-pager', '--quiet'],
      ...(sinceSeconds === undefined ? [] : [`--since=-${sinceSeconds}s`]),
    ];
    const script = `exec ${commandLine(...words)}\n`;
    const { code, stdout, stderr } = await this.machine.exec('sh', { input: script, isConfidential: true });
    if (code !== 0) throw new AgentError(`the log of ${container} cannot be read: ${stderr.trim()}`);
    // Long output is truncated at the beginning, and a message may have several lines.
    return stdout.split('\n').filter((line) => /^\d{4}-\d\d-\d\dT/.test(line));
  }

  /**
   * Explains from the journal why the unit of `container` is down or keeps restarting. Returns undefined
   * while the unit runs.
   * @throws AgentError if the unit's state cannot be read
   */
  public override async whyDown(
    container: string,
    failures: readonly FailurePattern[] = [],
  ): Promise<string | undefined> {
    return (await this.observeUnit(container, failures)).reason;
  }

  public override async observe(
    container: string,
    failures: readonly FailurePattern[] = [],
  ): Promise<ContainerState> {
    const format = '--format={{.State.StartedAt}} {{.Image}} {{.Config.Image}}';
    const [unit, found] = await Promise.all([
      this.observeUnit(container, failures),
      this.ask(commandLine('docker', 'inspect', '--type=container', format, container)),
    ]);
    if (found?.code !== 0) return unit;
    const [since = '', id = '', reference = ''] = found.stdout.trim().split(' ');
    return { ...unit, since, image: { id, reference } };
  }

  private async observeUnit(container: string, failures: readonly FailurePattern[]): Promise<ContainerState> {
    const unit = `${container}.service`;
    const answer = await this.ask(scriptCommand('machine-unit-state', container));
    if (answer === undefined)
      return { isRunning: false, reason: `machine ${this.machine.name} does not run`, cause: 'missing' };
    const { code, stdout, stderr: log } = answer;
    if (code !== 0) throw new AgentError(`systemd does not answer: ${log.trim()}`);
    return {
      ...parseUnitState(unit, answer, failures),
      ...omitUndefined({ systemDisk: parseSystemDisk(stdout) }),
    };
  }

  /**
   * Runs `command`. Returns undefined when the machine is off or gone.
   * @throws AgentError when a running machine does not answer, since its services may still be up
   */
  private async ask(command: string): Promise<CommandResult | undefined> {
    try {
      return await this.machine.exec(command);
    } catch (error) {
      if (!(error instanceof AgentError) || (await this.machine.runs())) throw error;
      return undefined;
    }
  }
}

/** Reads the output of machine-unit-state.sh. */
function parseUnitState(
  unit: string,
  { stdout, stderr: log }: CommandResult,
  failures: readonly FailurePattern[],
): ContainerState {
  const state = new Map(stdout.split('\n').map((line) => line.split('=', 2) as [string, string]));
  const restarts = state.get('NRestarts') ?? '0';
  if (AT_WORK.includes(state.get('ActiveState') ?? '')) {
    const reason = restarts === '0' ? undefined : (failedStartIn(log, failures) ?? startFailure(log, state));
    if (reason === undefined) return { isRunning: true };
    return { isRunning: true, reason: `${unit} keeps restarting: ${reason}`, cause: 'crashing' };
  }
  const words = reasonIn(log, failures) ?? lastLines(log);
  const status = `${state.get('ActiveState') ?? 'gone'}, ${state.get('SubState') ?? ''}`;
  const reason = `${unit} does not run (${status}; exit code ${state.get('ExecMainStatus') ?? 'unknown'})${words === '' ? '' : `: ${words}`}`;
  return { isRunning: false, reason, ...omitUndefined({ cause: findCause(state) }) };
}

/** Tells from the properties of a unit that is not active why starting it would not help. */
function findCause(state: ReadonlyMap<string, string>): ContainerState['cause'] {
  if (state.get('LoadState') === 'not-found') return 'missing';
  if (state.get('ActiveState') !== 'activating') return undefined;
  return state.get('NRestarts') === '0' && state.get('SubState') !== 'auto-restart' ? 'starting' : 'crashing';
}

/** Finds Docker's last error in starting the container, if the current start may still fail too. */
function startFailure(log: string, state: ReadonlyMap<string, string>): string | undefined {
  if (!START_FAILURE_CODES.includes(Number(state.get('LastStatus')))) return undefined;
  return Number(state.get('UpSeconds')) > START_FAILURE_SECONDS ? undefined : lastLines(log);
}

/** Returns the last lines of a log, without repeats and without noise from the unit's other commands. */
function lastLines(log: string): string {
  const lines = log
    .split('\n')
    .filter((line) => line !== '' && !CLIENT_ASIDE.test(line) && !UNIT_ASIDE.test(line));
  return [...new Set(lines.slice(-3))].join(' | ');
}
