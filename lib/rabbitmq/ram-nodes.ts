import { Annotations } from 'cdktf';
import { ValidationError } from '../core/model/errors';
import { RabbitMqBrokers } from './brokers';
import { MetadataStore } from './versions/version';

/**
 * Checks the numbers of the RAM nodes, and warns against RAM nodes.
 * @throws ValidationError for an unknown or repeated number, or a cluster without disc nodes
 * @throws ValidationError for a metadata store without RAM nodes
 */
export function assertRamNodes(
  cluster: RabbitMqBrokers,
  metadataStore: MetadataStore,
  ramNodes: readonly number[],
): void {
  if (ramNodes.length === 0) return;
  const { version } = cluster;
  const nodes = cluster.nodes.length;
  const got = `[${ramNodes.join(', ')}]`;
  if (!version.ramNodes || metadataStore !== 'mnesia') {
    throw new ValidationError(
      cluster,
      `ramNodes need the metadata store Mnesia, got ${got} with ${metadataStore} of version ${version.toString()}: ` +
        'remove ramNodes to make every node a disc node',
    );
  }
  const unknown = ramNodes.find((node) => !Number.isInteger(node) || node < 1 || node > nodes);
  if (unknown !== undefined) {
    throw new ValidationError(
      cluster,
      `ramNodes must be node numbers from 1 to ${nodes}, got ${unknown}: list only nodes that exist`,
    );
  }
  if (new Set(ramNodes).size < ramNodes.length) {
    throw new ValidationError(cluster, `ramNodes must be different, got ${got}: name each node once`);
  }
  const discs = nodes - ramNodes.length;
  if (discs === 0) {
    throw new ValidationError(
      cluster,
      `ramNodes must leave a disc node, got ${got} of ${nodes} nodes: metadata would be lost when all nodes stop`,
    );
  }
  Annotations.of(cluster).addWarning(
    `ramNodes ${got}: RabbitMQ advises against RAM nodes since 2021 and removes them in 4.3; messages are neither faster nor ` +
      `safer there. ${discs === 1 ? 'Only one disc node is left: losing its disk loses all metadata.' : 'Leave them out.'}`,
  );
}
