import { ClientAccess } from '../core/operator-spec';

const SPRING = {
  'rocketmq.name-server': '{endpoints}',
  'rocketmq.producer.group': '{user}',
  'rocketmq.producer.access-key': '{user}',
  'rocketmq.producer.secret-key': '{password}',
  'rocketmq.consumer.access-key': '{user}',
  'rocketmq.consumer.secret-key': '{password}',
};

/** The settings that `connect` prints in each of its formats. */
export const CLIENT_TEXTS: ClientAccess['texts'] = {
  env: {
    ROCKETMQ_ENDPOINTS: '{endpoints}',
    ROCKETMQ_ACCESS_KEY: '{user}',
    ROCKETMQ_ACCESS_SECRET: '{password}',
  },
  java: { endpoints: '{endpoints}', accessKey: '{user}', accessSecret: '{password}' },
  spring: SPRING,
  'spring-direct': SPRING,
};
