import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../../../../core/model/errors';
import { escapePattern } from '../../../../core/model/text/regular-expression';
import { Secret } from '../../../../core/secret';
import { RabbitMqCluster } from '../../../../rabbitmq/cluster';
import { LinkEndpoint } from '../../../../rabbitmq/links/link-endpoint';
import { LINK_USER } from './linked-names';

/** Settings of sites that federate with each other. */
export interface FederationLinksOptions {
  /** Two or three, by the name of their site. Federation needs a different `name` for each. */
  readonly clusters: Readonly<Record<string, RabbitMqCluster>>;
  /** Topic exchange whose messages reach all sites, and the queue at each site that gets them all. */
  readonly exchange: string;
  /** Queue that is federated across the sites: a message goes to the site that has a consumer for it. */
  readonly queue: string;
  /** See `UpstreamOptions`. @default 5 */
  readonly reconnectDelaySeconds?: number;
  /** Password of the links' user at every site. @default a generated one for each site */
  readonly linkPassword?: Secret;
}

/**
 * Federates clusters. Each fetches from all others, so one hop is enough.
 * Clients use the cluster of their own site, even while links are down.
 * @throws ValidationError for a number of sites other than two or three
 */
export function addFederationLinks(scope: Construct, options: FederationLinksOptions): void {
  const { exchange, queue, linkPassword, reconnectDelaySeconds = 5 } = options;
  const clusters = new Map(Object.entries(options.clusters));
  assertSites(scope, clusters.size);
  for (const [id, cluster] of clusters) {
    cluster.addExchange(exchange, { type: 'topic' });
    cluster.addQueue(exchange);
    cluster.addBinding({ source: exchange, destination: exchange, routingKey: '#' });
    // Deployed queues have this argument, which cannot change.
    cluster.addQueue(queue, { deliveryLimit: -1 });
    // Lets a link use its own queue and exchanges at its upstream, and read the sources of its messages.
    cluster.addUser(LINK_USER, {
      password: linkPassword ?? Secret.generate(scope, `${id}-link-password`),
      permissions: [
        {
          configure: '^federation: ',
          write: '^federation: ',
          read: `^(federation: .*|${escapePattern(exchange)}|${escapePattern(queue)})$`,
        },
      ],
    });
  }
  for (const [id, cluster] of clusters) {
    for (const [other, upstream] of clusters) {
      if (other === id) continue;
      const endpoint = LinkEndpoint.cluster(upstream, { user: LINK_USER });
      cluster.addUpstream(other, { endpoint, maxHops: 1, reconnectDelaySeconds });
    }
    // With the set `all`, an upstream for another exchange would make a second link for this one.
    cluster.addUpstreamSet(
      'sites',
      [...clusters.keys()].filter((other) => other !== id),
    );
    const definition = { 'federation-upstream-set': 'sites' };
    cluster.addPolicy('federated-exchange', {
      pattern: { names: [exchange] },
      applyTo: 'exchanges',
      definition,
    });
    cluster.addPolicy('federated-queue', {
      pattern: { names: [queue] },
      applyTo: 'queues',
      definition,
    });
  }
}

function assertSites(subject: ErrorSubject, count: number): void {
  if (count === 2 || count === 3) return;
  throw new ValidationError(
    subject,
    `sites must be two or three, got ${count}: for more sites, ` +
      'declare the links yourself with addUpstream (needs TypeScript)',
  );
}
