import { setImmediate } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { nodeScript } from '../../core/node/script';
import { AgentError } from '../../rollout/agent/agent-error';
import { CommandResult, LIMIT_SECONDS, TIMED_OUT } from '../../rollout/agent/engine/engine';
import { execOrThrow, withArguments } from './commands';
import { IMachine, MachineCommandOptions } from './machine';

/** Lets a batch end its slowest command, and still report the others. */
const MARGIN_SECONDS = 30;

interface Job {
  readonly command: string;
  readonly seconds: number;
}

interface Batch {
  readonly jobs: Job[];
  readonly results: Promise<readonly CommandResult[]>;
}

/**
 * Sends the commands that begin in one turn of the event loop as a single command, which runs them in
 * parallel. Equal commands run once. On ECS, each command counts against a daily quota.
 */
export class BatchedMachine implements IMachine {
  public readonly isBatched = true;
  public readonly name: string;
  public readonly hasCommandQuota: boolean;
  private next: Batch | undefined;

  public constructor(private readonly machine: IMachine) {
    this.name = machine.name;
    this.hasCommandQuota = machine.hasCommandQuota === true;
  }

  public runs(): Promise<boolean> {
    return this.machine.runs();
  }

  public async exec(command: string, options: MachineCommandOptions = {}): Promise<CommandResult> {
    // An input may hold secrets, and the text of a batch is not encrypted.
    if (options.input !== undefined) return this.machine.exec(command, options);
    const seconds = options.limitSeconds ?? LIMIT_SECONDS;
    const { jobs, results } = (this.next ??= this.createBatch());
    const isOwn = (job: Job): boolean => job.command === command;
    if (!jobs.some(isOwn)) jobs.push({ command, seconds });
    const all = await results;
    const result = all[jobs.findIndex(isOwn)];
    if (result === undefined) throw new AgentError(`the answer of ${this.name} is incomplete`);
    if (result.code !== TIMED_OUT) return result;
    return { ...result, stderr: `${result.stderr}\na command timed out after ${seconds} s` };
  }

  private createBatch(): Batch {
    const jobs: Job[] = [];
    const results = setImmediate().then(async () => {
      this.next = undefined;
      // Many commands contain the same script, and gzip finds a repetition only within 32 KiB.
      jobs.sort((one, other) => (one.command < other.command ? -1 : 1));
      return (await Promise.all(this.split(jobs).map((part) => this.send(part)))).flat();
    });
    return { jobs, results };
  }

  /** Splits `jobs` into consecutive parts that each fit into one command. */
  private split(jobs: readonly Job[]): readonly (readonly Job[])[] {
    let count = jobs.length;
    while (count > 1 && this.machine.fits?.(renderBatch(jobs.slice(0, count))) === false) count--;
    return count === jobs.length ? [jobs] : [jobs.slice(0, count), ...this.split(jobs.slice(count))];
  }

  private async send(jobs: readonly Job[]): Promise<readonly CommandResult[]> {
    const output = await execOrThrow(this.machine, renderBatch(jobs), `cannot run commands on ${this.name}`, {
      limitSeconds: Math.max(...jobs.map(({ seconds }) => seconds)) + MARGIN_SECONDS,
      isWhole: true,
    });
    const results = parseResults(output);
    if (results.length !== jobs.length) throw new AgentError(`the answer of ${this.name} is incomplete`);
    return results;
  }
}

function renderBatch(jobs: readonly Job[]): string {
  const script = nodeScript('machine-time-limit').text + nodeScript('machine-batch').text;
  const args = jobs.flatMap(({ seconds, command }) => [String(seconds), command]);
  return `# machine-batch\n${withArguments(script, ...args)}`;
}

/** Reads the output of `machine-batch`, up to where it is damaged. */
function parseResults(output: string): readonly CommandResult[] {
  let rest: Buffer;
  try {
    rest = gunzipSync(Buffer.from(output, 'base64'));
  } catch {
    return [];
  }
  const take = (bytes: number): string => {
    const text = rest.toString('utf8', 0, bytes);
    rest = rest.subarray(bytes);
    return text;
  };
  const results: CommandResult[] = [];
  for (;;) {
    const [, code, outputBytes, errorBytes] = /^(\d+) (\d+) (\d+)\n/.exec(take(rest.indexOf('\n') + 1)) ?? [];
    if (code === undefined) return results;
    results.push({ code: Number(code), stdout: take(Number(outputBytes)), stderr: take(Number(errorBytes)) });
  }
}
