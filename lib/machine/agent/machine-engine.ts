import { AgentError, CLIENT_ASIDE, CommandResult, Engine, LogQuery } from '../../rollout/agent/engine';
import { failedStartIn, reasonIn } from '../../rollout/agent/reason';
import { IMachine } from './machine';
import { defined } from '../../core/model/options';
import { FailurePattern } from '../../core/model/service';
import { shellWord } from '../../core/node/container-options';

/** Most journal lines to search. */
const MOST_LINES = 500;
/** How long the reason of a failure still counts after the service has restarted. */
const RECENT_SECONDS = 60;
/** Lines of the unit's clean-up commands that found nothing. They are only left out of a reason. */
const UNIT_ASIDE = /^tail: |No such container/;
/** Exit codes by which `docker run` says that the container has not started. */
const REFUSALS = [125, 126, 127];
/** How long a busy engine may take to refuse a container. The unit is active meanwhile. */
const REFUSAL_SECONDS = 10;
/** States of a unit whose container runs, or is about to. */
const AT_WORK: readonly string[] = ['active', 'reloading'];
const PROPERTIES = [
  'ActiveState',
  'SubState',
  'NRestarts',
  'ExecMainStatus',
  'ExecMainStartTimestampMonotonic',
];

/** The Docker engine of a machine. Its containers start and end with their systemd units. */
export class MachineEngine extends Engine {
  public constructor(private readonly machine: IMachine) {
    super();
  }

  public override run(
    args: readonly string[],
    input?: string | Buffer,
    limitSeconds?: number,
  ): Promise<CommandResult> {
    return this.machine.exec(['docker', ...args].map(shellWord).join(' '), {
      ...(input === undefined ? {} : { input }),
      ...(limitSeconds === undefined ? {} : { limitSeconds }),
    });
  }

  public override confide(
    container: string,
    command: readonly string[],
    limitSeconds?: number,
  ): Promise<CommandResult> {
    const script = `exec ${['docker', 'exec', container, ...command].map(shellWord).join(' ')} </dev/null\n`;
    return this.machine.exec('sh', { input: script, isConfidential: true, ...defined({ limitSeconds }) });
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
    return (
      this.machine.attach?.(words.map(shellWord).join(' '), hasTerminal) ?? super.attach(container, command)
    );
  }

  /** Does nothing to a unit that systemd has started again by itself. */
  public override async revive(container: string): Promise<void> {
    const { code, stderr } = await this.machine.exec(`systemctl start ${shellWord(`${container}.service`)}`);
    if (code !== 0) throw new AgentError(`${container} cannot be started: ${stderr.trim()}`);
  }

  /** Reads the journal, since a container's own log goes with it. */
  public override async logOf(
    container: string,
    { sinceSeconds, lines }: LogQuery,
  ): Promise<readonly string[]> {
    const words = [
      ...['journalctl', `--unit=${container}.service`, `--lines=${lines}`, '--output=short-iso-precise'],
      ...['--utc', '--no-hostname', '--no-pager', '--quiet'],
      ...(sinceSeconds === undefined ? [] : [`--since=-${sinceSeconds}s`]),
    ];
    const script = `exec ${words.map(shellWord).join(' ')}\n`;
    const { code, stdout, stderr } = await this.machine.exec('sh', { input: script, isConfidential: true });
    if (code !== 0) throw new AgentError(`the log of ${container} cannot be read: ${stderr.trim()}`);
    // A long answer loses its beginning, and a message may have several lines.
    return stdout.split('\n').filter((line) => /^\d{4}-\d\d-\d\dT/.test(line));
  }

  /**
   * Explains from the journal why the unit of `container` is down or keeps restarting.
   * Returns undefined while the unit runs.
   * @throws AgentError when the machine does not tell
   */
  public override async whyDown(
    container: string,
    failures: readonly FailurePattern[] = [],
  ): Promise<string | undefined> {
    const unit = `${container}.service`;
    const answer = await this.ask(stateOf(container));
    if (answer === undefined) return `machine ${this.machine.name} does not run`;
    const { code, stdout, stderr: log } = answer;
    if (code !== 0) throw new AgentError(`systemd does not answer: ${log.trim()}`);
    const state = new Map(stdout.split('\n').map((line) => line.split('=', 2) as [string, string]));
    const restarts = state.get('NRestarts') ?? '0';
    if (AT_WORK.includes(state.get('ActiveState') ?? '')) {
      const reason = restarts === '0' ? undefined : (failedStartIn(log, failures) ?? refusal(log, state));
      return reason === undefined ? undefined : `${unit} ends again and again: ${reason}`;
    }
    const words = reasonIn(log, failures) ?? lastWords(log);
    const status = `${state.get('ActiveState') ?? 'gone'}, ${state.get('SubState') ?? ''}`;
    return `${unit} does not run (${status}; exit code ${state.get('ExecMainStatus') ?? 'unknown'})${words === '' ? '' : `: ${words}`}`;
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

/** Finds the engine's last refusal of the container, if the current start may still be refused too. */
function refusal(log: string, state: ReadonlyMap<string, string>): string | undefined {
  if (!REFUSALS.includes(Number(state.get('LastStatus')))) return undefined;
  return Number(state.get('UpSeconds')) > REFUSAL_SECONDS ? undefined : lastWords(log);
}

/** Returns the last lines of a log, without repeats and without noise from the unit's other commands. */
function lastWords(log: string): string {
  const lines = log
    .split('\n')
    .filter((line) => line !== '' && !CLIENT_ASIDE.test(line) && !UNIT_ASIDE.test(line));
  return [...new Set(lines.slice(-3))].join(' | ');
}

/**
 * Builds a shell command that prints the state of a container's unit, and the log of its last ended run.
 * The log goes to standard error, so that truncating it never cuts off the state.
 */
function stateOf(container: string): string {
  const unit = `${container}.service`;
  return [
    // Asks once: a unit that restarts may be in another state at the next question.
    `shown=$(systemctl show ${unit} --property=${PROPERTIES.join()}) || exit`,
    'echo "$shown"',
    'value() { echo "$shown" | sed -n "s/^$1=//p"; }',
    // Uses the time since boot, because time zone names such as CST are ambiguous.
    'started=$(value ExecMainStartTimestampMonotonic)',
    'seconds=$(($(cut -d. -f1 /proc/uptime) - started / 1000000))',
    'echo "UpSeconds=$seconds"',
    'state=$(value ActiveState)',
    `[ "$state $(value NRestarts)" != 'active 0' ] || exit 0`,
    'set --',
    // Skips the current run. It has not failed, but may log alerts about other hosts.
    'if [ "$state" = active ]; then',
    // The journal refuses an end before the beginning.
    `  [ "$seconds" -lt ${RECENT_SECONDS} ] || exit 0`,
    `  set -- --since=-${RECENT_SECONDS}s --until="-$seconds"s`,
    // A new start resets the unit's exit code. The journal keeps that of the last failed run.
    `  journalctl UNIT=${unit} COMMAND=ExecStart --boot --since=-${RECENT_SECONDS}s --lines=1 --output=export |`,
    '    sed -n "s/^EXIT_STATUS=/LastStatus=/p"',
    'fi',
    // The identifier filters out systemd's own messages, which would drown the reason.
    `journalctl --unit=${unit} --identifier=${container} --boot --output=cat --no-pager --lines=${MOST_LINES} "$@" >&2`,
  ].join('\n');
}
