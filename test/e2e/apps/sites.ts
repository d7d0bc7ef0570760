import { App } from 'cdktf';
import { LinkEndpoint, RabbitMqCluster } from '../../../lib';
import { FederationStack } from '../../../stacks/federation';
import { localImages } from '../../../stacks/images';
import { ShovelStack } from '../../../stacks/shovel';
import { SitesSettings } from '../support/sites';

export function declare(app: App, { prefix, kind, ...settings }: SitesSettings): void {
  const props = { ...settings, prefix: `${prefix}-`, images: localImages() };
  addRing(
    kind === 'shovel'
      ? Object.values(new ShovelStack(app, 'local', props).sites)
      : [...new FederationStack(app, 'local', props).sites.values()],
  );
}

/**
 * Adds an exchange that each site federates only from the previous site. Two sites thus federate from each
 * other, and more sites form a ring.
 */
function addRing(clusters: readonly RabbitMqCluster[]): void {
  clusters.forEach((cluster, index) => {
    const upstream = clusters.at(index - 1) ?? cluster;
    cluster.addExchange('ring', { type: 'fanout' });
    cluster.addQueue('ring');
    cluster.addBinding({ source: 'ring', destination: 'ring' });
    cluster.addUpstream('before', {
      endpoint: LinkEndpoint.cluster(upstream, { user: upstream.administratorName }),
      maxHops: clusters.length - 1,
    });
    cluster.addPolicy('ring', {
      pattern: '^ring$',
      applyTo: 'exchanges',
      definition: { 'federation-upstream': 'before' },
    });
  });
}
