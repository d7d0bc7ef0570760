/** Asks a service's container for its whole status, with a single `docker exec`. */
import { randomUUID } from 'node:crypto';
import { Command } from '../../../core/model/hosts/service';
import { omitUndefined } from '../../../core/model/options/options';
import { shellQuote } from '../../../core/node/container-options';
import { nodeScript, pythonScript } from '../../../core/node/script';
import { CommandResult, lastLine, TIMED_OUT } from '../engine/engine';
import { digestOfText, findDiffering, listComparable, sumOf, UNAPPLIED_LIST_PATH } from '../files/checksums';
import { FileCopy } from '../files/copies';
import { readyCommand } from '../service/ready-command';
import { ASK_SECONDS, Container } from '../service/service-command';
import { parseCauses } from './causes';
import { ServiceStatus } from './service-status';
import { usageCommand, usageIn } from './usage';

/** Linux limits one argument to 128 KiB, and quoting makes it longer. A longer script is sent as input. */
const MAX_ARGUMENT_BYTES = 80_000;
/** The usage and the description are only shown, so they must not delay the report of a server that hangs. */
const DETAIL_SECONDS = 30;
const MARK = randomUUID();
const PYTHON_SCRIPT = /^#!.*python3/;
/** The container may still run the image of an earlier release. */
const IF_PYTHON_EXISTS = '! command -v python3 >/dev/null || exec python3 -B -c "$0" "$@"; exec "$@"';
const CONDITIONS = { running: '', healthy: '$is_healthy && ', current: '$is_healthy && $is_current && ' };
const STARTING = { problem: 'is starting', causes: [{ name: 'starting' }] };

/** A further command that runs along with the health check. Its input and output must hold no secret. */
export interface Question {
  readonly command: Command;
  readonly input?: string;
  readonly limitSeconds: number;
  /** When to ask. A `current` service is healthy, and has the declared files and scripts. */
  readonly when: keyof typeof CONDITIONS;
}

/** Questions by name, in the order in which they are asked. */
export type Questions = Readonly<Record<string, Question | undefined>>;
/** Has no answer to a question whose condition was not met. */
export type Answers = Readonly<Record<string, CommandResult | undefined>>;

/** What to ask a service. */
export interface StatusQuery {
  /** The hosts that are known to be down. Their own status reports that. */
  readonly without: readonly string[];
  /** The hosts that may turn out to be down too. */
  readonly peers: readonly string[];
  readonly questions: Questions;
}

/** The result of one health check. */
export interface HealthCheck extends Pick<ServiceStatus, 'problem' | 'causes' | 'isUnknown'> {
  /** The hosts that it has ignored. */
  readonly without: readonly string[];
}

/** What a container has answered. */
export interface StatusReply {
  /** Has everything but its health. */
  readonly status: ServiceStatus;
  /** The first ignores only `StatusQuery.without`, and each further one more of the peers. */
  readonly checks: readonly [HealthCheck, ...HealthCheck[]];
  readonly answers: Answers;
}

/**
 * @param files the files and scripts that the container should have
 * @throws AgentError if the command cannot be sent
 */
