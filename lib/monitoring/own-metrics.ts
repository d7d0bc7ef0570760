import { HostAlias } from '../core/model/host';
import { GroupMetrics } from '../core/model/metrics';
import { MONITORING, MONITORING_PORTS } from './product';

/** Declares what the monitoring host checks of itself. */
export function ownMetrics(cluster: string, host: HostAlias): GroupMetrics {
  const local = { ...host, address: '127.0.0.1' };
  return {
    cluster,
    product: MONITORING.kind,
    hosts: [host],
    endpoints: [
      {
        name: 'alertmanager',
        host: local,
        service: 'alertmanager',
        port: MONITORING_PORTS.alertmanager,
        keep: ['alertmanager_(alerts|notifications_total|notification_requests_failed_total)'],
      },
    ],
    alerts: () => [],
    panels: (series) => [
      {
        title: 'Alerts',
        unit: 'count',
        queries: [{ expression: `sum by (state) (${series('alertmanager_alerts')})`, legend: '{state}' }],
      },
    ],
  };
}
