import { FaultFindings, Findings } from './findings';

/** An upper or lower bound for a measured value. */
export type Bound = { readonly atMost: number } | { readonly atLeast: number };

/** A measurement of a run that is checked against the architecture's guarantees. */
export type Metric =
  /** Confirmed messages that were never delivered. */
  | 'lost'
  /** Duplicate deliveries that were neither marked as redelivered nor resent by the publisher. */
  | 'duplicated'
  | 'reordered'
  | 'acceptedWhileIsolated'
  /** Faults after which the hosts or the clients did not recover by themselves. */
  | 'unhealed';

/**
 * The guarantees of an architecture. `waits` bounds how many seconds a client may have to wait, by fault and
 * client group. Anything omitted is measured but not checked.
 */
export type Promises = Partial<Readonly<Record<Metric, Bound>>> & {
  readonly waits?: Readonly<Record<string, Readonly<Record<string, Bound>>>>;
};

/** A guarantee, with the measured value and whether it was met. */
export interface Judgement {
  readonly what: string;
  readonly value: number;
  readonly bound: Bound;
  readonly kept: boolean;
}

const METRICS: Readonly<Record<Metric, (findings: Findings) => number>> = {
  lost: ({ lost }) => lost,
  duplicated: ({ duplicates }) => duplicates.unmarked,
  reordered: ({ reordered }) => reordered,
  acceptedWhileIsolated: ({ acceptedWhileIsolated }) => acceptedWhileIsolated,
  unhealed: ({ faults }) => faults.filter(({ healedAt }) => healedAt === undefined).length,
};

/** Value of a metric. */
export function measure(metric: Metric, findings: Findings): number {
  return METRICS[metric](findings);
}

/**
 * Checks the findings against the guarantees, in a fixed order.
 * @throws Error for a guarantee about a fault or group that was not in the run, because it could never fail
 */
export function judge(findings: Findings, promises: Promises): readonly Judgement[] {
  const { waits = {}, ...metrics } = promises;
  const counted = (Object.keys(METRICS) as Metric[]).flatMap((metric) => {
    const bound = metrics[metric];
    return bound === undefined ? [] : [judgement(metric, measure(metric, findings), bound)];
  });
  const waited = Object.entries(waits).flatMap(([fault, groups]) =>
    Object.entries(groups).map(([group, bound]) =>
      judgement(`${fault}: seconds that ${group} waited`, longestWait(findings, fault, group) / 1000, bound),
    ),
  );
  return [...counted, ...waited];
}

function longestWait({ faults }: Findings, fault: string, group: string): number {
  const waits = faults
    .filter((each: FaultFindings) => each.fault === fault)
    .flatMap((each) => each.waits.get(group) ?? []);
  if (waits.length === 0)
    throw new Error(`a promise is about ${group} during ${fault}, which did not happen`);
  return Math.max(...waits);
}

function judgement(what: string, value: number, bound: Bound): Judgement {
  return { what, value, bound, kept: 'atMost' in bound ? value <= bound.atMost : value >= bound.atLeast };
}
