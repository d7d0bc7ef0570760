import { RocketMqCluster } from '../../../lib';
import { ROW as CONTRACT } from '../contract/rocketmq';
import { rocketMqClient } from '../traffic/rocketmq';
import { RecoveryRow } from './row';

export const ROW: RecoveryRow = {
  ...CONTRACT,
  value: 10_000,
  declare: (stack, { common, users, value, flushed = false, confirmsAlone = false }) => {
    const product = new RocketMqCluster(stack, 'rocketmq', {
      ...common,
      hosts: 3,
      groups: 1,
      copies: 3,
      brokerProperties: {
        registerNameServerPeriod: value,
        minInSyncReplicas: confirmsAlone ? undefined : 2,
        flushDiskType: flushed ? 'SYNC_FLUSH' : undefined,
      },
    });
    product.addTopic('orders');
    product.addConsumerGroup('orders');
    for (const [name, password] of users) {
      product.addUser(name, { password });
      product.addAcl(name, { topics: ['*'], consumerGroups: ['*'], actions: ['Pub', 'Sub', 'Get'] });
    }
    // The client takes one proxy alone: that of the host which dies last.
    return { product, endpoint: product.endpoints.at(-1) ?? '' };
  },
  client: (login, recovered) => rocketMqClient(login, 'orders', recovered),
};
