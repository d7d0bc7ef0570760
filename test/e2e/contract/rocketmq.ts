import assert from 'node:assert';
import { RocketMqCluster } from '../../../lib';
import { buildFrugalImage } from '../rocketmq/frugal-servers';
import { request } from '../rocketmq/servers';
import { logIn, rocketMqClient } from '../traffic/rocketmq';
import { reasonOf, Row } from './row';

const [GET_BROKER_CONFIG, DELETE_GROUP, UPDATE_ACL] = [26, 207, 3007];

export const ROW: Row = {
  images: (rocketmq) => buildFrugalImage(rocketmq).then(() => ({ rocketmq })),
  declare: (stack, { common, users, value, tls }) => {
    const product = new RocketMqCluster(stack, 'rocketmq', {
      ...common,
      ...(tls && { tls }),
      // One group takes the messages while the broker of the other restarts.
      hosts: 2,
      groups: 2,
      copies: 1,
      replication: 'async',
      settings: {
        maxTransferCountOnMessageInMemory: value,
        // A flush costs processor time, and a broker that stops waits for the next one.
        timerFlushIntervalMs: 3000,
        // A name server that has missed a broker's start learns of it sooner.
        registerNameServerPeriod: 10_000,
      },
    });
    const [orders, group] = [product.addTopic('orders'), product.addConsumerGroup('orders')];
    for (const [name, password] of users) {
      const user = product.addUser(name, { password });
      orders.grantProduce(user);
      orders.grantConsume(user, { groups: [group] });
    }
    // The client takes one proxy alone.
    return { product, endpoint: product.endpoints[0] ?? '' };
  },
  servers: ['1-broker-a', '2-broker-b'],
  values: [33, 44],
  valuesOf: ({ servers }) =>
    Promise.all(
      servers.map(async (server) => {
        const [, settings] = await request(server, GET_BROKER_CONFIG, {});
        return Number(/^maxTransferCountOnMessageInMemory=(\d+)/m.exec(settings)?.[1]);
      }),
    ),
  drift: async ({ servers: [server] }) => {
    assert(server);
    const subject = 'User:app';
    const entries = [{ resource: 'Topic:*', actions: ['All'], decision: 'Allow' }];
    const policies = [{ policyType: 'Custom', entries }];
    await request(server, UPDATE_ACL, { subject }, JSON.stringify({ subject, policies }));
    await request(server, DELETE_GROUP, { groupName: 'orders' });
  },
  drifted: [/right of user app on Topic:\* is not declared/, /consumer group orders is missing/],
  tlsPorts: [8080, 8081],
  client: (login) => rocketMqClient(login, 'orders'),
  refusalOf: (login) => reasonOf(logIn(login)),
  // The client does not say why a proxy refuses it.
  wrongPassword: /Failed to fetch topic routes/,
};
