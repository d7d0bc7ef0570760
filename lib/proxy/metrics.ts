import { HostAlias } from '../core/model/host';
import { AlertRule, Panel, ProductMetrics, Series } from '../core/model/metrics';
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
  // A listener that leads to one broker of a cluster is down with it, which that cluster tells.
  const needed = listeners.filter(({ servers, essential }) => servers.length > 1 || essential !== false);
  return {
    product: 'haproxy',
    endpoints: hosts.map((host) => ({ name: 'haproxy', host, service: PROXY_KIND, port, keep: KEPT })),
    alerts: (series) => [
      ...needed.map(({ name }) => withoutServer(series, name)),
      ...(floatingAddress === undefined ? [] : addressAlerts(series, floatingAddress)),
    ],
    panels: (series) => [
      ...listenerPanels(series),
      ...(floatingAddress === undefined ? [] : [holderPanel(series, floatingAddress)]),
    ],
  };
}

function withoutServer(series: Series, proxy: string): AlertRule {
  const [active, backup] = ['active', 'backup'].map((kind) =>
    series(`haproxy_backend_${kind}_servers`, { proxy }),
  );
  return {
    name: 'ListenerWithoutServer',
    expression: `min by (proxy) (${active} + ${backup}) == 0`,
    forSeconds: 30,
    severity: 'critical',
    role: 'clients',
    summary: { en: 'Listener {proxy} has no living server', zh: '监听器 {proxy} 没有可用的后端服务器' },
    next: 'status',
  };
}

/** Has one series for each holder. The address may be a token, so it is not quoted as a text. */
function holders(series: Series, address: string): string {
  return `count by (host) (${series('node_network_address_info').slice(0, -1)},address="${address}"})`;
}

function addressAlerts(series: Series, address: string): readonly AlertRule[] {
  const count = `count(${holders(series, address)})`;
  return [
    {
      name: 'FloatingAddressNotHeld',
      expression: `count(${series('up', { service: '' })} == 1) unless ${count}`,
      forSeconds: 30,
      severity: 'critical',
      role: 'clients',
      summary: { en: 'No proxy holds the floating address', zh: '没有任何代理持有浮动地址' },
      next: 'status',
    },
    {
      name: 'FloatingAddressHeldTwice',
      expression: `${count} > 1`,
      forSeconds: 30,
      severity: 'critical',
      role: 'consequence',
      summary: {
        en: '{value} proxies hold the floating address at once',
        zh: '{value} 个代理同时持有浮动地址',
      },
      next: 'status',
    },
  ];
}

function listenerPanels(series: Series): readonly Panel[] {
  const own = [...RESERVED_SECTION_NAMES, METRICS_SECTION].join('|');
  const of = (metric: string): string => `${series(`haproxy_${metric}`).slice(0, -1)},proxy!~"${own}"}`;
  const panel = (title: string, unit: Panel['unit'], expression: string): Panel => ({
    title,
    unit,
    queries: [{ expression, legend: '{proxy}' }],
  });
  const open = of('frontend_current_sessions');
  return [
    panel('Connections', 'count', `sum by (proxy) (${open})`),
    panel(
      'Share of maxConnections',
      'percent',
      `max by (proxy) (100 * ${open} / ${of('frontend_limit_sessions')})`,
    ),
    panel('New connections', 'per second', `sum by (proxy) (rate(${of('frontend_connections_total')}[1m]))`),
    panel(
      'Living servers',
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
  return { title: 'Holds the floating address', unit: 'count', queries: [{ expression, legend: '{host}' }] };
}
