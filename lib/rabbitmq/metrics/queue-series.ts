import { Series } from '../../core/model/product/metrics';

/**
 * Has one series of `selector` for each queue. A leader that is cut off keeps reporting its last counts
 * beside its successor, so those of the best connected brokers win.
 */
export function selectByQueue(series: Series, selector: string): string {
  const connected = series('brokers_rabbitmq_connected_nodes');
  const preferred = `${selector} unless on (host) (${connected} < scalar(max(${connected})))`;
  return `(max by (vhost, queue) (${preferred}) or max by (vhost, queue) (${selector}))`;
}
