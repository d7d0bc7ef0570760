import { FrugalKafka } from '../apps/frugal-java';
import { kafkaTool } from '../kafka/administration';
import { KafkaLogin } from '../kafka/client-process';
import { FEW_PARTITIONS } from '../kafka/frugal-servers';
import { kafkaClient, roundTrip } from '../traffic/kafka';
import { Login, Row } from './row';

const REVOKE = 'kafka-acls --remove --force --allow-principal';
export const RETENTION_CHECK_MILLISECONDS = 5000;

export function loginOf({ endpoint, ...user }: Login): KafkaLogin {
  return { servers: endpoint, ...user };
}

export const ROW: Row = {
  declare: (
    stack,
    { common, users, value, isUpgraded, props, hasExtras, flushed, topics = {}, ...wanted },
  ) => {
    const product = new FrugalKafka(stack, 'kafka', {
      ...common,
      memoryMiB: { broker: 512, controller: 256 },
      // Fast heartbeats shorten the startup. The session timeout stays long, so that a busy machine does not
      // get a broker fenced.
      timeouts: 'fast',
      controllerProperties: { 'broker.session.timeout.ms': 9000 },
      settings: {
        ...FEW_PARTITIONS,
        'queued.max.requests': value,
        ...(flushed === false && { 'log.flush.interval.messages': 1_000_000_000 }),
        ...(!isUpgraded && { 'log.retention.check.interval.ms': RETENTION_CHECK_MILLISECONDS }),
      },
      ...props,
    });
    const orders = product.addTopic('orders');
    if (hasExtras === true) {
      product.addTopic('kept');
      product.addTopic('doomed', { removalPolicy: 'delete' });
    }
    for (const [name, options] of Object.entries(topics)) product.addTopic(name, options);
    for (const [name, password] of users) {
      const user = product.addUser(name, { password });
      orders.grantProduce(user);
      orders.grantConsume(user, { groups: [name] });
      if (wanted.hasSecondGrant === true) product.addAcl(user, { operations: ['Write'], topics: ['audit'] });
    }
    return { product, endpoint: product.bootstrapServers.join(',') };
  },
  servers: ['1-broker', '2-broker', '3-broker'],
  newImageOn: /-\d-broker$/,
  values: [400, 450],
  valuesOf: async ({ administrator }) => {
    const all = ['--describe', '--all', '--entity-type=brokers'];
    const settings = await kafkaTool(loginOf(administrator), 'ConfigCommand', ...all);
    return [...settings.matchAll(/^ *queued\.max\.requests=(\d+) /gm)].map(([, value]) => Number(value));
  },
  drift: ({ administrator }) =>
    kafkaTool(
      loginOf(administrator),
      'AclCommand',
      '--add',
      '--allow-principal=User:app',
      '--operation=All',
      '--topic=*',
    ),
  drifted: [/permission All of user app on topic \* is not declared/],
  locks: () => ({
    deleted: ['kafka-configs --alter --user deleted --delete-config SCRAM-SHA-512'],
    changed: ['kafka-configs --alter --user changed --add-config SCRAM-SHA-512=[password=by-hand]'],
    denied: ['kafka-acls --add --deny-principal User:denied --operation All --topic *'],
    stripped: [
      `${REVOKE} User:stripped --operation Write --operation Read --topic orders --topic audit`,
      `${REVOKE} User:stripped --operation Read --group stripped`,
    ],
    narrowed: [`${REVOKE} User:narrowed --operation Write --topic orders`],
  }),
  tlsPorts: [9092],
  client: (login) => kafkaClient(loginOf(login), 'orders'),
  errorOf: async (login) => (await roundTrip(loginOf(login), 'orders')).error,
  wrongPassword: /SaslAuthenticationException/,
};
