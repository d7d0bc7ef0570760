import { TerraformStack } from 'cdktf';
import { RabbitMqCluster, RabbitMqClusterProps } from '../../../lib';
import { DefinitionsDocument } from '../../../lib/rabbitmq/config/definitions';
import { platformIn, resourcesOf, stack } from '../../docker/fixture';
import { deliveredTexts } from '../../rollout/requests';

/** Creates the cluster `orders` of one node, in a stack of its own. */
export function oneNode(options: Partial<RabbitMqClusterProps> = {}): RabbitMqCluster {
  const scope = stack();
  return new RabbitMqCluster(scope, 'orders', { platform: platformIn(scope), hosts: 1, ...options });
}

/** Synthesises the stack of `cluster`, and returns the files that a diff shows for its node. */
export function filesOf(cluster: RabbitMqCluster): Readonly<Record<string, string>> {
  const resources = resourcesOf(TerraformStack.of(cluster));
  return deliveredTexts(resources['terraform_data'], 'orders-1');
}

export function documentOf(cluster: RabbitMqCluster): DefinitionsDocument {
  return JSON.parse(filesOf(cluster)['/etc/rabbitmq/definitions.json'] ?? '') as DefinitionsDocument;
}
