import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ISOLATE_CLIENT } from '../../core/node/docker-client';
import { execOrThrow, scriptCommand } from '../../machine/agent/commands';
import { IMachine, MachineCommandOptions } from '../../machine/agent/machine';
import { UnreachableMachineError } from '../../machine/agent/pool/pool';
import { AgentError } from '../../rollout/agent/agent-error';
import { CommandResult, LIMIT_SECONDS } from '../../rollout/agent/engine/engine';
import { RollOutIo } from '../../rollout/rules/control';
import { AfterMarker, attachSsh } from './attach';
import { SSH_FAILURE_CODE, SshClient } from './client';
import { startSsh } from './process';
import { Session } from './session';

/** How long to wait for a lost connection to come back. */
const RECONNECT_SECONDS = 60;
/**
 * The pauses after the first failed connections in a row, and after each later one. `ufw limit` rejects the
 * sixth connection within 30 s, and counts a rejected one twice. So it never ends a block unless connections
 * are more than 10 s apart.
 */
const FIRST_RETRY_SECONDS = [2, 6];
const RETRY_SECONDS = 11;
const MAX_ATTEMPTS = 5;
/** A connection that lasts this long works. A gateway may end many of them during a long command. */
const STABLE_SECONDS = 60;
/**
 * A session holds its input in the machine's memory. Larger input, such as a dump, is streamed separately.
 */
const MAX_SEALED_BYTES = 16 * 1024 * 1024;

/** A machine that is reached by SSH. Its commands continue if the connection is lost and restored. */
export class SshMachine implements IMachine {
  public readonly name: string;
  private isClosed = false;
  private session: Session | undefined;
  private opening: Promise<Session> | undefined;
  private failure: { error: UnreachableMachineError; connections: number; retryAt: number } | undefined;

  public constructor(
    private readonly client: SshClient,
    private readonly io: RollOutIo,
  ) {
    this.name = client.login;
  }

  public async connect(): Promise<void> {
    await this.ensureSession();
  }

  public exec(command: string, options: MachineCommandOptions = {}): Promise<CommandResult> {
    const { input = '', limitSeconds = LIMIT_SECONDS } = options;
    if (input.length > MAX_SEALED_BYTES) return this.feed(command, () => Readable.from(input), limitSeconds);
    const job = { ...options, id: randomUUID(), command };
    return this.runWithReconnect((session) => session.run(job), limitSeconds);
  }

  /** Runs an idempotent command on a stream, without extra encryption. Restarts if the connection is lost. */
  public feed(command: string, input: () => Readable, limitSeconds: number): Promise<CommandResult> {
    return this.runWithReconnect(async () => {
      const { path, marker } = await this.store('timeout', String(limitSeconds), 'sh', '-c', command);
      const { child, ended } = startSsh(this.client.argumentsFor(path));
      let stdout = '';
      child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
      const source = input();
      source.pipe(child.stdin);
      const { code, stderr } = await ended.finally(() => source.destroy());
      if (code === null || code === SSH_FAILURE_CODE) return undefined;
      if (!stdout.includes(marker)) throw this.client.failure(code, stderr);
      const sliceAfterMarker = (text: string): string => text.split(marker).slice(1).join(marker);
      return { code, stdout: sliceAfterMarker(stdout), stderr: sliceAfterMarker(stderr) };
    });
  }

  /** Writes the output of an idempotent command to a local file. Restarts if the connection is lost. */
  public download(command: string, file: string, limitSeconds: number): Promise<CommandResult> {
    return this.runWithReconnect(async () => {
      const { path, marker } = await this.store('timeout', String(limitSeconds), 'sh', '-c', command);
      const { child, ended } = startSsh(this.client.argumentsFor(path));
      child.stdin.end();
      const written = pipeline(child.stdout, new AfterMarker(marker), createWriteStream(file)).then(
        () => undefined,
        (error: unknown) => error as NodeJS.ErrnoException,
      );
      const [{ code, stderr }, error] = await Promise.all([ended, written]);
      if (error?.syscall !== undefined)
        throw new AgentError(`cannot write ${file} (${error.message}): free some space, or set TMPDIR`);
      if (error !== undefined || code === null || code === SSH_FAILURE_CODE) return undefined;
      return { code, stdout: '', stderr: stderr.split(marker).at(-1) ?? '' };
    });
  }

