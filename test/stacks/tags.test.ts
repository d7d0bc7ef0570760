import { App, Testing } from 'cdktf';
import { parseSettings } from '../../lib/environments/settings/settings';
import { parseSitesSettings } from '../../lib/environments/settings/site-settings';
import { blockOf } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { NETWORK, oneCluster } from './fewest-settings';

const TAGS = { team: 'mq' };
/** Settings that add further resources to a stack. */
const MORE = { natGateway: true, operators: ['10.9.0.0/16'], dnsZone: 'brokers.internal', tags: TAGS };

/** Lists the resources that support tags but are missing the tags from the settings. */
function untagged(stack: ProdStack): { readonly tagged: number; readonly others: string[] } {
  const { resource } = JSON.parse(Testing.synth(stack, true)) as {
    resource: Record<string, Record<string, { tags?: object }>>;
  };
  const all = Object.entries(resource)
    .filter(([type]) => blockOf('resource', type)?.attributes.has('tags') === true)
    .flatMap(([type, resources]) =>
      Object.entries(resources).map(([id, { tags = {} }]) => [`${type}.${id}`, tags] as const),
    );
  const others = all.filter(([, tags]) => !('team' in tags)).map(([id]) => id);
  return { tagged: all.length - others.length, others };
}

describe('tags of the settings', () => {
  it.each([
    ['slb', 14],
    ['nlb', 18],
    ['haproxy-keepalived', 15],
  ])('are on every resource that takes tags, behind %s', (frontEnd, least) => {
    const settings = parseSettings('test', { ...NETWORK, ...MORE, ...oneCluster('rabbitmq', { frontEnd }) });
    const { tagged, others } = untagged(new ProdStack(new App(), 'prod', settings));
    expect(others).toEqual([]);
    expect(tagged).toBeGreaterThanOrEqual(least);
  });

  it('are on the connections of several sites as well', () => {
    const settings = parseSitesSettings('test', {
      ...NETWORK,
      ...MORE,
      ...oneCluster('rabbitmq', { siteLinks: { type: 'shovel', queues: ['orders'] } }),
      sites: { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } },
    });
    const { tagged, others } = untagged(new ProdStack(new App(), 'links', settings));
    expect(others).toEqual([]);
    expect(tagged).toBeGreaterThanOrEqual(30);
  });
});
