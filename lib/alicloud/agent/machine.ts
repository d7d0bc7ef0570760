import { createHash, randomUUID } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { AgentError, CommandResult, LIMIT_SECONDS, TIMED_OUT, pause } from '../../rollout/agent/engine';
import { must } from '../../machine/agent/commands';
import { IMachine, MachineCommandOptions } from '../../machine/agent/machine';
import { CloudAssistant, Execution, MOST_CONTENT } from './cloud-assistant';
import { PRINT_KEY, seal, SEAL_ANSWER, Sealed, UNSEAL } from '../../machine/agent/sealing';
import { shellWord } from '../../core/node/container-options';

/** Most input bytes in one command. They are Base64-encoded twice: in the script, and with it. */
const PART_BYTES = 8192;
/** Most bytes of each kind of output that are sent back. */
const MOST_OUTPUT = 100_000;
/** Most characters of each packed output. The cloud keeps only the last 24,576, exit code included. */
const MOST_PACKED = { out: 16_000, err: 8000 };
/** Most characters of ASCII that fit into a packed output, however little they shrink. */
const PAGE = 12_000;
/** Parts that are on their way together. The cloud throttles callers of hundreds of commands. */
const PARTS_AT_ONCE = 8;
const SHORT_SECONDS = 60;
const POLL_MILLISECONDS = 3000;
const PUBLIC_KEY = /^-----BEGIN PUBLIC KEY-----$[^-]+^-----END PUBLIC KEY-----$/m;
/** Printed instead of a result when the machine has rebooted since it sent its key. */
const NO_KEY = 'no key';

/** A shell command, and how it is run. */
interface Order {
  readonly command: string;
  readonly seconds: number;
  readonly isConfidential: boolean;
}

/** One ECS instance, reached through Cloud Assistant. Input is encrypted, since the cloud keeps commands. */
export class Machine implements IMachine {
  private key: Promise<string> | undefined;

  public constructor(
    private readonly assistant: CloudAssistant,
    /** Its host name. */
    public readonly name: string,
    public readonly instanceId: string,
  ) {}

  /**
   * Waits until the machine runs and its agent of Cloud Assistant answers.
   * @returns whether it does, within `seconds`
   */
  public async answers(seconds: number): Promise<boolean> {
    const deadline = Date.now() + seconds * 1000;
    while (!((await this.runs()) && (await this.assistant.isOnline(this.instanceId)))) {
      if (Date.now() >= deadline) return false;
      await pause(POLL_MILLISECONDS);
    }
    return true;
  }

  /** Whether the instance runs. Cloud Assistant cannot tell: it stays online two minutes after a stop. */
  public runs(): Promise<boolean> {
    return this.assistant.isRunning(this.instanceId);
  }

  /** Runs a script that needs only a shell. Waits up to `patienceSeconds` for the machine to accept it. */
  public run(title: string, script: string, seconds: number, patienceSeconds?: number): Promise<Execution> {
    return this.assistant.run(this.instanceId, `cdktf-brokers: ${title}`, script, seconds, patienceSeconds);
  }

  /** Runs a script like `run`. On success, the same command fetches the key for later inputs. */
  public async begin(
    title: string,
    script: string,
    seconds: number,
    patienceSeconds: number,
  ): Promise<Execution> {
    const execution = await this.run(
      title,
      `(\n${script}\n) || exit\n(\n${PRINT_KEY}\n) 2>/dev/null || true\n`,
      seconds,
      patienceSeconds,
    );
    const [key] = PUBLIC_KEY.exec(execution.output) ?? [];
    this.key = key === undefined ? undefined : Promise.resolve(key);
    return execution;
  }

  public async exec(command: string, options: MachineCommandOptions = {}): Promise<CommandResult> {
    if (options.isWhole === true) return this.inPages(command, { ...options, isWhole: false });
    const { input, limitSeconds = LIMIT_SECONDS, isConfidential = false } = options;
    const title = command.split('\n')[0]?.slice(0, 80) ?? '';
    for (let tries = 1; ; tries++) {
      const sealed = input === undefined ? undefined : seal(input, await this.publicKey());
      const script = await this.scriptOf({ command, seconds: limitSeconds, isConfidential }, sealed);
      const { status, output, problem } = await this.run(title, script, limitSeconds + SHORT_SECONDS);
      if (output.trim() === NO_KEY && tries === 1) {
        this.key = undefined;
        continue;
      }
      if (status === 'Timeout') return { code: TIMED_OUT, stdout: '', stderr: late(title, limitSeconds) };
      if (status !== 'Success')
        throw new AgentError(
          `Cloud Assistant does not run a command: ${problem || `${status}: ${output.trim()}`}`,
        );
      const result = resultOf(output, isConfidential ? sealed?.open : undefined);
      return result.code === TIMED_OUT
        ? { ...result, stderr: `${result.stderr}\n${late(title, limitSeconds)}` }
        : result;
    }
  }

