/** Turns the cases of alert rules into tests for promtool. */
import { RenderedRule } from '../../lib/monitoring/config/rule-groups';
import { RuleCase } from '../monitoring/rule-cases/rule-cases';

type Samples = RuleCase['faulty'];
type Phase = readonly [seconds: number, samples: Samples];
/** A time in seconds, and how many alerts must be firing then. */
type Expectation = readonly [seconds: number, alerts: number];

const STEP_SECONDS = 10;
/** A target on another host, which shows whether the whole cluster is being scraped. */
const OTHER = 'up{host="other",service="other"}';
/** Longer than any range in an expression, and than Prometheus's lookback period. */
const LONG_SECONDS = 1500;

/** The rule is silent for the healthy samples, and fires once for the faulty ones. */
export function plainTests(rule: RenderedRule, { healthy, faulty }: RuleCase): readonly object[] {
  const constant = (samples: Samples): Samples =>
    Object.fromEntries(
      Object.entries(samples).map(([series, value]) => [
        series,
        typeof value === 'number' ? `${value}x120` : value,
      ]),
    );
  return [
    testOf(rule, `is silent with ${JSON.stringify(healthy)}`, constant(healthy), [[1200, 0]]),
    testOf(rule, `fires with ${JSON.stringify(faulty)}`, constant({ ...healthy, ...faulty }), [[1200, 1]]),
  ];
}

/** A firing alert keeps firing while its series are missing, and resolves when healthy values return. */
export function vanishingTest(rule: RenderedRule, { healthy, faulty }: RuleCase): object {
  const [fault, gap] = [Math.ceil(durationOf(rule) / 60) * 60 + 300, 600];
  const samples = timeline([
    [fault, { ...healthy, ...faulty, [OTHER]: 1 }],
    [gap, { [OTHER]: 0 }],
    [LONG_SECONDS, { ...healthy, [OTHER]: 1 }],
  ]);
  return testOf(rule, 'outlasts its series', samples, [
    [fault + gap - STEP_SECONDS, 1],
    [fault + gap + LONG_SECONDS - STEP_SECONDS, 0],
  ]);
}

/**
 * A fault that is always shorter than the rule's duration still fires if it keeps recurring, and keeps
 * firing.
 */
export function flappingTest(rule: RenderedRule, { healthy, faulty, delaySeconds = 0 }: RuleCase): object {
  const steps = Math.floor(durationOf(rule) / STEP_SECONDS);
  // A rule without a duration reads a counter, which needs some samples to rise.
  const short = (steps === 0 ? 5 : Math.max(1, steps - 1)) * STEP_SECONDS;
  const round: readonly Phase[] = [
    [delaySeconds + short, { ...healthy, ...faulty, [OTHER]: 1 }],
    [2 * STEP_SECONDS, { ...healthy, [OTHER]: 1 }],
  ];
  // The fault must be present for three times the rule's duration in total.
  const rounds = Math.ceil((3 * durationOf(rule)) / short) + 3;
  const end = rounds * (delaySeconds + short + 2 * STEP_SECONDS);
  const samples = timeline(Array.from({ length: rounds }, () => round).flat());
  return testOf(rule, 'fires for a flapping fault', samples, [
    [end - 3 * STEP_SECONDS, 1],
    [end - STEP_SECONDS, 1],
  ]);
}

function durationOf(rule: RenderedRule): number {
  return Number.parseInt(rule.for ?? '0s', 10);
}

/** Joins phases of constants and rates into values in promtool's notation. */
function timeline(phases: readonly Phase[]): Samples {
  const names = new Set(phases.flatMap(([, samples]) => Object.keys(samples)));
  const valuesOf = (name: string): string =>
    phases
      .map(([seconds, { [name]: value }]) => {
        const more = seconds / STEP_SECONDS - 1;
        if (value === undefined) return more === 0 ? 'stale' : `stale _x${more}`;
        if (typeof value === 'number') return `${value}x${more}`;
        if (/^\d+\+\d+x120$/.test(value)) return value.replace(/120$/, String(more));
        throw new Error(`the first case of a rule must have constants and rates, got ${value}`);
      })
      .join(' ');
  return Object.fromEntries([...names].map((name) => [name, valuesOf(name)]));
}

/** Builds a promtool test. An alert counts as firing only if it has every label that its message uses. */
function testOf(
  rule: RenderedRule,
  title: string,
  samples: Samples,
  expected: readonly Expectation[],
): object {
  const shown = JSON.stringify(rule.annotations).match(/(?<=\$labels\.)\w+/g) ?? [];
  const firing = [`alertname="${rule.alert}"`, 'alertstate="firing"', 'host!="other"'];
  const cluster = `cluster="${rule.labels['cluster'] ?? ''}"`;
  return {
    name: `${rule.alert} ${title}`,
    interval: `${STEP_SECONDS}s`,
    input_series: Object.entries(samples)
      .filter(([, values]) => values !== undefined)
      .map(([series, values]) => ({
        series: series.includes('{cluster=') ? series : series.replace('{', `{${cluster},`),
        values,
      })),
    promql_expr_test: expected.map(([seconds, count]) => ({
      expr: `count(ALERTS{${[...firing, ...(count === 0 ? [] : shown.map((label) => `${label}!=""`))].join(',')}}) or vector(0)`,
      eval_time: `${seconds}s`,
      exp_samples: [{ labels: '{}', value: count }],
    })),
  };
}
