import { ClusterFigures, Panel, Series } from '../../core/model/product/metrics';
import { byConsumerGroup, inSyncReplicas, WatchedCluster } from './alerts';

/** Declares the overview's figures. */
export function rocketMqFigures(series: Series): ClusterFigures {
  const rate = (way: string): string =>
    `sum(rate(${series(`rocketmq_messages_${way}_total`, { is_system: 'false' })}[1m]))`;
  return {
    incoming: rate('in'),
    outgoing: rate('out'),
    backlog: `sum(${byConsumerGroup(series('brokers_rocketmq_consumer_lag'))})`,
  };
}

/** Lists the dashboard panels of a cluster. */
export function rocketMqPanels(series: Series, { hasControllers }: WatchedCluster): readonly Panel[] {
  const inAndOut = (title: string, unit: Panel['unit'], metric: string): Panel => ({
    title,
    unit,
    queries: ['in', 'out'].map((way) => ({
      expression: `sum by (service) (rate(${series(`${metric}_${way}_total`, { is_system: 'false' })}[1m]))`,
      legend: `{service} ${way}`,
    })),
  });
  const largest = (title: string, metric: string): Panel => ({
    title,
    unit: 'count',
    queries: [{ expression: `topk(10, ${byConsumerGroup(series(metric))})`, legend: '{consumer_group}' }],
  });
  return [
    inAndOut('Messages', 'per second', 'rocketmq_messages'),
    inAndOut('Message traffic', 'bytes per second', 'rocketmq_throughput'),
    largest('Largest consumer lags', 'brokers_rocketmq_consumer_lag'),
    largest('Unread dead letters', 'brokers_rocketmq_dead_letters'),
    {
      title: 'In-sync replicas',
      unit: 'count',
      queries: [{ expression: inSyncReplicas(series), legend: '{service}' }],
    },
    {
      title: 'Not yet flushed',
      unit: 'bytes',
      queries: [{ expression: series('rocketmq_storage_flush_behind_bytes'), legend: '{host} {service}' }],
    },
    ...(hasControllers ? controllerPanels(series) : []),
  ];
}

function controllerPanels(series: Series): readonly Panel[] {
  const heard = `max by (broker_set) (${series('active_broker_num')})`;
  return [
    {
      title: 'Active controller',
      unit: 'count',
      queries: [{ expression: series('brokers_rocketmq_controller_active'), legend: '{host}' }],
    },
    {
      title: 'Active brokers',
      unit: 'count',
      queries: [{ expression: heard, legend: '{broker_set}' }],
    },
  ];
}