export async function queryStatus(
  { engine, container, declared }: Container,
  files: readonly FileCopy[],
  { without, peers, questions }: StatusQuery,
): Promise<StatusReply> {
  const copies = listComparable(files);
  const digest = digestOfText(copies.map(({ to, text }) => sumOf(to, text)).join('\n'));
  const { describe, limitSeconds: limits } = declared.operations;
  const readySeconds = limits?.ready ?? ASK_SECONDS;
  const ready = readyCommand(declared, { without, explain: true });
  const all = Object.entries<Question | undefined>({
    usage: { command: usageCommand(declared), limitSeconds: DETAIL_SECONDS, when: 'running' },
    unapplied: { command: ['cat', UNAPPLIED_LIST_PATH], limitSeconds: DETAIL_SECONDS, when: 'healthy' },
    describe: describe && {
      command: describe,
      limitSeconds: limits?.describe ?? DETAIL_SECONDS,
      when: 'running',
    },
    ...questions,
  }).flatMap(([name, question]) => (question === undefined ? [] : { name, ...question }));
  // Cloud Assistant limits the length of a command, and a second one costs more than Python's starts.
  const wrapper = engine.hasCommandQuota ? [] : chooseWrapper(files, declared.operations.ready);
  const script = [
    `set -- ${MARK}`,
    nodeScript('rollout-status').text,
    ...(wrapper.length === 0 ? [] : [nodeScript('rollout-status-forked').text]),
    renderCall('compare_files', digest, ...copies.map(({ to }) => to)),
    renderCall('check_health', peers.join(' '), String(readySeconds), ...ready),
    ...all.map(renderQuestion),
    'exit 0',
  ].join('\n');
  const limitSeconds = readySeconds + Math.max(ASK_SECONDS, ...all.map((each) => each.limitSeconds));
  const shell = [...wrapper, 'sh', '-c'];
  const whole = await (Buffer.byteLength(script) <= MAX_ARGUMENT_BYTES
    ? engine.exec(container, [...shell, script], { limitSeconds })
    : engine.exec(container, [...shell, 'eval "$(cat)"'], { limitSeconds, input: script }));
  const answers = parseAnswers(whole.stdout);
  const { files: listed, usage, describe: described } = answers;
  const differing = listed?.stdout.startsWith(digest) === false ? findDiffering(copies, listed.stdout) : [];
  const status = {
    ...omitUndefined({
      description: described?.code === 0 ? described.stdout.trim() : undefined,
      configuration: listed?.stdout.slice(0, 8),
      unfinished: parseUnapplied(answers['unapplied'], declared.name),
    }),
    differing,
    ...usageIn(usage?.stdout ?? '', declared, differing.length === 0),
  };
  const [first, ...others] = listChecks(answers, without);
  // A container that ends or hangs halfway is not healthy, whatever it has answered before.
  if (first === undefined || (whole.code !== 0 && (others.at(-1) ?? first).problem === undefined))
    return { status, checks: [{ without, ...judgeFailure(whole, container) }], answers };
  return { status, checks: [first, ...others], answers };
}

function renderCall(...args: readonly string[]): string {
  return args.map(shellQuote).join(' ');
}

function renderQuestion({ name, command, input, limitSeconds, when }: Question & { name: string }): string {
  const source = input === undefined ? '' : `${renderCall('printf', '%s', input)} | `;
  return CONDITIONS[when] + source + renderCall('ask', name, String(limitSeconds), ...command);
}

/** Returns the wrapper with which a service whose health check is in Python starts that only once. */
function chooseWrapper(files: readonly FileCopy[], [program]: Command): Command {
  if (!files.some(({ to, text }) => to === program && PYTHON_SCRIPT.test(text))) return [];
  return ['sh', '-c', IF_PYTHON_EXISTS, pythonScript('rollout-fork-python').text];
}

function parseAnswers(output: string): Answers {
  const parts = output.split(new RegExp(`${MARK} (\\d+) ([\\w .-]+)\n`));
  const answers: Record<string, CommandResult> = {};
  for (let index = 0; index + 2 < parts.length; index += 3) {
    const [text = '', code, name = ''] = parts.slice(index, index + 3);
    const [stdout = '', stderr = ''] = text.split(MARK);
    answers[name] = { code: Number(code), stdout, stderr };
  }
  return answers;
}

function parseUnapplied(list: CommandResult | undefined, service: string): ServiceStatus['unfinished'] {
  if (list?.code !== 0) return undefined;
  return list.stdout.split('\n').includes(`restart ${service}`) ? 'restart' : 'change';
}

function listChecks(answers: Answers, without: readonly string[]): readonly HealthCheck[] {
  return Object.entries(answers).flatMap(([key, answer]) => {
    const [name, ...ignored] = key.split(' ');
    if (name !== 'ready' || answer === undefined) return [];
    return { without: [...without, ...ignored], ...judgeHealth(answer, answers['started']?.code === 0) };
  });
}

function judgeHealth({ code, stderr }: CommandResult, isStarted: boolean): Omit<HealthCheck, 'without'> {
  if (code === 0) return {};
  // The scripts may be in place before the files that they read.
  if (!isStarted) return STARTING;
  const causes = code === TIMED_OUT ? [{ name: 'unresponsive' }] : parseCauses(stderr);
  return { problem: lastLine(stderr), ...(causes.length > 0 && { causes }) };
}

/** Explains a `docker exec` that has not run to its end. */
function judgeFailure({ code, stderr }: CommandResult, container: string): Omit<HealthCheck, 'without'> {
  // A unit is active a moment before it has created its container.
  if (stderr.includes(`No such container: ${container}`)) return STARTING;
  return {
    problem: `its container does not answer: ${lastLine(stderr) || `exit code ${code}`}`,
    ...(code === TIMED_OUT && { causes: [{ name: 'unresponsive' }] }),
  };
}
