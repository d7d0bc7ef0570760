import { HostAlias } from '../../core/model/hosts/host';
import { ProductMetrics } from '../../core/model/product/metrics';
import { KAFKA } from '../product';
import { kafkaAlerts, WatchedCluster } from './alerts';
import { endpointsOf } from './jmx-exporter';
import { kafkaFigures, kafkaPanels } from './panels';

/**
 * Declares the metrics, alerts and panels of a cluster.
 * @param controllers those on the brokers' hosts
 */
export function kafkaMetrics(
  brokers: readonly HostAlias[],
  controllers: readonly HostAlias[],
  alarms: WatchedCluster['alarms'],
  minInSyncReplicas: number,
): ProductMetrics {
  const cluster = { alarms, brokers: brokers.length, minInSyncReplicas };
  return {
    product: KAFKA.kind,
    endpoints: [...endpointsOf('broker', brokers), ...endpointsOf('controller', controllers)],
    thresholdOptions: ['consumerLag'],
    alerts: (series, thresholds = []) => kafkaAlerts(series, cluster, thresholds),
    panels: kafkaPanels,
    figures: kafkaFigures,
  };
}
