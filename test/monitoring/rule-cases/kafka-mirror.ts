import { KafkaCluster } from '../../../lib';
import { RuleCases } from './rule-cases';

const [FAILING, WARNINGS] = ['failing', 'warnings'].map(
  (name) => `brokers_kafka_mirror_${name}{host="kafka-mirror-old-1",service="mirror"}`,
) as [string, string];

export const CASES: RuleCases = {
  declare: (stack, platform) =>
    new KafkaCluster(stack, 'kafka', { platform }).addMirror('old', {
      from: { servers: ['192.168.0.11:9092'] },
      topics: ['orders'],
    }),
  cases: {
    MirrorFailing: { healthy: { [FAILING]: 0 }, faulty: { [FAILING]: 1 } },
    MirrorIncomplete: { healthy: { [WARNINGS]: 0 }, faulty: { [WARNINGS]: 2 } },
  },
};
