import { createHash } from 'node:crypto';
import { defined } from '../../core/model/options';
import { SCRIPTS_DIRECTORY, SECRETS_DIRECTORY, ServiceCommand } from '../../core/model/service';
import { Effect, IServiceControl, MayStop, PutChange, ReadyQuery, ServiceState } from '../rules/control';
import { Copy, copyInto } from './copies';
import { AgentError, CommandResult, Engine, lastLine, pause, TIMED_OUT } from './engine';
import { DeclaredSecret, DeclaredService, UNKNOWN } from './request';

/** How long a new container may take until its entry point has put the first files in place. */
const START_TIMEOUT_SECONDS = 60;
/** Default time limit of a command that only asks. */
const ASK_SECONDS = 180;
/** Default time limit of a command that moves or imports data. */
export const WORK_SECONDS = 3600;
/** Answers of `mayStop` by its exit code: 124 is that of `timeout`, and of the engine's own limit. */
const MAY_STOP_ANSWERS: Readonly<Record<number, 'not-yet' | 'unknown'>> = {
  75: 'not-yet',
  69: 'unknown',
  124: 'unknown',
};

/** Lists what `install-files` has put in place and the software has not read. Exists during a delivery. */
export const UNAPPLIED = '/run/brokers/unapplied';
/** Folders of a container with files whose check is to come: as they are delivered, and with secrets as they would be installed. */
const STAGED = '/etc/brokers/staged';
const RENDERED = '/run/brokers/staged';
const MARKER = '@@secret';
/** Exists once the entry point has put the first files in place. */
const STARTED = '/run/brokers/started';
/** Waits 2 s for that, in the container: the engine works longer for each command than this does. */
const AWAIT_STARTED = `for i in $(seq 40); do [ ! -e ${STARTED} ] || break; sleep 0.05; done; [ -e ${STARTED} ] || exit 1`;

/** Prints `x` for each sum that fails and `.` for the others. Thousands of paths would not fit an answer. */
const FAILED_LINES = `sed -e 's/.*: OK$/./' -e t -e 's/.*/x/' | tr -d '\\n'`;
/** Compares files with the sums on standard input. Removes the files and secrets that a killed check left. */
const COMPARE = `rm -rf ${STAGED} ${RENDERED}; [ ! -e ${UNAPPLIED} ] || echo unapplied; sha256sum -c - 2>/dev/null | ${FAILED_LINES}`;

/** Paths of what differs in a container, and whether an earlier delivery was not acted on. */
interface Difference {
  readonly paths: ReadonlySet<string>;
  readonly unapplied: boolean;
}

/** How a service stands, for people. */
export interface ServiceStatus {
  /** Why it does not serve; absent while it does. */
  readonly problem?: string;
  /** When its container was started, as ISO 8601; absent where there is none. */
  readonly since?: string;
  /** Software, release and role, as it tells. */
  readonly description?: string;
  /** Digest of the files and scripts that are there; absent where nobody can look. */
  readonly configuration?: string;
  /** Paths of those that are not as declared. */
  readonly differing: readonly string[];
}

/**
 * One service on one host, as its container: what is delivered to it and asked of it is the same wherever that runs. How it is made,
 * started and stopped is the platform's.
 */
export abstract class ContainerService implements IServiceControl {
  public readonly name: string;
  protected readonly delivered: readonly Copy[];
  protected readonly scripts: readonly Copy[];
  protected readonly secrets: readonly (Copy & DeclaredSecret)[];
  /** Scripts, files and secrets together. */
  protected readonly copies: readonly Copy[];
  /** Whether another image comes, of which the software that runs knows nothing. */
  protected imageDiffers = false;

