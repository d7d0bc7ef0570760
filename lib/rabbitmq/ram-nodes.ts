import { Annotations } from 'cdktf';
import { ValidationError } from '../core/model/errors';
import { MetadataStore } from './version';
import { RabbitMqBrokers } from './brokers';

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
        'leave ramNodes out, every node is a disc node then',
    );
  }
  const stranger = ramNodes.find((node) => !Number.isInteger(node) || node < 1 || node > nodes);
  if (stranger !== undefined) {
    throw new ValidationError(
      cluster,
      `ramNodes must be numbers of nodes, 1 to ${nodes}, got ${stranger}: name nodes that there are`,
    );
  }
  if (new Set(ramNodes).size < ramNodes.length) {
    throw new ValidationError(cluster, `ramNodes must be different, got ${got}: name each node once`);
  }
  const discs = nodes - ramNodes.length;
  if (discs === 0) {
    throw new ValidationError(
      cluster,
      `ramNodes must leave a disc node, got ${got} of ${nodes} nodes: metadata would be lost with a stop of all nodes`,
    );
  }
  Annotations.of(cluster).addWarning(
    `ramNodes ${got}: RabbitMQ advises against RAM nodes since 2021 and removes them in 4.3; messages are neither faster nor ` +
      `safer there. ${discs === 1 ? 'Only one disc node is left: all metadata is lost with its disk.' : 'Leave them out.'}`,
  );
}
