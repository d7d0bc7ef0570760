import { HostAlias } from '../core/model/hosts/host';
import { AlertRule, Panel, ProductMetrics, Series } from '../core/model/product/metrics';
import { literalPattern, addLabelMatcher, defineMeasurement } from '../core/model/product/promql';
import { byListener, connectionAlerts } from '../core/watching/connection-alerts';
import { selectCurrent } from '../core/watching/current-series';
import { OUTAGE, tooFewServers } from '../core/watching/outages';
import { CONDITION } from '../core/watching/recorded-series';
import { HaproxyListenerConfig, METRICS_SECTION, RESERVED_SECTION_NAMES } from './config/haproxy-config';
import { PROXY_KIND } from './proxy-service';

/** The parts of a pair that its metrics depend on. */
export interface WatchedPair {
  readonly hosts: readonly HostAlias[];
  readonly port: number;
  readonly listeners: readonly HaproxyListenerConfig[];
  readonly floatingAddress: string | undefined;
}

/** Leaves out the states of checks, which are 16 series for each server. */
const KEPT = [
  'haproxy_process_(build_info|current_connections|max_connections|dropped_logs_total)',
  'haproxy_(frontend|backend|server)_(current_sessions|sessions_total|bytes_in_total|bytes_out_total)',
  'haproxy_frontend_(limit_sessions|connections_total|request_errors_total)',
  'haproxy_backend_(active_servers|backup_servers|connection_errors_total|retry_warnings_total|current_queue)',
  'haproxy_server_status',
];

/** Declares the metrics, alerts and panels of a pair. */
export function pairMetrics({ hosts, port, listeners, floatingAddress }: WatchedPair): ProductMetrics {
  // A listener for a single broker is down whenever that broker is, and the cluster's alerts report that.
  const needed = listeners.filter(({ servers, essential }) => servers.length > 1 || essential !== false);
  return {
    product: 'haproxy',
    endpoints: hosts.map((host) => ({ name: 'haproxy', host, service: PROXY_KIND, port, keep: KEPT })),
    alerts: (series) => [
      tooFewServers(series, PROXY_KIND, 1, hosts.length),
      ...(needed.length === 0 ? [] : [...withoutServer(series, needed), proxyWithoutServer(series, needed)]),
      ...connectionAlerts(byListener(shareOfLimit(series), 'proxy')),
      ...(floatingAddress === undefined ? [] : addressAlerts(series, floatingAddress)),
    ],
    panels: (series) => [
      ...listenerPanels(series),
      ...(floatingAddress === undefined ? [] : [holderPanel(series, floatingAddress)]),
    ],
    backends: listeners.flatMap(({ servers }) => servers.map(({ name }) => name)),
    ...(floatingAddress !== undefined && {
      virtualIp: { address: floatingAddress, holders: (series) => holders(series, floatingAddress) },
    }),
  };
}

/** Has one series for each listener whose servers belong to a cluster that is out of service. */
function selectListenersOfDownClusters(series: Series): string {
  const servers = `label_replace(${series('haproxy_server_status')}, "target", "$1", "server", "(.+)")`;
  const hosts = `label_replace(up, "target", "$1", "host", "(.+)")`;
  const outages = `last_over_time(${CONDITION}{role="outage"}[2m]) unless on (cluster) ${series('up')}`;
  return `group by (proxy) (${servers} and on (target) (${hosts} and on (cluster) (${outages})))`;
}

function withoutServer(series: Series, listeners: readonly HaproxyListenerConfig[]): readonly AlertRule[] {
  const healthy = `max by (proxy) (${healthyServers(series, listeners)})`;
  const common = { ...OUTAGE, measuredBy: defineMeasurement(`${healthy} > 0`, 'proxy') };
  return [
    {
      ...common,
      name: 'ListenerWithoutServer',
      expression: `${healthy} == 0 unless ${selectListenersOfDownClusters(series)}`,
      forSeconds: 30,
      summary: { en: 'listener {proxy} has no healthy server', zh: '监听器 {proxy} 没有可用的后端服务器' },
    },
    {
      ...common,
      name: 'BackendClusterDown',
      expression: `${healthy} == 0 and ${selectListenersOfDownClusters(series)}`,
      // Notifies nobody, because the alert of the backend cluster does.
      severity: 'none',
      summary: { en: 'the cluster behind listener {proxy} is down', zh: '监听器 {proxy} 的后端集群不可用' },
    },
  ];
}