  protected constructor(
    protected readonly engine: Engine,
    protected readonly container: string,
    protected readonly declared: DeclaredService,
  ) {
    this.name = declared.name;
    this.delivered = declared.files.map(({ deliveredTo: to, text }) => ({ to, text, mode: 0o644 }));
    this.scripts = declared.scripts.map(({ name, text }) => ({
      to: `${SCRIPTS_DIRECTORY}/${name}`,
      text,
      mode: 0o755,
    }));
    this.secrets = declared.secrets.map((secret) => ({
      ...secret,
      to: `${SECRETS_DIRECTORY}/${secret.name}`,
      text: secret.value,
      mode: 0o400,
    }));
    this.copies = [...this.scripts, ...this.delivered, ...this.secrets];
  }

  public abstract inspect(): Promise<ServiceState>;
  public abstract restart(): Promise<void>;
  public abstract replace(): Promise<void>;
  public abstract stop(): Promise<void>;

  public async check(): Promise<string> {
    const { upgrade, check } = this.declared.operations;
    if (this.imageDiffers)
      return upgrade === undefined ? '' : this.requireAnswer(upgrade, this.limit('upgrade'));
    if (check === undefined) return '';
    const staged = this.copies.map((copy) => ({
      ...copy,
      to: STAGED + copy.to,
    }));
    const script = `trap 'rm -rf ${STAGED} ${RENDERED}' EXIT
      rm -rf ${RENDERED}
      ${STAGED}${SCRIPTS_DIRECTORY}/install-files --into ${RENDERED} ${STAGED} || exit
      ${STAGED}"$@" ${RENDERED}`;
    await copyInto(this.engine, this.container, staged);
    await this.requireAnswer(['sh', '-c', script, 'check', ...check], this.limit('check'));
    return '';
  }

  public async put(): Promise<readonly PutChange[]> {
    const { paths } = await this.differing();
    const notes = this.secrets
      .filter(({ to }) => paths.has(to))
      .map(({ onChange, to }) => `${onChange === 'full-stop' ? 'restart' : onChange} ${to}\n`);
    // Noted first, so that one that ends half-way is repeated.
    await this.note(notes.join(''));
    const changed = this.copies.filter(({ to }) => paths.has(to));
    await copyInto(this.engine, this.container, changed);
    const installed = await this.exec([`${SCRIPTS_DIRECTORY}/install-files`]);
    if (installed.code !== 0)
      throw new AgentError(`files cannot be put in place: ${lastLine(installed.stderr)}`);
    return installed.stdout
      .split('\n')
      .filter((line) => line !== '')
      .map(changeIn);
  }

  public async reload(): Promise<void> {
    const { reload } = this.declared.operations;
    if (reload === undefined) return;
    const answer = await this.exec(reload, { limitSeconds: this.limit('reload', WORK_SECONDS) });
    if (answer.code !== 0) throw new AgentError(`reload failed: ${lastLine(answer.stderr)}`);
  }

  public async settled(): Promise<void> {
    await this.engine.require(
      ['exec', this.container, 'rm', '-f', UNAPPLIED],
      'what was delivered cannot be noted',
    );
  }

  public async ready(query: ReadyQuery): Promise<string | undefined> {
    try {
      return await this.askReady(query);
    } catch (error) {
      // An engine that is busy, or starts again, is waited for as a service is.
      if (error instanceof AgentError) return error.message;
      throw error;
    }
  }

  private async askReady({ without, waitSeconds, explain = false }: ReadyQuery): Promise<string | undefined> {
    const answer = await this.exec(
      [
        ...this.declared.operations.ready,
        ...(waitSeconds === undefined ? [] : ['--wait', String(waitSeconds)]),
        ...(explain ? ['--explain'] : []),
        ...without.flatMap((host) => ['--without', host]),
      ],
      { limitSeconds: this.limit('ready') },
    );
    if (answer.code === 0) return undefined;
    const down = await this.downReason();
    if (down !== undefined) return down;
    // Its scripts may be there before what they read.
    return (await this.isStarted()) ? lastLine(answer.stderr) : 'is starting';
  }

