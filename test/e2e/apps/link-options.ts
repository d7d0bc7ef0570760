import { LinkEndpoint, RabbitMqCluster } from '../../../lib';
import type { ShovelStack } from '../../../stacks/shovel';

const REGIONS = ['north', 'south', 'west'];

/** Declares six queues of each type with the locator `balanced`, and two with fewer replicas than nodes. */
export function addPlacedQueues(cluster: RabbitMqCluster): void {
  for (const type of ['classic', 'quorum', 'stream'] as const)
    for (const number of [1, 2, 3, 4, 5, 6])
      cluster.addQueue(`balanced-${type}-${number}`, { type, leaderLocator: 'balanced' });
  cluster.addQueue('small-quorum', { type: 'quorum', initialGroupSize: 1 });
  cluster.addQueue('small-stream', { type: 'stream', initialGroupSize: 2 });
}

/** Declares the queues and exchanges that `addLinks` connects. */
export function addLinkEnds({ near, far }: ShovelStack['sites']): void {
  near.addQueue('receipts', { deliveryLimit: -1 });
  near.addQueue('returned');
  near.addExchange('audit', { type: 'topic' });
  const europe = far.addVhost('eu');
  europe.addQueue('returns', { deliveryLimit: -1 });
  europe.addQueue('audited');
  europe.addQueue('booked').bindTo(europe.addExchange('billing', { type: 'direct' }), 'receipt.eu');
  for (const region of REGIONS) {
    const vhost = near.addVhost(region);
    vhost.addExchange(`${region}-news`, { type: 'fanout' });
    vhost.addQueue(`${region}-jobs`);
  }
  far.addQueue('jobs');
  for (const name of ['news', 'weather'])
    far.addQueue(`${name}-inbox`).bindTo(far.addExchange(name, { type: 'fanout' }));
}

export function addLinks(sites: ShovelStack['sites']): void {
  addStaticShovels(sites);
  addUpstreams(sites);
}

function addStaticShovels({ near, far }: ShovelStack['sites']): void {
  const { password } = far.addUser('partner', {
    permissions: [
      { vhost: 'eu', write: { names: ['billing', 'amq.default', 'audited'] }, read: { names: ['returns'] } },
    ],
  });
  const endpoint = LinkEndpoint.address(far.nodes[0]?.address ?? '', {
    user: 'partner',
    password,
    vhost: 'eu',
  });
  near.addStaticShovel('receipts', {
    source: { queue: 'receipts' },
    destination: { endpoint, exchange: 'billing', routingKey: 'receipt.eu' },
    prefetchCount: 7,
    addForwardHeaders: true,
  });
  near.addStaticShovel('returns', {
    source: { endpoint, queue: 'returns' },
    destination: { queue: 'returned' },
  });
  near.addStaticShovel('audit', {
    source: { exchange: 'audit', routingKey: 'order.*' },
    destination: { endpoint, queue: 'audited' },
  });
}

/** Each upstream is another node, and has its own limit on what it keeps. */
function addUpstreams({ near, far }: ShovelStack['sites']): void {
  const { password } = near.addUser('fetcher', {
    permissions: REGIONS.map((vhost) => ({
      vhost,
      configure: '^federation: ',
      write: '^federation: ',
      read: `^(federation: .*|${vhost}-(news|jobs))$`,
    })),
  });
  const options = [
    { queue: 'north-jobs', expiresMilliseconds: 20_000 },
    { queue: 'south-jobs', messageTtlMilliseconds: 8000 },
    {},
  ];
  REGIONS.forEach((vhost, index) => {
    far.addUpstream(vhost, {
      endpoint: LinkEndpoint.address(near.nodes[index]?.address ?? '', { user: 'fetcher', password, vhost }),
      exchange: `${vhost}-news`,
      ...options[index],
    });
  });
  far.addUpstreamSet('regions', ['north', 'south']);
  far.addPolicy('regions', {
    pattern: '^(news|jobs)$',
    definition: { 'federation-upstream-set': 'regions' },
  });
  far.addPolicy('weather', {
    pattern: '^weather$',
    applyTo: 'exchanges',
    definition: { 'federation-upstream': 'west' },
  });
}
