import { ClusterFigures, Series } from '../../core/model/product/metrics';
import { messageRate } from './panels';
import { selectByQueue } from './queue-series';

/** Declares the overview's figures. A stream keeps the messages that were read, so it has no backlog. */
export function brokerFigures(series: Series): ClusterFigures {
  const byQueue = (metric: string): string =>
    selectByQueue(series, series(`rabbitmq_detailed_queue_${metric}`));
  // Without queues there are no series to add up.
  const total = (queues: string): string => `sum(${queues}) or 0 * count(${series('rabbitmq_queues')})`;
  return {
    incoming: messageRate(series, 'received'),
    outgoing: messageRate(series, 'delivered'),
    backlog: total(`${byQueue('messages')} unless on (vhost, queue) ${series('brokers_rabbitmq_stream')}`),
    consumers: total(byQueue('consumers')),
  };
}
