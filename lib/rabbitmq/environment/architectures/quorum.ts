import { RabbitMqCluster, sizeProblem } from '../../cluster';
import { RabbitMqVersion } from '../../version';
import { Architecture, declareQueues } from './architecture';

const version = RabbitMqVersion.V4_3;

/** A cluster whose queues have a copy on every node and go on while a majority of the nodes lives. */
export const quorum: Architecture = {
  version,
  hostsProblem: sizeProblem,
  create: (scope, id, { queues, quorumQueues = [], ...props }) => {
    const cluster = new RabbitMqCluster(scope, id, { version, ...props });
    declareQueues(cluster, { queues, quorumQueues }, { type: 'quorum' });
    return cluster;
  },
};
