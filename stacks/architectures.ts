import {
  mirroredQueues,
  QueueOptions,
  RabbitMqBrokers,
  RabbitMqCluster,
  RabbitMqClusterProps,
  RabbitMqVersion,
  Warren,
  WarrenStore,
} from 'cdktf-brokers';
import { escapePattern } from 'cdktf-brokers/extend';
import { Construct } from 'constructs';

/** A stack's options for the brokers of an architecture. */
export interface ArchitectureProps extends RabbitMqClusterProps {
  /** Names of the queues to declare, of the architecture's queue type. */
  readonly queues: readonly string[];
  /** Names of additional quorum queues, e.g. to replace mirrored ones. @default none */
  readonly quorumQueues?: readonly string[];
}

/** One way to run RabbitMQ. */
export interface Architecture {
  /** Release series that it runs unless a stack names another. The platform needs an image of it. */
  readonly version: RabbitMqVersion;
  /** Creates the brokers with their queues. */
  readonly create: (scope: Construct, id: string, props: ArchitectureProps) => RabbitMqBrokers;
}

type CreateBrokers = (
  scope: Construct,
  id: string,
  props: RabbitMqClusterProps,
  quorumQueues: readonly string[],
) => RabbitMqBrokers;

const { V3_10, V4_3 } = RabbitMqVersion;
const cluster: CreateBrokers = (scope, id, props) => new RabbitMqCluster(scope, id, props);

/** Every architecture, by the name of its stack. */
export const RABBITMQ_ARCHITECTURES = {
  /** Classic queues of RabbitMQ 3, with mirrors on a majority of the nodes. */
  mirrored: define(V3_10, { type: 'classic' }, (scope, id, { hosts = 3, ...props }, quorumQueues) => {
    // The shovels move messages to quorum queues. They are enabled early, so that a migration changes no plugin.
    const plugins = ['rabbitmq_shovel', 'rabbitmq_shovel_management'] as const;
    const brokers = new RabbitMqCluster(scope, id, { ...props, hosts, plugins });
    const excluded = ['amq\\.', ...quorumQueues.map((name) => `${escapePattern(name)}$`)];
    brokers.addPolicy('mirrored', {
      pattern: `^(?!${excluded.join('|')})`,
      applyTo: 'queues',
      definition: mirroredQueues({ copies: Math.floor(hosts / 2) + 1 }),
    });
    return brokers;
  }),
  /** Every node knows every queue, but one has its messages. Without a locator, one node would have all. */
  ordinary: define(V4_3, { type: 'classic', leaderLocator: 'balanced' }, cluster),
  /** Queues with a replica on every node, which stay available while a majority of the nodes is up. */
  quorum: define(V4_3, { type: 'quorum' }, cluster),
  /** An ordinary cluster of RabbitMQ 3, whose even-numbered nodes keep metadata only in memory. */
  'ram-nodes': define(V3_10, { type: 'classic' }, (scope, id, { hosts = 3, ...props }) => {
    const ramNodes = Array.from({ length: Math.floor(hosts / 2) }, (_, index) => 2 * (index + 1));
    return new RabbitMqCluster(scope, id, { ...props, hosts, ramNodes });
  }),
  /** One node, whose data outlives its container. Its quorum queues get more replicas when nodes are added. */
  single: define(
    V4_3,
    { type: 'quorum' },
    (scope, id, props) => new RabbitMqCluster(scope, id, { hosts: 1, ...props }),
  ),
  /** An active broker and a standby, each with messages of its own. */
  warren: defineWarren('independent'),
  /** An active broker and a standby that takes over the messages as well. */
  'warren-moving-store': defineWarren('moving'),
} as const;

export type ArchitectureName = keyof typeof RABBITMQ_ARCHITECTURES;

/** In alphabetical order. */
export const ARCHITECTURE_NAMES = Object.keys(RABBITMQ_ARCHITECTURES) as ArchitectureName[];

function define(
  version: RabbitMqVersion,
  queueOptions: QueueOptions,
  createBrokers: CreateBrokers,
): Architecture {
  return {
    version,
    create: (scope, id, { queues, quorumQueues = [], ...props }) => {
      const ofClients = queueOptions.type === 'classic' ? { defaultQueueType: queueOptions.type } : {};
      const brokers = createBrokers(scope, id, { version, ...ofClients, ...props }, quorumQueues);
      for (const queue of queues) brokers.addQueue(queue, queueOptions);
      for (const queue of quorumQueues) brokers.addQueue(queue, { type: 'quorum' });
      return brokers;
    },
  };
}

/** Its quorum queues have only one replica, but sync to disk before they confirm. */
function defineWarren(store: WarrenStore): Architecture {
  return define(V4_3, { type: 'quorum' }, (scope, id, props) => new Warren(scope, id, { ...props, store }));
}
