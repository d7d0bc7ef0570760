import { Panel } from '../../core/model/metrics';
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

/** Renders the dashboard of a cluster for the pages of VictoriaMetrics. */
export function renderDashboard({ cluster, rows }: ClusterView): string {
  const dashboard = {
    title: cluster,
    rows: rows.map(({ title, panels }) => ({ title, panels: panels.map(chartOf) })),
  };
  return JSON.stringify(dashboard, undefined, 2);
}

function chartOf({ title, unit, queries }: Panel): object {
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
