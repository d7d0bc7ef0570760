import { createHash, randomUUID } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { shellQuote } from '../../../core/node/container-options';
import { ISOLATE_CLIENT } from '../../../core/node/docker-client';
import { nodeScript } from '../../../core/node/script';
import { execOrThrow, scriptCommand, withArguments } from '../../../machine/agent/commands';
import { IMachine, MachineCommandOptions } from '../../../machine/agent/machine';
import { seal, SealedData } from '../../../machine/agent/sealing';
import { AgentError } from '../../../rollout/agent/agent-error';
import { CommandResult, LIMIT_SECONDS, TIMED_OUT, pause } from '../../../rollout/agent/engine/engine';
import { omitArchiveCheck } from '../../../rollout/agent/service/own-scripts';
import { CloudAssistant, Execution, MAX_CONTENT } from '../api/cloud-assistant';

/** Maximum input bytes per command. They are Base64-encoded twice: inside the script, and with the script. */
const PART_BYTES = 8192;
/** Longest command that fits into one request beside the scripts that run it and read its output. */
const MAX_COMMAND_BYTES = (MAX_CONTENT * 3) / 4 - 2000;
/** Maximum ASCII characters in one response of `ecs-run.sh`, even if they do not compress. */
const PAGE = 12_000;
/** Number of parts sent concurrently. The cloud throttles callers that send hundreds of commands. */
const PARTS_AT_ONCE = 8;
const FOLDER = '/run/brokers-agent';
const SHORT_SECONDS = 60;
const POLL_MILLISECONDS = 3000;
const PUBLIC_KEY = /^-----BEGIN PUBLIC KEY-----$[^-]+^-----END PUBLIC KEY-----$/m;
/** What `ecs-input.sh` prints instead of a result when the machine has rebooted since it sent its key. */
const NO_KEY = 'no key';

/** A shell command and its options. */
interface ShellCommand {
  readonly command: string;
  readonly seconds: number;
  readonly isConfidential: boolean;
}

/**
 * One ECS instance, reached through Cloud Assistant. Input is encrypted, since the cloud keeps commands.
 *
 * The machine creates an RSA key in `/run`. Input is encrypted with AES under that key, and carries a digest.
 * This needs only `openssl`, whereas KMS or OOS would need a role, a fee and a second copy of each secret.
 */
export class Machine implements IMachine {
  public readonly hasCommandQuota = true;
  private key: Promise<string> | undefined;

  public constructor(
    private readonly assistant: CloudAssistant,
    /** Its host name. */
    public readonly name: string,
    public readonly instanceId: string,
  ) {}

  /**
   * Waits until the machine is running and its Cloud Assistant agent responds.
   * @returns whether that happened within `seconds`
   */
  public async answers(seconds: number): Promise<boolean> {
    const deadline = Date.now() + seconds * 1000;
    while (!((await this.runs()) && (await this.assistant.isOnline(this.instanceId)))) {
      if (Date.now() >= deadline) return false;
      await pause(POLL_MILLISECONDS);
    }
    return true;
  }

  /**
   * Whether the instance is running. Cloud Assistant still reports it online for two minutes after a stop.
   */
  public runs(): Promise<boolean> {
    return this.assistant.isRunning(this.instanceId);
  }

  /** Runs a script that needs only a shell. Waits up to `retrySeconds` for the machine to accept it. */
  public run(title: string, script: string, seconds: number, retrySeconds?: number): Promise<Execution> {
    return this.assistant.run(this.instanceId, `cdktf-brokers: ${title}`, script, seconds, retrySeconds);
  }

  /** Runs a script like `run`. On success, the same command fetches the key for later inputs. */
  public async begin(
    title: string,
    script: string,
    seconds: number,
    retrySeconds: number,
  ): Promise<Execution> {
    const execution = await this.run(
      title,
      content(['ecs-first-command'], script, nodeScript('machine-key').text),
      seconds,
      retrySeconds,
    );
    const [key] = PUBLIC_KEY.exec(execution.output) ?? [];
    this.key = key === undefined ? undefined : Promise.resolve(key);
    return execution;
  }

  public fits(command: string): boolean {
    return shorten(command) !== undefined;
  }

  public exec(command: string, options: MachineCommandOptions = {}): Promise<CommandResult> {
    const short = shorten(command);
    if (short === undefined && options.input === undefined)
      return this.exec('eval "$(cat)"', { ...options, input: command });
    return options.isWhole === true
      ? this.inPages(short ?? command, options)
      : this.send(short ?? command, options);
  }

