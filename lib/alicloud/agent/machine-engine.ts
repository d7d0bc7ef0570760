import { AgentError, CommandResult, Engine } from '../../rollout/agent/engine';
import { failedStartIn, reasonIn } from '../../rollout/agent/reason';
import { Machine } from './machine';
import { FailurePattern } from '../../core/model/service';
import { shellWord } from '../../core/node/container-options';

/** Most lines of a journal that are looked through. */
const MOST_LINES = 500;
/** How long ago a service that runs again may have ended for its reason to count. */
const RECENT_SECONDS = 60;
/** Words that are no reason: warnings of the engine, and commands that clean up where there is nothing. */
const ASIDE = /^WARNING: |^tail: |No such container|^(?:Run|See) 'docker /;
/** How long a busy engine may take until it refuses a container: its unit is active meanwhile. */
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

/** The Docker engine of an instance, whose containers are made by units of systemd and end with these. */
export class MachineEngine extends Engine {
  public constructor(private readonly machine: Machine) {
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

  /**
   * Why the unit of `container` does not run, or ends again and again, by its journal; undefined while it runs.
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
      const reason =
        restarts === '0'
          ? undefined
          : (failedStartIn(log, failures) ?? refusal(log, Number(state.get('UpSeconds'))));
      return reason === undefined ? undefined : `${unit} ends again and again: ${reason}`;
    }
    const words = reasonIn(log, failures) ?? lastWords(log);
    const status = `${state.get('ActiveState') ?? 'gone'}, ${state.get('SubState') ?? ''}`;
    return `${unit} does not run (${status}; exit code ${state.get('ExecMainStatus') ?? 'unknown'})${words === '' ? '' : `: ${words}`}`;
  }

  /**
   * Undefined when the machine is off, or not there any more.
   * @throws AgentError when it runs and does not answer: its services must not be taken for down because of that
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

/** Why the engine has refused the container before, where it may be about to do so again. */
function refusal(log: string, upSeconds: number): string | undefined {
  if (upSeconds > REFUSAL_SECONDS) return undefined;
  const refusals = log.split('\n').filter((line) => line.startsWith('docker: Error'));
  return refusals.at(-1);
}

/** Last lines of a log, but for what each start says again, and for what the commands around the container say. */
function lastWords(log: string): string {
  const lines = log.split('\n').filter((line) => line !== '' && !ASIDE.test(line));
  return [...new Set(lines.slice(-3))].join(' | ');
}

/**
 * Shell command that prints the state of a container's unit, and what the service that ended last has said on standard error: of a long
 * log the beginning is cut off, and none of the state.
 */
function stateOf(container: string): string {
  const unit = `${container}.service`;
  return [
    // Asks once: a unit that restarts may be in another state at the next question.
    `shown=$(systemctl show ${unit} --property=${PROPERTIES.join()}) || exit`,
    'echo "$shown"',
    'value() { echo "$shown" | sed -n "s/^$1=//p"; }',
    // By the clock that both count from the boot, since names of time zones such as CST mean several.
    'started=$(value ExecMainStartTimestampMonotonic)',
    'seconds=$(($(cut -d. -f1 /proc/uptime) - started / 1000000))',
    'echo "UpSeconds=$seconds"',
    'state=$(value ActiveState)',
    `[ "$state $(value NRestarts)" != 'active 0' ] || exit 0`,
    'set --',
    // What runs now may be alarmed by others, and has not ended.
    'if [ "$state" = active ]; then',
    // The journal refuses an end before the beginning.
    `  [ "$seconds" -lt ${RECENT_SECONDS} ] || exit 0`,
    `  set -- --since=-${RECENT_SECONDS}s --until="-$seconds"s`,
    'fi',
    // By name without what systemd says of it, which would drown the reason.
    `journalctl --unit=${unit} --identifier=${container} --boot --output=cat --no-pager --lines=${MOST_LINES} "$@" >&2`,
  ].join('\n');
}
