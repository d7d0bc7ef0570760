import { ISecret } from '../lib/core/model/secret';
import { KafkaCluster } from '../lib/kafka/cluster';
import { APP_NAME } from './logins';

/** Declares topics, and a user who may produce to them, also in transactions, and consume them in any group. */
export function declareTopics(cluster: KafkaCluster, topics: readonly string[], password: ISecret): void {
  const app = cluster.addUser(APP_NAME, { password });
  for (const name of topics) {
    const topic = cluster.addTopic(name);
    topic.grantProduce(app, { transactionalIds: [`${APP_NAME}-*`] });
    topic.grantConsume(app, { groups: ['*'] });
  }
}