  public async mayStop(): Promise<MayStop> {
    const { mayStop } = this.declared.operations;
    if (mayStop === undefined) return { answer: 'yes' };
    const { code, stderr } = await this.exec(mayStop, { limitSeconds: this.limit('mayStop') });
    if (code === 0) return { answer: 'yes' };
    // The engine's word on a container that has ended meanwhile, or on itself, is not the script's.
    if ((await this.downReason()) !== undefined) return { answer: 'yes' };
    return { answer: MAY_STOP_ANSWERS[code] ?? 'no', reason: lastLine(stderr) };
  }

  public async beforeStop(): Promise<void> {
    const { beforeStop } = this.declared.operations;
    if (beforeStop === undefined) return;
    await this.note(`restart ${this.name}\n`);
    await this.requireAnswer(beforeStop, this.limit('beforeStop', WORK_SECONDS));
  }

  public async leads(): Promise<boolean> {
    const { leads } = this.declared.operations;
    return leads !== undefined && (await this.exec(leads, { limitSeconds: this.limit('leads') })).code === 0;
  }

  public async whyDown(): Promise<string | undefined> {
    try {
      return await this.downReason();
    } catch (error) {
      // Nobody knows then, and `ready` says so.
      if (error instanceof AgentError) return undefined;
      throw error;
    }
  }

  /**
   * How it stands, with all reasons. Changes nothing.
   * @param without hosts that are down, which is told of them and not of this one
   */
  public async status(without: readonly string[]): Promise<ServiceStatus> {
    const [problem, since] = await Promise.all([
      this.ready({ without, explain: true }),
      this.engine.inspect(this.container, '{{.State.StartedAt}}').catch(() => undefined),
    ]);
    const { describe } = this.declared.operations;
    const described = describe === undefined ? undefined : await this.told(describe);
    // What is not known here, such as the address of something that Terraform makes, cannot be compared.
    const copies = [...this.delivered, ...this.scripts].filter(({ text }) => !text.includes(UNKNOWN));
    const listed = await this.told(['sha256sum', ...copies.map(({ to }) => to)]);
    const sums = listed?.split('\n') ?? [];
    const differing = copies.filter(({ to, text }) => !sums.includes(sumOf(to, text))).map(({ to }) => to);
    return {
      ...defined({ problem, since, description: described }),
      ...(listed === undefined ? {} : { configuration: digestOfText(listed).slice(0, 8) }),
      differing: listed === undefined ? [] : differing,
    };
  }

  /** What `command` prints; undefined when it fails. */
  private async told(command: readonly string[]): Promise<string | undefined> {
    const { code, stdout } = await this.exec(command, { limitSeconds: this.limit('describe') });
    return code === 0 ? stdout.trim() : undefined;
  }

  /** Runs `command`, which its own limits end. @throws AgentError with its last line when it fails */
  public async requireAnswer(command: readonly string[], limitSeconds: number): Promise<string> {
    const answer = await this.exec(command, { limitSeconds });
    if (answer.code !== 0) throw new AgentError(lastLine(answer.stderr) || lastLine(answer.stdout));
    return answer.stdout.trim();
  }

  private limit(command: ServiceCommand, seconds = ASK_SECONDS): number {
    return this.declared.operations.limitSeconds?.[command] ?? seconds;
  }

  private downReason(): Promise<string | undefined> {
    return this.engine.whyDown(this.container, this.declared.operations.failures);
  }

  private exec(
    command: readonly string[],
    options: { readonly input?: string; readonly limitSeconds?: number } = {},
  ): Promise<CommandResult> {
    return this.engine.exec(this.container, command, options);
  }

  /**
   * How a container that runs stands, once it has what asks for nothing.
   * @param settings names of those that differ
   */
  protected async inspectRunning(settings: readonly string[]): Promise<ServiceState> {
    const found = await this.differingOnceStarted();
    if (found === undefined) return { presence: 'down', settings, current: false, fullStop: [] };
    const differing = await this.putQuietly(found);
    const fullStop = this.secrets
      .filter(({ onChange, to }) => onChange === 'full-stop' && differing.paths.has(to))
      .map(({ name }) => name);
    return {
      presence: 'running',
      settings,
      current: differing.paths.size === 0 && !differing.unapplied,
      fullStop,
    };
  }

