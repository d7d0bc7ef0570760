import { omitUndefined } from '../../../core/model/options/options';
import { choosePauseForQuota } from '../../rules/command-quota';
import { Fault, ReadyQuery } from '../../rules/control';
import { AgentError, problemOf } from '../agent-error';
import { CommandResult, lastLine, LIMIT_SECONDS, pause, TIMED_OUT } from '../engine/engine';
import { inlineScript } from '../engine/inline-script';
import { parseCauses } from '../health/causes';
import { findExpiredForPeers } from '../health/certificate-dates';
import { execScript, OTHER_ARCHIVE, STARTED_MARKER_PATH, withOwnScripts } from './own-scripts';
import { readyCommand } from './ready-command';
import { hasTimedOut, ReadyTimeout } from './ready-timeout';
import { ASK_SECONDS, Container } from './service-command';

/** Minimum time that a new container gets until its entry point has put the first files in place. */
export const START_TIMEOUT_SECONDS = 60;
/** How long one command waits for the marker file before the agent checks that the container still runs. */
const AWAIT_SECONDS = 2;
/** See `ServiceOperations.ready`. */
const OUT_OF_SERVICE = 77;
const UNEXPLAINED_FAULT: Fault = { causes: [], isOutOfService: false };

/** Follows the start of a service, and remembers its last known state for the report of a timeout. */
export class ServiceStartup {
  /** Works as `IServiceControl.fault`. */
  public fault: Fault | undefined;
  private lastState = 'has not answered a health check yet';
  private timeouts = 0;

  public constructor(
    private readonly service: Container,
    private readonly timeout: ReadyTimeout,
  ) {}

  /** Forgets the state from before a restart. */
  public reset(): void {
    this.lastState = 'is starting';
  }

  /** Runs a command in the container, with a limit of at least the group's `readyTimeoutSeconds`. */
  public exec(
    command: readonly string[],
    options: { readonly input?: string; readonly limitSeconds?: number } = {},
  ): Promise<CommandResult> {
    return this.timeout.run(
      options.limitSeconds ?? LIMIT_SECONDS,
      (limitSeconds) => execScript(this.service, command, { ...options, limitSeconds }),
      this.lastState,
    );
  }

  /** Works as `IServiceControl.ready`. Waits for a busy or restarting engine as for a service. */
  public async ready(query: ReadyQuery): Promise<string | undefined> {
    const { engine, container, declared } = this.service;
    const first = declared.operations.limitSeconds?.ready ?? ASK_SECONDS;
    // One stuck check must not use up a long wait, but slow checks must be able to finish.
    const { retrySeconds = 0 } = query;
    const limitSeconds = Math.min(first * 2 ** this.timeouts, this.timeout.extend(first)) + retrySeconds;
    const command = readyCommand(declared, query);
    const started = Date.now();
    try {
      const answer = await withOwnScripts(this.service, command, (words) =>
        retrySeconds === 0
          ? engine.exec(container, words, { limitSeconds })
          : engine.execWithRetries(container, words, {
              retrySeconds,
              finalCodes: [OUT_OF_SERVICE, OTHER_ARCHIVE],
              limitSeconds,
            }),
      );
      // The previous fault holds until here, since progress is measured during a long check.
      this.fault = UNEXPLAINED_FAULT;
      if (hasTimedOut(answer, started, limitSeconds)) {
        this.timeouts++;
        return `its health check did not answer within ${limitSeconds} s; last known state: ${this.lastState}`;
      }
      const reason = answer.code === 0 ? undefined : await this.whyNotReady(answer, query);
      if (reason === undefined) this.fault = undefined;
      this.lastState = reason ?? 'healthy';
      return reason;
    } catch (error) {
      this.fault = UNEXPLAINED_FAULT;
      return `${problemOf(error)}; last known state: ${this.lastState}`;
    }
  }

  /**
   * Runs `then` once the entry point has installed the files, and returns its output.
   * Returns undefined for a container that keeps crashing, or does not start in time.
   * @throws AgentError when the container runs no command in time; it may still be handling clients
   */
  public async onceStarted(then: readonly string[] = [], input?: string): Promise<string | undefined> {
    const began = Date.now();
    const deadline = began + this.timeout.extend(START_TIMEOUT_SECONDS) * 1000;
    for (;;) {
      const command = inlineScript(
        'rollout-once-started',
        STARTED_MARKER_PATH,
        String(AWAIT_SECONDS),
        ...then,
      );
      const { code, stdout, stderr } = await this.exec(command, omitUndefined({ input }));
      if (code === TIMED_OUT) throw new AgentError(`its container does not answer: ${lastLine(stderr)}`);
      if ((await this.whyDown()) !== undefined) return undefined;
      if (code === 0) return stdout;
      if (Date.now() > deadline) return undefined;
      // The command has waited too, so the first seconds need no pause.
      const forQuota = choosePauseForQuota(Date.now() - began, 2) - AWAIT_SECONDS * 1000;
      await pause(Math.max(100, this.service.engine.hasCommandQuota ? forQuota : 0));
    }
  }

  /** Waits for the files of a container that was just started. @throws AgentError with its state */
  public async awaitStart(): Promise<void> {
    this.reset();
    if ((await this.onceStarted()) !== undefined) return;
    const seconds = this.timeout.extend(START_TIMEOUT_SECONDS);
    const late = `its container runs, but its files are still not installed after ${seconds} s`;
    throw new AgentError((await this.whyDown()) ?? this.timeout.explain(late, seconds));
  }

  public async isStarted(): Promise<boolean> {
    return (await this.exec(['test', '-e', STARTED_MARKER_PATH])).code === 0;
  }

  /** @throws AgentError when the engine does not answer */
  public whyDown(): Promise<string | undefined> {
    const { engine, container, declared } = this.service;
    return engine.whyDown(container, declared.operations.failures);
  }

  private async whyNotReady({ code, stderr }: CommandResult, { waitSeconds }: ReadyQuery): Promise<string> {
    const down = await this.whyDown();
    if (down !== undefined) {
      this.fault = { ...UNEXPLAINED_FAULT, causes: [{ name: 'crashing' }] };
      return down;
    }
    // A unit is active a moment before it has created its container.
    if (stderr.includes(`No such container: ${this.service.container}`)) return 'is starting';
    // The scripts may be in place before the files that they read.
    if (!(await this.isStarted())) return 'is starting';
    // Checks that wait are repeated often, and a last one follows them.
    const expired = waitSeconds === undefined ? await findExpiredForPeers(this.service) : undefined;
    if (expired !== undefined) {
      this.fault = { ...UNEXPLAINED_FAULT, causes: [{ name: 'certificate-expired' }] };
      return `${expired} has expired, and must be renewed`;
    }
    this.fault = { causes: parseCauses(stderr), isOutOfService: code === OUT_OF_SERVICE };
    return lastLine(stderr);
  }
}
