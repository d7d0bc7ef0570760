import { Construct } from 'constructs';
import { Secret } from '../../../../core/secret';
import { RabbitMqCluster } from '../../../../rabbitmq/cluster';
import { LinkEndpoint } from '../../../../rabbitmq/links/link-endpoint';
import { ShovelOptions } from '../../../../rabbitmq/links/shovel';
import { LINK_USER } from './linked-names';

/** Settings of the shovels between two sites. */
export interface ShovelLinksOptions {
  /** Where messages are published. */
  readonly near: RabbitMqCluster;
  /** Where they are consumed. */
  readonly far: RabbitMqCluster;
  /** Queues whose messages a dynamic shovel moves to the queue of the same name at the far site. */
  readonly queues: readonly string[];
  /** Queues whose messages a static shovel moves. @default none */
  readonly staticQueues?: readonly string[];
  /** See `ShovelOptions`. @default 5 */
  readonly reconnectDelaySeconds?: number;
  /** Password of the shovels' user at the far site. @default a generated one */
  readonly linkPassword?: Secret;
}

/** Links two clusters. The near one keeps each confirmed message until the far one has confirmed it too. */
export function addShovelLinks(scope: Construct, options: ShovelLinksOptions): void {
  const { near, far, queues, staticQueues = [], reconnectDelaySeconds = 5 } = options;
  const { linkPassword = Secret.generate(scope, 'link-password') } = options;
  // A shovel sends to queues through the default exchange, and asks whether they exist.
  far.addUser(LINK_USER, {
    password: linkPassword,
    permissions: [{ write: { names: ['amq.default', ...queues, ...staticQueues] } }],
  });
  for (const queue of [...queues, ...staticQueues]) {
    // Deployed queues have this argument, which cannot change.
    near.addQueue(queue, { deliveryLimit: -1 });
    far.addQueue(queue);
  }
  const shovel = (queue: string): ShovelOptions => ({
    source: { queue },
    destination: { endpoint: LinkEndpoint.cluster(far, { user: LINK_USER }), queue },
    reconnectDelaySeconds,
  });
  for (const queue of queues) near.addShovel(queue, shovel(queue));
  for (const queue of staticQueues) near.addStaticShovel(queue, shovel(queue));
}
