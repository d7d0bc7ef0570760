/** Declares what the alerts for a cluster that is out of service have in common. */
import { AlertRule, Series } from '../model/product/metrics';
import { addLabelMatcher, defineMeasurement } from '../model/product/promql';
import { plannedStops } from './planned-stops';
import { CONDITION } from './recorded-series';

const TAKES_WRITES = 'brokers_takes_writes';

/** Lasts longer than a failover. Including scrape and evaluation, the alert is sent within a minute. */
export const OUTAGE = { forSeconds: 20, severity: 'critical', role: 'outage', next: 'status' } as const;

/** Has one series for each host of `service`, which is 1 while it answers. Leaves out removed hosts. */
export function servers(series: Series, service: string): string {
  return `(max by (host) (${series('up', { service })}) unless on (host) ${plannedStops(series, 'removed')})`;
}

/** Declares the alert for writes that fail while no other alert names a cause. */
export function declareWritesAlert(series: Series): AlertRule {
  const writable = `max(${series(TAKES_WRITES)})`;
  const others = addLabelMatcher(series(CONDITION, { role: 'outage' }), 'alert', 'WritesFail', '!=');
  return {
    ...OUTAGE,
    name: 'WritesFail',
    expression: `${writable} == 0 unless on () last_over_time(${others}[1m])`,
    measuredBy: defineMeasurement(writable),
    summary: { en: 'the write check fails on every host', zh: '所有主机上的写入检查均失败' },
  };
}

/**
 * Ends an outage that the write check disproves, as on the survivor of a recovery. The check must be newer
 * than the fault, so the `condition` must have held for 90 s.
 */
export function excludeWhileWritable(series: Series, condition: string): string {
  const earlier = `count_over_time((${condition})[90s:10s]) >= 9`;
  return `(${condition}) unless on () (max(${series(TAKES_WRITES)}) == 1 and on () ${earlier})`;
}

/** Declares the alert for fewer than `least` of `count` servers that answer. `least` may be PromQL. */
export function tooFewServers(
  series: Series,
  service: string,
  least: number | string,
  count: number,
): AlertRule {
  return {
    ...OUTAGE,
    name: 'TooFewServers',
    expression: excludeWhileWritable(series, `sum(${servers(series, service)}) < ${least}`),
    measuredBy: defineMeasurement(series('up', { service })),
    summary: {
      en: `too few servers are running: {value} of ${count}`,
      zh: `正在运行的节点太少，${count} 个中只有 {value} 个`,
    },
  };
}

/** Counts the servers that make a majority. */
export function majorityOf(series: Series, service: string): string {
  return `floor(count(${servers(series, service)}) / 2) + 1`;
}

/** Selects the hosts that were down within the last two minutes. Their services may still be starting. */
export function wasDown(series: Series): string {
  return `min_over_time((max by (host) (${series('up')}))[2m:10s]) == 0`;
}
