import { Panel, PanelQuery, Series } from '../../core/model/product/metrics';
import { selectByQueue } from './queue-series';

/** Selects the messages per second of all brokers for an event, such as `received`. */
export function messageRate(series: Series, event: string): string {
  return `sum(rate(${series(`rabbitmq_global_messages_${event}_total`)}[1m]))`;
}

/** Declares the charts of a group of brokers. */
export function brokerPanels(series: Series): readonly Panel[] {
  const rate = (event: string): string => messageRate(series, event);
  const total = (legend: string, metric: string): PanelQuery => ({
    expression: `sum(${series(metric)})`,
    legend,
  });
  const byHost = (expression: string): PanelQuery => ({
    expression: `sum by (host) (${expression})`,
    legend: '{host}',
  });
  const used = series('rabbitmq_process_resident_memory_bytes');
  return [
    {
      title: 'Messages',
      unit: 'per second',
      queries: ['received', 'confirmed', 'delivered', 'acknowledged'].map((event) => ({
        expression: rate(event),
        legend: event,
      })),
    },
    {
      title: 'Messages in queues',
      unit: 'count',
      queries: [
        total('ready', 'rabbitmq_queue_messages_ready'),
        total('unacknowledged', 'rabbitmq_queue_messages_unacked'),
      ],
    },
    {
      title: 'Longest queues',
      unit: 'count',
      queries: [
        {
          expression: `topk(10, ${selectByQueue(series, series('rabbitmq_detailed_queue_messages'))})`,
          legend: '{queue} in {vhost}',
        },
      ],
    },
    {
      title: 'Redelivered, unroutable and dead-lettered messages',
      unit: 'per second',
      queries: [
        { expression: rate('redelivered'), legend: 'redelivered' },
        {
          expression: ['dropped', 'returned'].map((how) => rate(`unroutable_${how}`)).join(' + '),
          legend: 'unroutable',
        },
        {
          expression: ['rejected', 'expired', 'maxlen', 'delivery_limit']
            .map((why) => rate(`dead_lettered_${why}`))
            .join(' + '),
          legend: 'dead-lettered or dropped',
        },
      ],
    },
    { title: 'Connections', unit: 'count', queries: [byHost(series('rabbitmq_connections'))] },
    { title: 'Consumers', unit: 'count', queries: [byHost(series('rabbitmq_consumers'))] },
    {
      title: 'Share of the memory watermark',
      unit: 'percent',
      queries: [byHost(`100 * ${used} / ${series('rabbitmq_resident_memory_limit_bytes')}`)],
    },
    {
      title: 'Unavailable queues',
      unit: 'count',
      queries: [
        {
          expression: `min(${series('brokers_rabbitmq_queues_without_leader')})`,
          legend: 'without a leader',
        },
        total('stalled', 'brokers_rabbitmq_queues_stalled'),
      ],
    },
  ];
}