  /**
   * Output of `script`, as soon as the entry point has put the files in place; undefined for a container that ends again and again.
   * @throws AgentError when nothing can be run in it in time: what it does for others may go on all the same
   */
  private async onceStarted(script = 'true', input?: string): Promise<string | undefined> {
    const deadline = Date.now() + START_TIMEOUT_SECONDS * 1000;
    for (;;) {
      const command = ['sh', '-c', `${AWAIT_STARTED}; ${script}`];
      const { code, stdout, stderr } = await this.exec(command, defined({ input }));
      if (code === TIMED_OUT) throw new AgentError(`its container does not answer: ${lastLine(stderr)}`);
      if ((await this.downReason()) !== undefined) return undefined;
      if (code === 0) return stdout;
      if (Date.now() > deadline) return undefined;
      await pause(100);
    }
  }

  private async isStarted(): Promise<boolean> {
    return (await this.exec(['test', '-e', STARTED])).code === 0;
  }

  protected async awaitStart(): Promise<void> {
    if ((await this.onceStarted()) !== undefined) return;
    const why = await this.downReason();
    throw new AgentError(why ?? `its files are not in place after ${START_TIMEOUT_SECONDS} s`);
  }

  /**
   * Brings what asks for nothing: scripts, and files that only they read, such as the list of members. Those that are to be
   * asked about a change know of it before it comes. Resolves to what differs after it.
   */
  private async putQuietly({ paths, unapplied }: Difference): Promise<Difference> {
    const quiet = this.declared.files.flatMap(({ path, deliveredTo, onChange, text }) => {
      const rendered = path === deliveredTo || path === '/etc/hosts' || text.includes(MARKER);
      if (onChange !== 'none' || rendered || !paths.has(deliveredTo)) return [];
      return [path, deliveredTo].map((to) => ({ to, text, mode: 0o644 }));
    });
    const scripts = this.scripts.filter(({ to }) => paths.has(to));
    const copies = [...scripts, ...quiet];
    await copyInto(this.engine, this.container, copies);
    return { paths: new Set([...paths].filter((path) => !copies.some(({ to }) => to === path))), unapplied };
  }

  private async note(lines: string): Promise<void> {
    const noted = await this.exec(['sh', '-c', `mkdir -p /run/brokers && cat >>${UNAPPLIED}`], {
      input: lines,
    });
    if (noted.code !== 0)
      throw new AgentError(`what is delivered cannot be noted: ${lastLine(noted.stderr)}`);
  }

  private async differing(): Promise<Difference> {
    const answer = await this.exec(['sh', '-c', COMPARE], { input: this.sums() });
    if (answer.code !== 0) throw new AgentError(`its files cannot be compared: ${lastLine(answer.stderr)}`);
    return differenceIn(answer.stdout, this.copies);
  }

  private async differingOnceStarted(): Promise<Difference | undefined> {
    const printed = await this.onceStarted(COMPARE, this.sums());
    return printed === undefined ? undefined : differenceIn(printed, this.copies);
  }

  /** Lines of `sha256sum` for all that is declared. */
  private sums(): string {
    return this.copies.map(({ to, text }) => `${sumOf(to, text)}\n`).join('');
  }
}

/** Reads the answer of `COMPARE` to the sums of `copies`. */
function differenceIn(printed: string, copies: readonly Copy[]): Difference {
  const lines = printed.split('\n');
  const failed = copies.filter((_, index) => lines.at(-1)?.[index] === 'x');
  return { paths: new Set(failed.map(({ to }) => to)), unapplied: lines.includes('unapplied') };
}

/** The line of `sha256sum` for a file with `text`. */
function sumOf(path: string, text: string): string {
  return `${digestOfText(text)}  ${path}`;
}

function digestOfText(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** A line of `install-files`, e.g. `reload /etc/app.conf`. */
function changeIn(line: string): PutChange {
  const [, effect = 'restart', path = line] = /^(none|reload|restart) (.*)$/.exec(line) ?? [];
  return { effect: effect as Effect, path };
}
