import { omitUndefined } from '../../core/model/options/options';
import { AlertRule, PatternThreshold, Series } from '../../core/model/product/metrics';
import { literalPattern, addLabelMatcher, defineMeasurement } from '../../core/model/product/promql';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { selectByQueue } from './queue-series';
import { Threshold, thresholdsOf, unconsumedQueues } from './thresholds';

const MESSAGES = 'rabbitmq_detailed_queue_messages';

/** The queues whose names match, and the number of messages at which their alert fires. */
type Selection = Omit<PatternThreshold, 'option'>;

/** Declares the alerts for messages that wait in queues, or reach none. */
export function queueAlerts(
  series: Series,
  definitions: DefinitionsBuilder,
  patterns: readonly PatternThreshold[],
): readonly AlertRule[] {
  const declared = thresholdsOf(definitions);
  const listSelections = (option: PatternThreshold['option']): readonly Selection[] =>
    patterns.filter((each) => each.option === option);
  const common = {
    measuredBy: defineMeasurement(series(MESSAGES), 'vhost', 'queue'),
    forSeconds: 30,
    severity: 'warning',
    next: "cli {cluster} -- rabbitmqctl list_queues --vhost '{vhost}' name messages consumers",
  } as const;
  const idle = withoutConsumer(
    series,
    selectionsOf(unconsumedQueues(definitions)),
    listSelections('withoutConsumer'),
  );
  return [
    ...[...selectionsOf(declared.backlog), ...listSelections('backlog')].map((selection) => ({
      ...common,
      name: 'QueueBacklog',
      expression: buildThresholdExpression(series, selection),
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} messages',
        zh: '虚拟主机 {vhost} 的队列 {queue} 积压了 {value} 条消息',
      },
    })),
    ...selectionsOf(declared.deadLetters).map((selection) => ({
      ...common,
      name: 'QueueDeadLetters',
      expression: buildThresholdExpression(series, selection),
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} dead letters',
        zh: '虚拟主机 {vhost} 的队列 {queue} 中有 {value} 条死信',
      },
    })),
    {
      ...common,
      name: 'QueueWithoutConsumer',
      expression: idle,
      forSeconds: 300,
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} messages, and has no consumer',
        zh: '虚拟主机 {vhost} 的队列 {queue} 中有 {value} 条消息，但没有消费者',
      },
    },
    ...stuckAlerts(series),
    ...dropAlerts(series),
  ];
}

/**
 * Selects the queues that have messages and no consumer. A stream keeps the messages that were read.
 * @param exempt queues that have no consumer by design
 * @param limits replace the default for their queues
 */
function withoutConsumer(series: Series, exempt: readonly Selection[], limits: readonly Selection[]): string {
  const others = [
    ...[...exempt, ...limits].map((each) => selectQueueMessages(series, each)),
    series('brokers_rabbitmq_stream'),
  ];
  const byDefault = `${selectByQueue(series, series(MESSAGES))} > 0 unless on (vhost, queue) (${others.join(' or ')})`;
  const waiting = [byDefault, ...limits.map((each) => buildThresholdExpression(series, each))].map(
    (each) => `(${each})`,
  );
  const consumers = selectByQueue(series, series('rabbitmq_detailed_queue_consumers'));
  return `(${waiting.join(' or ')}) and ${consumers} == 0`;
}

function stuckAlerts(series: Series): readonly AlertRule[] {
  const returns = series('brokers_rabbitmq_queue_message_returns');
  const common = { severity: 'warning', next: 'status' } as const;
  return [
    {
      ...common,
      name: 'QueueRedeliveryLoop',
      // A dead letter that people have viewed many times keeps its count, but is in no loop.
      expression: `max by (vhost, queue) (${returns} and changes(${returns}[1h]) > 0)`,
      measuredBy: defineMeasurement(series('brokers_rabbitmq_queues_with_message_returns')),
      forSeconds: 30,
      summary: {
        en: 'Queue {queue} in vhost {vhost} has a message that was returned {value} times',
        zh: '虚拟主机 {vhost} 的队列 {queue} 中有一条消息已被退回 {value} 次',
      },
    },
    {
      ...common,
      name: 'QueueDeadLettersStuck',
      expression: `max by (vhost, queue) (${series('brokers_rabbitmq_queue_waiting_dead_letters')})`,
      measuredBy: defineMeasurement(series('brokers_rabbitmq_queues_with_waiting_dead_letters')),
      // After a failover of the target, a queue sends its dead letters again within three minutes.
      forSeconds: 300,
      summary: {
        en: 'Queue {queue} in vhost {vhost} holds {value} dead letters that no queue accepts',
        zh: '虚拟主机 {vhost} 的队列 {queue} 中有 {value} 条死信没有队列接收',
      },
    },
  ];
}

function dropAlerts(series: Series): readonly AlertRule[] {
  const whileRising = (counter: string): Omit<AlertRule, 'name' | 'summary'> => ({
    expression: `round(sum(increase(${counter}[5m]))) > 0`,
    measuredBy: defineMeasurement(counter),
    forSeconds: 0,
    severity: 'warning',
    next: 'status',
  });
  const atLimit = 'rabbitmq_global_messages_dead_lettered_delivery_limit_total';
  return [
    {
      ...whileRising(series('rabbitmq_global_messages_unroutable_dropped_total')),
      name: 'UnroutableMessages',
      summary: {
        en: '{value} messages matched no binding in the last five minutes, and were dropped',
        zh: '最近五分钟有 {value} 条消息没有匹配任何绑定，已被丢弃',
      },
    },
    {
      ...whileRising(series(atLimit, { dead_letter_strategy: 'disabled' })),
      name: 'DeliveryLimitDrops',
      summary: {
        en: '{value} messages reached a delivery limit in the last five minutes, and were dropped',
        zh: '最近五分钟有 {value} 条消息达到投递次数限制，已被丢弃',
      },
    },
  ];
}

/** Joins all queues of a vhost that share a threshold, so that one comparison covers them. */
function selectionsOf(thresholds: readonly Threshold[]): readonly Selection[] {
  const groups = new Map<string, Omit<Threshold, 'queue'> & { readonly queues: string[] }>();
  for (const { vhost, queue, messages } of thresholds) {
    const id = `${messages} ${vhost}`;
    const group = groups.get(id) ?? { vhost, messages, queues: [] };
    group.queues.push(literalPattern(queue));
    groups.set(id, group);
  }
  return [...groups.values()].map(({ queues, ...group }) => ({ ...group, names: queues.join('|') }));
}

function selectQueueMessages(series: Series, { vhost, names }: Selection): string {
  return addLabelMatcher(series(MESSAGES, omitUndefined({ vhost })), 'queue', names);
}

function buildThresholdExpression(series: Series, selection: Selection): string {
  return `${selectByQueue(series, selectQueueMessages(series, selection))} >= ${selection.messages}`;
}
