/** Describes what the relay needs to serve the overview page. */
import { commandPrefix } from '../../core/model/command-prefix';
import { readableFile } from '../../core/model/hosts/server-service';
import { FileSpec } from '../../core/model/hosts/service';
import { Panel } from '../../core/model/product/metrics';
import { seriesOf } from '../../core/model/product/promql';
import { shellQuote } from '../../core/node/container-options';
import { sourceOf } from '../../core/node/script';
import { HOST_STATE } from '../../core/watching/recorded-series';
import { DASHBOARDS } from '../paths';
import { MONITORING_PORTS } from '../product';
import { ClusterView } from './cluster-view';
import { chartOf } from './dashboard';
import { AlertWording } from './rule-groups';

const latest = (metric: string): string => `last_over_time(${metric}[1m])`;
const [USED, FREE] = [latest('brokers_disk_used_bytes'), latest('brokers_disk_free_bytes')];
const BACKUP = 'brokers_backup_newest_timestamp_seconds';

/** MetricsQL for the page's figures. Each query covers all clusters. */
const QUERIES = {
  scraped: 'max by (cluster, host) (tlast_over_time(up[1m]))',
  state: `max by (cluster, host) (${latest(HOST_STATE)})`,
  memory: `sum by (cluster, host) (${latest('brokers_memory_used_bytes')})`,
  disk: `max by (cluster, host) (100 * ${USED} / (${USED} + ${FREE}))`,
  // The last backup matters most when no host is left to report it.
  backup: `max by (cluster) (${latest(BACKUP)}) or max by (cluster) (last_over_time(${BACKUP}[7d]))`,
};

/** Renders the page's settings, style and script. The relay reads them for each request. */
export function overviewFiles(
  monitoring: string,
  views: readonly ClusterView[],
  wording: AlertWording,
): readonly FileSpec[] {
  const command = (name: string, stack = wording.stack): string =>
    `${commandPrefix()} cdktf-brokers ${name} ${shellQuote(stack)}`;
  const settings = {
    stack: wording.stack,
    language: wording.language,
    ports: MONITORING_PORTS,
    // Relative links also work through a published port, and under a proxy's path prefix.
    dashboards: `..${DASHBOARDS}`,
    statusCommand: command('status'),
    alertsCommand: `${command('alerts')} --monitoring ${monitoring}`,
    queries: QUERIES,
    clusters: views.map((view) => ({
      name: view.cluster,
      product: view.product,
      statusCommand: command('status', view.stack),
      hosts: view.hosts.map(({ name, address }) => ({ name, address })),
      figures: { ...view.figures, holders: view.virtualIp?.holders(seriesOf(view.cluster)) },
      virtualIps: listVirtualIps(view, views),
      charts: view.rows.flatMap(({ panels }) => panels.map(describeChart)),
    })),
  };
  return Object.entries({
    'overview.json': JSON.stringify(settings, undefined, 2),
    'overview.css': sourceOf('overview.css'),
    'overview.mjs': sourceOf('overview.mjs'),
  }).map(([name, text]) => readableFile(`/etc/monitoring/${name}`, text, 'reload'));
}

/** Lists the cluster's own VIP, and those of its front ends. */
function listVirtualIps(view: ClusterView, all: readonly ClusterView[]): readonly object[] {
  return all
    .filter(
      (other) => other === view || view.hosts.some(({ name }) => other.backends?.includes(name) === true),
    )
    .flatMap(({ cluster, virtualIp }) =>
      virtualIp === undefined ? [] : [{ address: virtualIp.address, pair: cluster }],
    );
}

/** A dashboard's tab has no URL, so a link opens the queries of one chart on the page Query. */
function describeChart(panel: Panel): object {
  const { title, unit, expr } = chartOf(panel);
  const queries = expr.map((expression, index) => {
    // That page shows each line's labels by itself.
    const name = panel.queries[index]?.legend.replace(/\{\w+\}/g, '').trim() ?? '';
    return /\p{L}/u.test(name) ? `alias(${expression}, ${JSON.stringify(name)})` : expression;
  });
  return { title: unit === '' ? title : `${title} (${unit})`, queries };
}