  public async attach(command: string, hasTerminal: boolean): Promise<number> {
    const { path, marker } = await this.store('sh', '-c', command);
    return attachSsh(this.client.argumentsFor(path, hasTerminal), marker);
  }

  /** Over SSH, a machine that is off looks the same as one that is cut off but still runs its services. */
  public runs(): Promise<boolean> {
    return Promise.resolve(true);
  }

  /** A command that nobody awaits, such as that of a progress line, then fails instead of reconnecting. */
  public close(): void {
    this.isClosed = true;
    this.session?.close();
  }

  /** Stores a command in the machine's memory, since login shells differ in how they read its quotes. */
  private async store(...command: readonly string[]): Promise<{ path: string; marker: string }> {
    const [path, marker] = [`/run/brokers-agent/direct.${randomUUID()}`, `@brokers:${randomUUID()}:`];
    const input = `${ISOLATE_CLIENT}\n${scriptCommand('ssh-direct', marker, ...command)}`;
    await execOrThrow(this, `umask 077 && cat >${path}`, `cannot send a command to ${this.name}`, { input });
    return { path, marker };
  }

  /**
   * @param attempt resolves to undefined if the connection is lost
   * @param continuesSeconds how long the command keeps running without a connection
   */
  private async runWithReconnect(
    attempt: (session: Session) => Promise<CommandResult | undefined>,
    continuesSeconds = 0,
  ): Promise<CommandResult> {
    const { io } = this;
    const deadline = io.now() + continuesSeconds * 1000;
    for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
      const session = await this.ensureSession();
      const began = io.now();
      const result = await attempt(session);
      if (result !== undefined) return result;
      if (io.now() - began >= STABLE_SECONDS * 1000 && io.now() < deadline) tries = 0;
    }
    throw new AgentError(`the connection to ${this.name} was lost ${MAX_ATTEMPTS} times during one command`);
  }

  private ensureSession(): Promise<Session> {
    if (this.session?.isOpen === true) return Promise.resolve(this.session);
    this.opening ??= this.open().finally(() => {
      this.opening = undefined;
      // An open session would keep this process alive for ever.
      if (this.isClosed) this.session?.close();
    });
    return this.opening;
  }

  /** Tries once, unless it has just lost a connection. Repeats the last error until a retry is due. */
  private async open(): Promise<Session> {
    const { io } = this;
    const wasOpen = this.session !== undefined;
    this.session = undefined;
    if (wasOpen && !this.isClosed) io.print(`${this.name}: the connection was lost; reconnecting`);
    const deadline = io.now() + (wasOpen ? RECONNECT_SECONDS * 1000 : 0);
    for (;;) {
      if (this.failure !== undefined && io.now() < this.failure.retryAt) {
        if (io.now() >= deadline) throw this.failure.error;
        await io.pause(this.failure.retryAt - io.now());
      }
      if (this.isClosed) throw new AgentError(`the connection to ${this.name} is closed`);
      try {
        this.session = await this.client.withLock(() => Session.open(this.client));
        this.failure = undefined;
        return this.session;
      } catch (error) {
        if (!(error instanceof UnreachableMachineError)) throw error;
        this.recordFailure(error);
      }
    }
  }

  private recordFailure(error: UnreachableMachineError): void {
    let [connections, seconds] = [this.failure?.connections ?? 0, 0];
    for (let made = 0; made < this.client.connectionsPerFailure; made++)
      seconds += FIRST_RETRY_SECONDS[connections++] ?? RETRY_SECONDS;
    this.failure = { error, connections, retryAt: this.io.now() + seconds * 1000 };
  }
}
