/** Declares what the alerts for a cluster that is out of service have in common. */
import { AlertRule, Series } from '../model/metrics';
import { measured } from '../model/promql';
import { plannedStops } from './planned-stops';

/** Lasts longer than a failover. Including scrape and evaluation, the alert is sent within a minute. */
export const OUTAGE = { forSeconds: 20, severity: 'critical', role: 'outage', next: 'status' } as const;

/** Has one series for each host of `service`, which is 1 while it answers. Leaves out removed hosts. */
export function servers(series: Series, service: string): string {
  return `(max by (host) (${series('up', { service })}) unless on (host) ${plannedStops(series, 'removed')})`;
}

/** Declares the alert for fewer than `least` servers that answer. `least` is PromQL, or a number. */
export function tooFewServers(series: Series, service: string, least: number | string): AlertRule {
  return {
    ...OUTAGE,
    name: 'TooFewServers',
    expression: `sum(${servers(series, service)}) < ${least}`,
    measuredBy: measured(series('up', { service })),
    summary: { en: 'too few servers are running: {value}', zh: '正在运行的节点太少，只有 {value} 个' },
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
