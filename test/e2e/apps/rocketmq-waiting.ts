import type { RocketMqCluster } from '../../../lib';

/** Topic and consumer group of the messages that wait inside a broker. */
export const WAITING = 'waiting';
export const DEAD_LETTER_READERS = 'dead-letter-readers';

/** Declares what `waitingClient` uses. A message is a dead letter after its second delivery. */
export function declareWaiting(cluster: RocketMqCluster): void {
  cluster.addTopic(WAITING, { type: 'MIXED', queues: 1 });
  cluster.addConsumerGroup(WAITING, { retries: 1 });
  cluster.addConsumerGroup(DEAD_LETTER_READERS);
}
