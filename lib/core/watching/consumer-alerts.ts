import { AlertRule, Measurement, PatternThreshold } from '../model/product/metrics';
import { defineMeasurement } from '../model/product/promql';

/** Says how a product with consumer groups measures them. */
export interface ConsumerMetrics {
  /** Selects the lags, or only those whose names match a regular expression. */
  readonly lag: (names?: string) => string;
  /** Selects a number that changes when a group commits. It has the labels of the lags. */
  readonly offsets: string;
  /** Whether the series have the label `topic` beside `consumer_group`. */
  readonly hasTopic: boolean;
  readonly thresholds: readonly Pick<PatternThreshold, 'names' | 'messages'>[];
  readonly next: string;
}

/** Declares the alerts for consumer groups that are behind, and for those that have stopped. */
export function consumerAlerts({
  lag,
  offsets,
  hasTopic,
  thresholds,
  next,
}: ConsumerMetrics): readonly AlertRule[] {
  const measuredBy = defineMeasurement(lag(), 'consumer_group', ...(hasTopic ? ['topic'] : []));
  const common = { measuredBy, severity: 'warning', next } as const;
  const [en, zh] = hasTopic ? [' on topic {topic}', '在主题 {topic} 上'] : ['', ''];
  const recent = `(${offsets})[2m:30s]`;
  return [
    ...thresholds.map(({ names, messages }) => ({
      ...common,
      name: 'ConsumerLag',
      expression: `${lag(names)} >= ${messages}`,
      forSeconds: 60,
      summary: {
        en: `Consumer group {consumer_group} is {value} messages behind${en}`,
        zh: `消费组 {consumer_group} ${zh}积压了 {value} 条消息`,
      },
    })),
    {
      ...common,
      name: 'ConsumersStopped',
      expression: `${lag()} > 0 and max_over_time(${recent}) == min_over_time(${recent})`,
      forSeconds: 180,
      summary: {
        en: `Consumer group {consumer_group} has stopped consuming, and {value} messages are waiting${en}`,
        zh: `消费组 {consumer_group} 已停止消费，${zh}有 {value} 条消息在等待`,
      },
    },
  ];
}

/**
 * Declares the alert for unread messages that retention is about to delete, or has deleted.
 * @param messages selects their number, with the labels `consumer_group` and `topic`
 */
export function expiryAlert(messages: string, measuredBy: Measurement): AlertRule {
  return {
    name: 'UnreadMessagesExpiring',
    expression: `max by (consumer_group, topic) (${messages}) > 0`,
    measuredBy,
    forSeconds: 120,
    severity: 'warning',
    summary: {
      en: 'Consumer group {consumer_group} is losing {value} unread messages of topic {topic} to retention',
      zh: '消费组 {consumer_group} 在主题 {topic} 上有 {value} 条未读消息即将或已经过期',
    },
    next: 'status',
  };
}
