import { HostSpec } from '../../core/model/hosts/host';
import { ProductMetrics } from '../../core/model/product/metrics';
import { ROCKETMQ } from '../product';
import { rocketMqAlerts, WatchedCluster } from './alerts';
import { rocketMqFigures, rocketMqPanels } from './panels';
import { endpointsOf } from './sources';

/** Declares the metrics, alerts and panels of a cluster. */
export function rocketMqMetrics(
  hosts: readonly HostSpec[],
  given: Omit<WatchedCluster, 'proxies'>,
): ProductMetrics {
  const endpoints = endpointsOf(hosts);
  const cluster = { ...given, proxies: endpoints.filter(({ service }) => service === 'proxy').length };
  return {
    product: ROCKETMQ.kind,
    endpoints,
    thresholdOptions: ['consumerLag', 'deadLetters'],
    alerts: (series, thresholds = []) => rocketMqAlerts(series, cluster, thresholds),
    panels: (series) => rocketMqPanels(series, cluster),
    figures: rocketMqFigures,
  };
}
