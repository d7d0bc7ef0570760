import { App } from 'cdktf';
import { LinkEndpoint, RabbitMqCluster } from '../../../lib';
import { FederationStack } from '../../../stacks/federation';
import { localImages } from '../../../stacks/images';
import { ShovelStack } from '../../../stacks/shovel';
import { SitesSettings } from '../support/sites';
import { addLinkEnds, addLinks, addPlacedQueues } from './link-options';

export function declare(app: App, { prefix, kind, options, ...settings }: SitesSettings): void {
  const props = { ...settings, prefix: `${prefix}-`, images: localImages() };
  if (kind === 'federation') {
    addRing([...new FederationStack(app, 'local', props).sites.values()]);
    return;
  }
  const { sites } = new ShovelStack(app, 'local', props);
  addRing([sites.near, sites.far]);
  if (options === undefined) return;
  addPlacedQueues(sites.near);
  addLinkEnds(sites);
  if (options === 'links') addLinks(sites);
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