  /** Keeps the output of `command` on the machine, and reads it page by page. */
  private async inPages(command: string, options: MachineCommandOptions): Promise<CommandResult> {
    const file = `/run/brokers-agent/${randomUUID()}`;
    const page = (start: number): string =>
      `tail -c +${start + 1} ${file} | head -c ${PAGE}; [ "$(wc -c <${file})" -ge ${start + PAGE} ] || rm ${file}`;
    const first = await this.exec(`( ${command}\n) >${file}; code=$?; ${page(0)}; exit $code`, options);
    let { stdout } = first;
    for (let start = PAGE; stdout.length === start; start += PAGE)
      stdout += await must(this, page(start), 'the answer of a command is not whole');
    return { ...first, stdout };
  }

  private publicKey(): Promise<string> {
    this.key ??= this.run('make a key for what follows', PRINT_KEY, SHORT_SECONDS).then(
      ({ status, output, problem }) => {
        if (status === 'Success') return output;
        throw new AgentError(`the machine makes no key with openssl: ${problem || output.trim()}`);
      },
    );
    return this.key;
  }

  /** Builds the script for a command and its input. Sends a large input ahead in parts. */
  private async scriptOf(order: Order, sealed: Sealed | undefined): Promise<string> {
    if (sealed === undefined) return framed(order, ['input=/dev/null']);
    const within = framed(
      order,
      unsealing(sealed, `base64 -d >"$work/sealed" <<'END'\n${sealed.data.toString('base64')}\nEND`),
    );
    if (Buffer.from(within).toString('base64').length <= MOST_CONTENT) return within;
    const id = randomUUID();
    const count = Math.ceil(sealed.data.length / PART_BYTES);
    const names = Array.from(
      { length: count },
      (_, index) => `"$box/${id}.${String(index).padStart(6, '0')}"`,
    );
    const waiting = names.entries();
    const sendParts = async (): Promise<void> => {
      for (const [index, name] of waiting) {
        const part = sealed.data.subarray(index * PART_BYTES, (index + 1) * PART_BYTES).toString('base64');
        const script = `#!/bin/sh\numask 077\nbox=/run/brokers-agent\nmkdir -p "$box"\nbase64 -d >${name} <<'END'\n${part}\nEND\n`;
        const { status, output, problem } = await this.run(
          `part ${index + 1} of ${count}`,
          script,
          SHORT_SECONDS,
        );
        if (status !== 'Success')
          throw new AgentError(`the machine does not take files: ${problem || output.trim()}`);
      }
    };
    await Promise.all(Array.from({ length: PARTS_AT_ONCE }, sendParts));
    // By a pattern: the names of hundreds of parts would not fit a command.
    const join = `cat "$box/${id}".* >"$work/sealed"; rm -f "$box/${id}".*`;
    return framed(order, unsealing(sealed, join));
  }
}

/** Returns shell lines that decrypt a command's input. `join` creates "$work/sealed". */
function unsealing({ password, data }: Sealed, join: string): readonly string[] {
  const digest = createHash('sha256').update(data).digest('hex');
  return [
    `[ -f "$box/key" ] || { echo '${NO_KEY}'; exit 0; }`,
    `echo ${password} | base64 -d >"$work/password"`,
    join,
    `echo "${digest}  $work/sealed" | sha256sum -c --status || { echo 'the input came incomplete' >&2; exit 1; }`,
    `${UNSEAL} || exit 1`,
    'input=$work/input',
  ];
}

/** Builds a script that runs `command` and prints three lines: exit code, standard output and error. */
function framed({ command, seconds, isConfidential }: Order, input: readonly string[]): string {
  return [
    '#!/bin/sh',
    'umask 077',
    'box=/run/brokers-agent',
    'mkdir -p "$box"',
    'work=$(mktemp -d "$box/work.XXXXXX") || exit 1',
    `trap 'rm -rf "$work"' EXIT`,
    ...input,
    'umask 022',
    `timeout --kill-after=10 ${seconds} sh -c ${shellWord(command)} <"$input" >"$work/out" 2>"$work/err"`,
    'echo $?',
    // Keeps the end of a long output, which says more than the beginning.
    'pack() {',
    `  most=${MOST_OUTPUT}`,
    `  until tail -c "$most" "$work/$1" | gzip -c ${isConfidential ? `| ${SEAL_ANSWER} ` : ''}| base64 -w 0 >"$work/packed"; [ "$(wc -c <"$work/packed")" -le "$2" ]; do`,
    '    most=$((most / 2))',
    '  done',
    '  cat "$work/packed"',
    '  echo',
    '}',
    ...Object.entries(MOST_PACKED).map(([name, most]) => `pack ${name} ${most}`),
    '',
  ].join('\n');
}

function resultOf(output: string, open = (answer: Buffer) => answer): CommandResult {
  const [code = '', ...packed] = output.trim().split('\n');
  try {
    const [stdout = '', stderr = ''] = packed.map((line) =>
      gunzipSync(open(Buffer.from(line, 'base64'))).toString('utf8'),
    );
    return { code: Number(code), stdout, stderr };
  } catch {
    throw new AgentError(`the answer of a command is not whole: ${output.slice(0, 200)}`);
  }
}

function late(title: string, seconds: number): string {
  return `"${title}" has not ended after ${seconds} s`;
}