  private async send(command: string, options: MachineCommandOptions): Promise<CommandResult> {
    const { input, limitSeconds = LIMIT_SECONDS, isConfidential = false } = options;
    const title = getTitle(command);
    for (let tries = 1; ; tries++) {
      const sealed = input === undefined ? undefined : seal(input, await this.publicKey());
      const script = await this.scriptOf({ command, seconds: limitSeconds, isConfidential }, sealed);
      const { status, output, problem } = await this.run(title, script, limitSeconds + SHORT_SECONDS);
      if (output.trim() === NO_KEY && tries === 1) {
        this.key = undefined;
        continue;
      }
      if (status === 'Timeout')
        return { code: TIMED_OUT, stdout: '', stderr: describeTimeout(title, limitSeconds) };
      if (status !== 'Success')
        throw new AgentError(
          `Cloud Assistant could not run a command: ${problem || `${status}: ${output.trim()}`}`,
        );
      const result = resultOf(output, isConfidential ? sealed?.open : undefined);
      return result.code === TIMED_OUT
        ? { ...result, stderr: `${result.stderr}\n${describeTimeout(title, limitSeconds)}` }
        : result;
    }
  }

  /** Keeps the output of `command` on the machine, and reads it page by page. */
  private async inPages(command: string, options: MachineCommandOptions): Promise<CommandResult> {
    const file = `${FOLDER}/${randomUUID()}`;
    const page = (start: number, ...writer: readonly string[]): string =>
      scriptCommand('ecs-page', file, String(start), String(PAGE), ...writer);
    const first = await this.send(page(0, command), options);
    let { stdout } = first;
    for (let start = PAGE; stdout.length === start; start += PAGE)
      stdout += await execOrThrow(this, page(start), 'the output of a command is incomplete');
    return { ...first, stdout };
  }

  private publicKey(): Promise<string> {
    this.key ??= this.run('create an encryption key', nodeScript('machine-key').text, SHORT_SECONDS).then(
      ({ status, output, problem }) => {
        if (status === 'Success') return output;
        throw new AgentError(`the machine could not create a key with openssl: ${problem || output.trim()}`);
      },
    );
    return this.key;
  }

  /** Builds the script for a command and its input. Sends a large input ahead in parts. */
  private async scriptOf(
    { command, seconds, isConfidential }: ShellCommand,
    sealed?: SealedData,
  ): Promise<string> {
    const args = [String(seconds), command, isConfidential ? 'sealed' : 'plain'];
    const scripts = ['machine-time-limit', 'ecs-run'];
    if (sealed === undefined) return content(scripts, ...args);
    const digest = createHash('sha256').update(sealed.data).digest('hex');
    const withInput = (...source: readonly string[]): string =>
      content(['machine-sealing', 'ecs-input', ...scripts], ...args, sealed.password, digest, ...source);
    const within = withInput('data', sealed.data.toString('base64'));
    if (Buffer.from(within).toString('base64').length <= MAX_CONTENT) return within;
    const prefix = `${FOLDER}/${randomUUID()}`;
    const count = Math.ceil(sealed.data.length / PART_BYTES);
    if (await this.assistant.largeInputs?.send(this, sealed.data, `${prefix}.whole`, count))
      return withInput('parts', prefix);
    const names = Array.from({ length: count }, (_, index) => `${prefix}.${String(index).padStart(6, '0')}`);
    const waiting = names.entries();
    const sendParts = async (): Promise<void> => {
      for (const [index, name] of waiting) {
        const part = sealed.data.subarray(index * PART_BYTES, (index + 1) * PART_BYTES).toString('base64');
        const { status, output, problem } = await this.run(
          `part ${index + 1} of ${count}`,
          content(['ecs-input-part'], name, part),
          SHORT_SECONDS,
        );
        if (status !== 'Success')
          throw new AgentError(`cannot send files to the machine: ${problem || output.trim()}`);
      }
    };
    await Promise.all(Array.from({ length: PARTS_AT_ONCE }, sendParts));
    return withInput('parts', prefix);
  }
}

function getTitle(command: string): string {
  return omitArchiveCheck(command.split('\n', 1)[0] ?? '').slice(0, 80);
}

/** Compresses a command that is too long for one request. Returns undefined if that is not enough. */
function shorten(command: string): string | undefined {
  const fits = (text: string): boolean =>
    Buffer.byteLength(shellQuote(shellQuote(text))) <= MAX_COMMAND_BYTES;
  if (fits(command)) return command;
  const packed = gzipSync(command, { level: 9 }).toString('base64');
  const title = getTitle(command).replace(/^# /, '');
  const compressed = `# ${title}\n${scriptCommand('ecs-compressed', packed)}`;
  return fits(compressed) ? compressed : undefined;
}

/** Joins `scripts` into one for Cloud Assistant, which picks the interpreter by the first line. */
function content(scripts: readonly string[], ...args: readonly string[]): string {
  const text = scripts.map((name) => nodeScript(name).text).join('');
  return ['#!/bin/sh', ISOLATE_CLIENT, withArguments(text, ...args)].join('\n');
}

function resultOf(output: string, open = (answer: Buffer) => answer): CommandResult {
  const [code = '', ...packed] = output.trim().split('\n');
  try {
    const [stdout = '', stderr = ''] = packed.map((line) =>
      gunzipSync(open(Buffer.from(line, 'base64'))).toString('utf8'),
    );
    return { code: Number(code), stdout, stderr };
  } catch {
    throw new AgentError(`the output of a command is incomplete: ${output.slice(0, 200)}`);
  }
}

function describeTimeout(title: string, seconds: number): string {
  return `"${title}" timed out after ${seconds} s`;
}
