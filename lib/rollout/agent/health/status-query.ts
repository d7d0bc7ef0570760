/** Asks a service's container for its whole status, with a single `docker exec`. */
import { randomUUID } from 'node:crypto';
import { Command, SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { omitUndefined } from '../../../core/model/options/options';
import { shellQuote } from '../../../core/node/container-options';
import { CommandResult, lastLine, TIMED_OUT } from '../engine/engine';
import {
  ALL_SCRIPTS,
  digestOfText,
  findDiffering,
  findDifferingScripts,
  listComparable,
  sumOf,
  sumOfScripts,
  UNAPPLIED_LIST_PATH,
} from '../files/checksums';
import { FileCopy } from '../files/copies';
import { execScript, STARTED_MARKER_PATH } from '../service/own-scripts';
import { readyCommand } from '../service/ready-command';
import { ASK_SECONDS, Container } from '../service/service-command';
import { parseCauses } from './causes';
import { ServiceStatus } from './service-status';
import { usageCommand, usageIn } from './usage';

/** Linux limits one argument to 128 KiB, and quoting makes it longer. A longer input is sent as such. */
const MAX_ARGUMENT_BYTES = 80_000;
/** The usage and the description are only shown, so they must not delay the report of a server that hangs. */
const DETAIL_SECONDS = 30;
const MARK = randomUUID();
const NODE_STATUS = [`${SCRIPTS_DIRECTORY}/node-status`];
/** The questions that must have passed. */
const CONDITIONS = { running: '', healthy: 'ready', current: 'ready files' };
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
 * @param files the files that the container should have beside its scripts
 * @throws AgentError if the command cannot be sent
 */
export async function queryStatus(
  service: Container,
  files: readonly FileCopy[],
  { without, peers, questions }: StatusQuery,
): Promise<StatusReply> {
  const { container, declared } = service;
  const copies = listComparable(files);
  const sums = [
    ...copies.map(({ to, text }) => sumOf(to, text)),
    `${sumOfScripts(declared)}  ${ALL_SCRIPTS}`,
  ];
  const digest = digestOfText(sums.join('\n'));
  const compare = [`${SCRIPTS_DIRECTORY}/compare-files`, digest, ...copies.map(({ to }) => to)];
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
  const limitSeconds = readySeconds + Math.max(ASK_SECONDS, ...all.map((each) => each.limitSeconds));
  const asked = [
    { name: 'files', command: compare, limitSeconds: ASK_SECONDS, when: 'running' },
    {
      name: 'started',
      command: ['test', '-e', STARTED_MARKER_PATH],
      limitSeconds: ASK_SECONDS,
      when: 'running',
    },
    { name: 'ready', command: ready, limitSeconds: readySeconds, when: 'running' },
    ...all,
  ] as const;
  const input = all.find((each) => !fitsArgument(each.input ?? ''))?.input;
  const whole = await execScript(
    service,
    [...(declared.operations.status ?? NODE_STATUS), MARK, peers.join(' '), ...asked.flatMap(renderQuestion)],
    { limitSeconds, ...omitUndefined({ input }) },
  );
  const answers = parseAnswers(whole.stdout);
  const { files: compared, usage, describe: described } = answers;
  const listed = compared?.stdout === '' ? undefined : compared;
  const differing =
    listed?.stdout.startsWith(digest) === false
      ? [...findDiffering(copies, listed.stdout), ...findDifferingScripts(declared, listed.stdout)]
      : [];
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

function fitsArgument(input: string): boolean {
  return Buffer.byteLength(shellQuote(input)) <= MAX_ARGUMENT_BYTES;
}

/** Returns the arguments of `node-status` for one question. */
function renderQuestion({ name, command, input, limitSeconds, when }: Question & { name: string }): Command {
  const words = input === undefined ? command : [...renderSource(input), ...command];
  return [name, CONDITIONS[when], String(limitSeconds), words.map(shellQuote).join(' ')];
}

function renderSource(input: string): Command {
  return fitsArgument(input) ? ['sh', '-c', 'printf %s "$0" | "$@"', input] : ['sh', '-c', '"$@" <&4', 'sh'];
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