/** One proxy that is cut off from the servers leaves the pair without a spare. */
function proxyWithoutServer(series: Series, listeners: readonly HaproxyListenerConfig[]): AlertRule {
  const healthy = healthyServers(series, listeners);
  return {
    name: 'ProxyWithoutServer',
    expression: `max by (host, proxy) (${healthy}) == 0 and on (proxy) (${healthy}) > 0`,
    measuredBy: defineMeasurement(`(${healthy}) > 0`, 'host', 'proxy'),
    forSeconds: 30,
    severity: 'critical',
    role: 'impact',
    summary: {
      en: '{host} cannot reach any server of listener {proxy}, although another proxy can',
      zh: '{host} 无法连通监听器 {proxy} 的任何后端服务器，而另一个代理可以',
    },
    next: 'status',
  };
}

function healthyServers(series: Series, listeners: readonly HaproxyListenerConfig[]): string {
  const names = listeners.map(({ name }) => literalPattern(name)).join('|');
  return ['active', 'backup']
    .map((kind) => addLabelMatcher(series(`haproxy_backend_${kind}_servers`), 'proxy', names))
    .join(' + ');
}

/** Selects a metric of the listeners that clients use. */
function ofListeners(series: Series, metric: string): string {
  const own = [...RESERVED_SECTION_NAMES, METRICS_SECTION].join('|');
  return addLabelMatcher(series(`haproxy_${metric}`), 'proxy', own, '!~');
}

function shareOfLimit(series: Series): string {
  return `100 * ${ofListeners(series, 'frontend_current_sessions')} / ${ofListeners(series, 'frontend_limit_sessions')}`;
}

/** Has one series for each holder of the VIP. The address may be a token, so it is not escaped. */
function holders(series: Series, address: string): string {
  const held = `${series('node_network_address_info').slice(0, -1)},address="${address}"}`;
  return `count by (host) ${selectCurrent(series, held)}`;
}

function addressAlerts(series: Series, address: string): readonly AlertRule[] {
  const count = `count(${holders(series, address)})`;
  return [
    {
      ...OUTAGE,
      name: 'FloatingAddressNotHeld',
      // A proxy gives the address up while an essential listener has no server.
      expression: `count(${series('up', { service: '' })} == 1) unless ${count} unless on () ${selectListenersOfDownClusters(series)}`,
      measuredBy: defineMeasurement(count),
      forSeconds: 30,
      summary: { en: 'no proxy holds the virtual IP', zh: '没有任何代理持有虚拟 IP' },
    },
    {
      name: 'FloatingAddressHeldTwice',
      expression: `${count} > 1`,
      measuredBy: defineMeasurement(count),
      forSeconds: 30,
      severity: 'critical',
      role: 'impact',
      summary: {
        en: '{value} proxies hold the virtual IP at once',
        zh: '{value} 个代理同时持有虚拟 IP',
      },
      next: 'status',
    },
  ];
}

function listenerPanels(series: Series): readonly Panel[] {
  const of = (metric: string): string => ofListeners(series, metric);
  const panel = (title: string, unit: Panel['unit'], expression: string): Panel => ({
    title,
    unit,
    queries: [{ expression, legend: '{proxy}' }],
  });
  return [
    panel('Connections', 'count', `sum by (proxy) (${of('frontend_current_sessions')})`),
    panel('Share of maxConnections', 'percent', `max by (proxy) (${shareOfLimit(series)})`),
    panel('New connections', 'per second', `sum by (proxy) (rate(${of('frontend_connections_total')}[1m]))`),
    panel(
      'Healthy servers',
      'count',
      `min by (proxy) (${of('backend_active_servers')} + ${of('backend_backup_servers')})`,
    ),
    panel(
      'Failed connections to servers',
      'per second',
      `sum by (proxy) (rate(${of('backend_connection_errors_total')}[1m]))`,
    ),
  ];
}

function holderPanel(series: Series, address: string): Panel {
  const expression = `${holders(series, address)} or 0 * max by (host) (${series('up', { service: '' })})`;
  return { title: 'Holds the virtual IP', unit: 'count', queries: [{ expression, legend: '{host}' }] };
}
