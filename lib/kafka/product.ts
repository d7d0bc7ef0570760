import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { userNameCheck } from '../core/model/secrets/login';
import { kafkaCommands } from './commands';
import { INNER_USER } from './declarations/user';
import { FORWARDED_PORTS_ABOVE, KAFKA_PORTS } from './members';
import { OPTIONS } from './options.generated';
import { KafkaVersion } from './version';

// The official image does not fit. Its entry point formats any empty disk, with a cluster ID that all its
// users share, and it has no Python for the node scripts. `images/kafka` is built from Maven Central.
export const KAFKA: Product<KafkaVersion> = {
  kind: 'kafka',
  title: 'Kafka',
  defaultVersion: KafkaVersion.V4_4,
  readyTimeoutSeconds: 300,
  storageSettings:
    'process.roles|node.id|controller.quorum.(voters|bootstrap)|(metadata.)?log.dir|remote.log',
  endpoint: { port: KAFKA_PORTS.clients },
  clients: [{ name: 'broker', port: FORWARDED_PORTS_ABOVE, reach: 'each' }],
  commands: kafkaCommands,
  backup: () => ({
    file: 'metadata.json',
    overwrites:
      'Quotas, and the offsets of groups without members, are replaced. Missing topics and ACLs are added. ' +
      'Messages are not restored.',
    program: [`${SCRIPTS_DIRECTORY}/kafka-backup`],
    restoresOn: 'live',
    trial: { classes: { cluster: 'KafkaCluster', version: 'KafkaVersion' }, props: { hosts: 1 } },
  }),
  administratorOptions: OPTIONS.KafkaAdministrator,
  tls: {
    options: OPTIONS.KafkaTls,
    betweenNodes: 'by-authority',
    refusalOf: ({ plain }) =>
      plain === true
        ? 'tls.plain must be false, since a Kafka port cannot accept both TLS and plain connections, got true: write false'
        : undefined,
  },
  // Kafka calls unauthenticated clients ANONYMOUS.
  assertUserName: userNameCheck('._@-', [INNER_USER, 'ANONYMOUS']),
};
