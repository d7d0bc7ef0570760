/**
 * Makes alerts tolerate flapping and missing data, in PromQL that vmalert and Prometheus both evaluate.
 * A recording rule stores when the condition of an alert has held. The alerting rule reads that series.
 */
import { AlertRule, Series } from '../../core/model/product/metrics';
import { plannedStops } from '../../core/watching/planned-stops';
import { CONDITION, CLUSTER_OBSERVED_METRIC } from '../../core/watching/recorded-series';
import { silentServices } from './common-alerts';

/** Time between two evaluations. */
export const INTERVAL_SECONDS = 5;
/** An alert ends when its condition has been false for this long. */
const HOLD_SECONDS = 60;
/** A condition that comes and goes must hold for this many times its duration, within the window. */
const FLAPPING = { times: 3, leastWindowSeconds: 600, windowTimes: 10 };
/** The labels that `ALERTS` has in addition to those of the condition. */
const ADDED_ALERT_LABELS = 'alertgroup, alertname, alertstate, cluster, product, role, severity';

/**
 * Has one series while every target of a cluster has answered for two minutes, and no report has failed.
 * A series that is missing then belongs to something that was deleted, such as a queue.
 */
export function observedExpression(series: Series): string {
  const gaps = [
    silentServices(series),
    `${series('brokers_service_running')} == 0`,
    series('brokers_report_failed'),
  ].map((each) => `(${each})`);
  return `group(${series('up')}) unless max(count_over_time((${gaps.join(' or ')})[2m:10s]))`;
}

/** Has the series of `rule` that are wrong now, and those of a firing alert that cannot be measured. */
export function recordedExpression(series: Series, rule: AlertRule): string {
  const { measuredBy } = rule;
  const unmeasured = [
    `${selectRecentCondition(series, rule, 300)} and ignoring (${ADDED_ALERT_LABELS}) ${selectFiringAlerts(series, rule)}`,
    ...(measuredBy === undefined ? [] : [`on (${measuredBy.labels.join(', ')}) (${measuredBy.expression})`]),
    `on () ${series(CLUSTER_OBSERVED_METRIC)}`,
  ];
  return `(${condition(series, rule)}) or (${unmeasured.join(' unless ')})`;
}

/** Has the series of `rule` that are wrong now, or were lately and either fire or keep coming back. */
export function alertExpression(series: Series, rule: AlertRule): string {
  const { name, forSeconds } = rule;
  const window = Math.max(FLAPPING.leastWindowSeconds, FLAPPING.windowTimes * forSeconds);
  const samples = `count_over_time(${series(CONDITION, { alert: name })}[${window}s])`;
  const flapping = `${samples} > ${Math.floor((FLAPPING.times * forSeconds) / INTERVAL_SECONDS)}`;
  const remembered = `${selectFiringAlerts(series, rule)} or max without (alert) (${flapping})`;
  const held = `${selectRecentCondition(series, rule, HOLD_SECONDS)} and ignoring (${ADDED_ALERT_LABELS}) (${remembered})`;
  return `(${condition(series, rule)}) or (${held})`;
}

/** Leaves out what a planned stop explains. An alert that fired before the stop is not over for that. */
function condition(series: Series, rule: AlertRule): string {
  const { role, expression } = rule;
  if (role !== 'cause' && role !== 'consequence') return expression;
  const labels = role === 'cause' ? 'host' : '';
  const explained = `${plannedStops(series)} unless on (${labels}) ${selectFiringAlerts(series, rule)}`;
  return `(${expression}) unless on (${labels}) (${explained})`;
}

function selectFiringAlerts(series: Series, { name }: AlertRule): string {
  return series('ALERTS', { alertname: name, alertstate: 'firing' });
}

/** Selects the last value of the condition within `seconds`. */
function selectRecentCondition(series: Series, { name }: AlertRule, seconds: number): string {
  return `max without (alert, cluster, role) (last_over_time(${series(CONDITION, { alert: name })}[${seconds}s]))`;
}
