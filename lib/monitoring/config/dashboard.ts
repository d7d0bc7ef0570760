import { Panel, PanelQuery, Series } from '../../core/model/product/metrics';
import { addLabelMatcher, seriesOf } from '../../core/model/product/promql';
import { HOST_STATE, STATE } from '../../core/watching/recorded-series';
import { ClusterView } from './cluster-view';

/** The pages of VictoriaMetrics know no units, so a query is divided to fit its sign. */
const UNITS: Readonly<Record<Panel['unit'], { readonly sign: string; readonly divisor?: number }>> = {
  count: { sign: '' },
  bytes: { sign: 'MiB', divisor: 1024 * 1024 },
  seconds: { sign: 's' },
  percent: { sign: '%' },
  'per second': { sign: '/s' },
  'bytes per second': { sign: 'KiB/s', divisor: 1024 },
};
const CLUSTER_STATES = [
  [2, 'is OUT OF SERVICE'],
  [1, 'is DEGRADED'],
  [0, 'is healthy'],
] as const;
const HOST_STATES = [
  [-1, 'DOES NOT ANSWER'],
  [0, 'has a SERVICE DOWN'],
  [1, 'is up'],
] as const;

/** Renders the dashboard of a cluster for VictoriaMetrics. Only its first row is open at first. */
export function renderDashboard({ cluster, rows }: ClusterView): string {
  return render(cluster, [
    ...rows,
    { title: 'History of states', panels: statePanels(seriesOf(cluster), '') },
  ]);
}

/** Renders the dashboard with the state of all clusters. */
export function renderStates(views: readonly ClusterView[]): string {
  const names = views.map(({ cluster }) => cluster).join('|');
  const series: Series = (metric, labels = {}) =>
    Object.entries(labels).reduce(
      (selector, [label, value]) => addLabelMatcher(selector, label, value),
      `${metric}{cluster=~"${names}"}`,
    );
  return render('States', [{ title: 'All clusters', panels: statePanels(series, '{cluster}: ') }]);
}

/**
 * These pages have only line charts. So each line shows the history, and its legend says what holds now.
 * @param prefix precedes the name of an alert
 */
function statePanels(series: Series, prefix: string): readonly Panel[] {
  // After the function, `@` would make a subquery, which lags by up to one step of the chart.
  const now = (selector: string, seconds = 20): string => `last_over_time(${selector}[${seconds}s] @ end())`;
  // A busy monitoring host records the states late.
  const queryRecordedState = (metric: string): string => now(series(metric), 60);
  const byState = (
    metric: string,
    label: string,
    states: readonly (readonly [number, string])[],
    current = queryRecordedState(metric),
  ): PanelQuery[] =>
    states.map(([value, text]) => ({
      expression: `max by (${label}) (${series(metric)}) and on (${label}) ${current} == ${value}`,
      legend: `{${label}} ${text}`,
    }));
  // The recorded state follows an alert one evaluation later, when its message has already been sent.
  const outages = now(series('ALERTS', { alertstate: 'firing', role: 'outage' }));
  const state = `(2 * group by (cluster) (${outages}) or max by (cluster) (${queryRecordedState(STATE)}))`;
  const alerts = addLabelMatcher(series('ALERTS', { alertstate: 'firing' }), 'severity', 'critical|warning');
  const alertLabels = 'cluster, alertname, severity, host, queue, consumer_group';
  const firing = `max by (${alertLabels}) (${alerts}) and on (${alertLabels}) ${now(alerts)}`;
  return [
    { title: 'State', unit: 'count', queries: byState(STATE, 'cluster', CLUSTER_STATES, state) },
    { title: 'Hosts', unit: 'count', queries: byState(HOST_STATE, 'host', HOST_STATES) },
    {
      title: 'Firing alerts',
      unit: 'count',
      queries: [
        {
          expression: `label_join(${firing}, "subject", " ", "host", "queue", "consumer_group")`,
          legend: `${prefix}{alertname} {subject} ({severity})`,
        },
        { expression: `vector(0) unless on () ${now(alerts)}`, legend: 'none' },
      ],
    },
  ];
}

function render(title: string, rows: ClusterView['rows']): string {
  const dashboard = {
    title,
    rows: rows.map((row) => ({ title: row.title, panels: row.panels.map(chartOf) })),
  };
  return JSON.stringify(dashboard, undefined, 2);
}

/** A panel in the format of VictoriaMetrics. */
export interface Chart {
  readonly title: string;
  readonly unit: string;
  readonly width: number;
  readonly expr: readonly string[];
  readonly alias: readonly string[];
}

export function chartOf({ title, unit, queries }: Panel): Chart {
  const { sign, divisor } = UNITS[unit];
  return {
    title,
    unit: sign,
    width: 4,
    expr: queries.map(({ expression }) =>
      divisor === undefined ? expression : `(${expression}) / ${divisor}`,
    ),
    alias: queries.map(({ legend }) => legend.replace(/\{\w+\}/g, '{$&}')),
  };
}
