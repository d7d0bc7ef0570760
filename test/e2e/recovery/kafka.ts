import { KafkaCluster } from '../../../lib';
import { ROW as CONTRACT } from '../contract/kafka';
import { FEW_PARTITIONS } from '../kafka/frugal-servers';
import { RecoveryRow } from './row';

export const ROW: RecoveryRow = {
  ...CONTRACT,
  value: 1,
  declare: (stack, { common, users, value, flushed = false }) => {
    const product = new KafkaCluster(stack, 'kafka', {
      ...common,
      memoryMiB: { broker: 512, controller: 256 },
      brokerProperties: { ...FEW_PARTITIONS, 'num.replica.fetchers': value },
    });
    const orders = product.addTopic('orders', flushed ? { config: { 'flush.messages': 1 } } : {});
    for (const [name, password] of users) {
      const user = product.addUser(name, { password });
      orders.grantProduce(user);
      orders.grantConsume(user, { groups: [name] });
    }
    return { product, endpoint: product.bootstrapServers.join(',') };
  },
};
