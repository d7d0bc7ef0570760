import { writeFileSync } from 'node:fs';
import { Fault } from './fault';
import { keepRow } from './figures-table';
import { Findings } from './findings';
import { CUT_SECONDS } from './network-cut';
import { judge, Promises } from './promises';
import { Outcome, outcomeAsJson, outcomeAsText } from './report';
import { run, RunProps } from './run';
import { boundedWaits } from './wait-bounds';

/** An architecture under the checker. */
export interface CheckProps extends Omit<RunProps, 'seconds' | 'seed' | 'say'> {
  /** Names it as its page does. Its row of `WAIT_BOUNDS` counts besides `promises`. */
  readonly architecture: string;
  /** Programs that run, with versions, e.g. `RabbitMQ 4.3.6`. */
  readonly programs: readonly string[];
  /** Faults of `npm run check` alone: another architecture shows in the other tests what they do. @default none */
  readonly moreFaults?: readonly Fault[];
  /** What is promised; where that depends on what happened, e.g. so much for each cut, worked out from the findings. */
  readonly promises: Promises | ((findings: Findings) => Promises);
  /** @default the option of `npm run check`, or 0 without it: each fault comes once */
  readonly seconds?: number;
  /** @default the option of `npm run check`, or 1 without it */
  readonly seed?: number;
}

const SECONDS = Number(process.env['BROKERS_CHECK_SECONDS'] ?? 0);
const SEED = Number(process.env['BROKERS_CHECK_SEED'] ?? 1);
/** Where the outcome goes as JSON. */
const JSON_FILE = process.env['BROKERS_CHECK_JSON'];
const WRITES_FIGURES = process.env['BROKERS_CHECK_WRITE'] === '1';
/** Healing after each fault takes its time besides; five minutes and three cuts are for the start and the end, or for each fault once. */
export const CHECK_TIMEOUT_MILLISECONDS = (3 * SECONDS + 300 + 3 * CUT_SECONDS) * 1000;

/** Runs the checker, prints the report and keeps it where `npm run check` asks for it. */
export async function check(props: CheckProps): Promise<Outcome> {
  const { architecture, programs, promises, moreFaults = [], seconds = SECONDS, seed = SEED } = props;
  const left = seconds > 0 ? [] : moreFaults;
  const faults = seconds > 0 ? [...props.faults, ...moreFaults] : props.faults;
  console.log(
    `checker: ${architecture}, seed ${seed}, ${seconds > 0 ? `at least ${seconds} s` : 'each fault once'}`,
  );
  const started = performance.now();
  const findings = await run({ ...props, faults, seconds, seed, say: console.log });
  const promised = typeof promises === 'function' ? promises(findings) : promises;
  const publishers = props.publishers
    .filter(({ pinnedTo }) => pinnedTo === undefined)
    .map(({ group }) => group);
  const outcome: Outcome = {
    architecture,
    programs,
    seed,
    seconds: (performance.now() - started) / 1000,
    publishers,
    consumers: props.consumers.filter(({ start }) => start !== 'after publishing').map(({ group }) => group),
    findings,
    judgements: [withoutWaits(promised, left), boundedWaits(architecture, publishers, findings)].flatMap(
      (each) => judge(findings, each),
    ),
  };
  console.log(outcomeAsText(outcome));
  if (JSON_FILE !== undefined) writeFileSync(JSON_FILE, outcomeAsJson(outcome));
  if (WRITES_FIGURES) keepRow(outcome);
  return outcome;
}

/** The promises without the waits in faults that a run leaves out. */
function withoutWaits({ waits = {}, ...others }: Promises, left: readonly Fault[]): Promises {
  const had = Object.entries(waits).filter(([fault]) => left.every(({ name }) => name !== fault));
  return { ...others, waits: Object.fromEntries(had) };
}
