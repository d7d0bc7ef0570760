import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { assertUserName } from './declarations/names';
import { OPTIONS } from './options.generated';
import { ROCKETMQ_PORTS } from './ports';
import { RocketMqVersion } from './version';

/** The entry point of the scripts. */
export const NODE = `${SCRIPTS_DIRECTORY}/rocketmq-node`;

export const ROCKETMQ: Product<RocketMqVersion> = {
  kind: 'rocketmq',
  title: 'RocketMQ',
  defaultVersion: RocketMqVersion.V5_5,
  readyTimeoutSeconds: 300,
  storageSettings:
    'enableControllerMode|brokerRole|brokerId|storeType|storePath|mappedFileSize|configManagerVersion',
  endpoint: { port: ROCKETMQ_PORTS.grpcProxy },
  clients: [
    { name: 'grpc', port: ROCKETMQ_PORTS.grpcProxy, reach: 'any' },
    // Each proxy shares the queues out among the consumers that it knows, and learns of others late.
    { name: 'remoting', port: ROCKETMQ_PORTS.remotingProxy, reach: 'first', advertised: true },
  ],
  commands: (clients) => ({
    tools: { mqadmin: [NODE, 'cli'] },
    drill: [NODE, 'drill'],
    takesWrites: [NODE, 'takes-writes'],
    warnings: [NODE, 'warnings'],
    backlogs: [
      NODE,
      'backlogs',
      String(clients?.find(({ name }) => name === 'remoting')?.port ?? ROCKETMQ_PORTS.remotingProxy),
    ],
    remedies: {
      'disk-full': [
        {
          text:
            'Enlarge the full disks of {cluster}, or shorten retentionHours. Brokers delete only whole files ' +
            'whose last message has expired, never the newest, and begin a minute after a restart. ' +
            'After changing the code',
          next: 'deploy',
        },
      ],
      'cut-off': [{ text: 'To let the brokers on {hosts} rejoin the other servers', next: 'repair' }],
      'read-only': [
        {
          text: 'To let the master on {hosts} take messages again',
          next: 'cli {cluster} -- mqadmin updateBrokerConfig -b {values} -k brokerPermission -v 6',
        },
      ],
      'read-only-route': [
        { text: 'To revert wipeWritePerm', next: 'cli {cluster} -- mqadmin addWritePerm -b {values}' },
      ],
    },
    recover: {
      command: [NODE, 'recovery'],
      survivorLimit:
        'RocketMQ promotes no slave without a majority of its controllers, and never replaces a fixed master. ' +
        'Bring back or replace the other machines, and deploy.',
    },
  }),
  backup: () => ({
    file: 'metadata.json',
    overwrites:
      'Offsets are replaced, and so are users and ACLs that the code does not declare. ' +
      'Missing topics and groups are added. Messages are not restored.',
    program: [`${SCRIPTS_DIRECTORY}/rocketmq-backup`],
    restoresOn: 'live',
    trial: {
      classes: { cluster: 'RocketMqCluster', version: 'RocketMqVersion' },
      props: { hosts: 1, groups: 1, copies: 1, replication: 'async' },
    },
  }),
  tls: {
    options: OPTIONS.RocketMqTls,
    refusalOf: ({ betweenNodes }) =>
      betweenNodes &&
      'RocketMQ replicates only over plain TCP, got tls.betweenNodes: leave it out, and keep the hosts in a network that you trust',
  },
  assertUserName,
};
