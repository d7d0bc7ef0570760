import { App, Testing } from 'cdktf';
import { ValidationError } from '../../lib/core/model/errors';
import { parseSitesSettings } from '../../lib/environments/settings/site-settings';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { mergeIntoStarter, readYamlBlock } from '../docs/starter-file';
import { NETWORK, oneCluster } from './fewest-settings';

const { region, zones, ...COMMON } = NETWORK;
const ONE_HOST = { rabbitmq: { hosts: 1 } };
const NORTH = { region, zones, cidr: '10.1.0.0/16' };
const EAST = {
  region: 'cn-hangzhou',
  zones: ['cn-hangzhou-h', 'cn-hangzhou-i'],
  cidr: '10.2.0.0/16',
  clusters: ONE_HOST,
};
const SOUTH = {
  region: 'cn-shenzhen',
  zones: ['cn-shenzhen-d', 'cn-shenzhen-e'],
  cidr: '10.3.0.0/16',
  clusters: ONE_HOST,
};

/** The one cluster that every site runs. */
const linked = (type: string, queues: readonly string[], keys: object = {}): object =>
  oneCluster('rabbitmq', { siteLinks: { type, queues }, ...keys });

const SHOVEL = { ...COMMON, ...linked('shovel', ['orders']), sites: { near: NORTH, far: EAST } };
const FEDERATION = {
  ...COMMON,
  ...linked('federation', ['jobs']),
  sites: { north: NORTH, east: EAST, south: SOUTH },
};

interface Synthesised {
  readonly provider: { readonly alicloud: readonly { readonly alias: string; readonly region: string }[] };
  readonly resource: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly output: Readonly<Record<string, unknown>>;
}

function synthesise(settings: object): { readonly text: string; readonly stack: Synthesised } {
  const text = Testing.synth(new ProdStack(new App(), 'links', parseSitesSettings('test', settings)), true);
  return { text, stack: JSON.parse(text) as Synthesised };
}

/** Counts the resources of a type by provider. */
function byProvider({ resource }: Synthesised, type: string): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { provider } of Object.values(resource[type] ?? {})) {
    counts[String(provider)] = (counts[String(provider)] ?? 0) + 1;
  }
  return counts;
}

describe.each([
  ['shovel', SHOVEL, ['near', 'far'], 1],
  ['federation', FEDERATION, ['north', 'east', 'south'], 3],
])('a %s over regions', (_, settings, sites, connections) => {
  it.each(['generated', 'kms', 'oos'])('with secrets %s is accepted by the provider', (secrets) => {
    const { stack } = synthesise({ ...settings, secrets, ramRole: 'brokers' });
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    expect(stack.provider.alicloud.map(({ alias }) => alias)).toEqual(
      sites.flatMap((site) => [site, `${site}-images-cn-hongkong`]),
    );
  });

  it('has every resource made by the provider of its site', () => {
    const { stack } = synthesise(settings);
    const nodes = sites.map((site, index) => [`alicloud.${site}`, index === 0 ? 3 : 1]);
    expect(byProvider(stack, 'alicloud_instance')).toEqual(Object.fromEntries(nodes));
    for (const [type, resources] of Object.entries(stack.resource)) {
      if (!type.startsWith('alicloud_')) continue;
      for (const [id, { provider }] of Object.entries(resources)) {
        expect(provider, `${type}.${id}`).toMatch(/^alicloud\./);
      }
    }
    expect(Object.keys(stack.resource['alicloud_vpc_peer_connection'] ?? {})).toHaveLength(connections);
    expect(Object.keys(stack.resource['alicloud_route_entry'] ?? {})).toHaveLength(2 * connections);
  });

  it('connects one pair of sites at a time', () => {
    const { stack } = synthesise(settings);
    const earlier = Object.values(stack.resource['alicloud_vpc_peer_connection'] ?? {}).map(
      ({ depends_on: others = [] }) => (others as unknown[]).length,
    );
    expect(earlier.sort()).toEqual(Array.from({ length: connections }, (_, index) => index));
  });

  it('says of each site how to reach it, and is the same bytes each time', () => {
    const { stack, text } = synthesise(settings);
    for (const site of sites) expect(stack.output).toHaveProperty(`${site}_amqp_endpoint`);
    expect(synthesise(settings).text).toBe(text);
  });
});

it('a password that nodes fetch is in no stack of several sites', () => {
  const { text } = synthesise({ ...SHOVEL, secrets: 'kms', ramRole: 'brokers' });
  expect(text).toContain('links-link-password');
  const made = 'sensitive(sha256(uuid()))';
  expect(synthesise(SHOVEL).text).toContain(made);
  expect(text).not.toContain(made);
  expect(text).not.toContain('sensitive(');
});

it('the settings on the page are a shovel from one region to another', () => {
  const { stack } = synthesise(mergeIntoStarter(readYamlBlock('docs/alicloud.md', 'Several regions')));
  expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
  expect(stack.provider.alicloud.map(({ region: at }) => at)).toEqual([
    'cn-hangzhou',
    'cn-hongkong',
    'cn-beijing',
    'cn-hongkong',
  ]);
});

describe('settings of several sites', () => {
  it('apply to every site that does not override them', () => {
    const { sites } = parseSitesSettings(
      'test',
      { ...SHOVEL, ...linked('shovel', ['orders'], { hosts: 5, heartbeatSeconds: 30 }), dataDiskGiB: 200 },
      { values: { systemDiskGiB: 50 }, variables: {} },
      { far: { values: { systemDiskGiB: 60 }, variables: {} } },
    );
    expect(sites.get('near')).toMatchObject({
      region,
      dataDiskGiB: 200,
      systemDiskGiB: 50,
      clusters: { rabbitmq: { hosts: 5, heartbeatSeconds: 30 } },
    });
    expect(sites.get('far')).toMatchObject({
      region: 'cn-hangzhou',
      dataDiskGiB: 200,
      systemDiskGiB: 60,
      clusters: { rabbitmq: { hosts: 1, heartbeatSeconds: 30 } },
    });
  });

  it.each([
    [oneCluster(), /siteLinks: is missing/],
    [{ sites: { near: NORTH } }, /sites: must be near, where messages are published, and far, .* got near$/],
    [{ sites: { near: NORTH, south: EAST } }, /sites: must be near, .* got near, south$/],
    [{ sites: {} }, /sites: must be two or three, got none$/],
    [{ sites: { near: 3, far: EAST } }, /^test, site near: must be a map of settings/],
    [linked('shovel', []), /queues: name at least one queue for the shovel to move/],
    [
      {
        sites: {
          near: { ...NORTH, clusters: { rabbitmq: { siteLinks: { type: 'shovel', queues: ['x'] } } } },
          far: EAST,
        },
      },
      /siteLinks: must be the same for all sites/,
    ],
    [
      { sites: { near: { ...NORTH, node: 3 }, far: EAST } },
      /^test, site near: .*\n {2}node: is not a known setting/,
    ],
    [
      { ...linked('federation', ['jobs']), sites: { north: NORTH } },
      /sites: must be two or three, got north$/,
    ],
    [linked('federation', ['a', 'b']), /queues: name exactly one queue for the sites to share, .* got a, b$/],
  ])('reject %j', (changes, message) => {
    const parse = (): unknown => parseSitesSettings('test', { ...SHOVEL, ...changes });
    expect(parse).toThrow(ValidationError);
    expect(parse).toThrow(message);
  });

  it.each([
    [
      { clusters: { rabbitmq: { siteLinks: { type: 'shovel', queues: ['b'] } } } },
      /siteLinks: must be the same for all sites/,
    ],
    [{ secrets: 'kms' }, /^test, site far: secrets: must be the same for all sites/],
  ])('reject %j for one site', (override, message) => {
    const far = { values: override, variables: {} };
    const parse = (): unknown => parseSitesSettings('test', SHOVEL, { values: {}, variables: {} }, { far });
    expect(parse).toThrow(ValidationError);
    expect(parse).toThrow(message);
  });

  it('reject networks that share addresses', () => {
    const sites = { near: NORTH, far: { ...EAST, cidr: NORTH.cidr } };
    expect(() => synthesise({ ...SHOVEL, sites })).toThrow(
      /networks that are connected must not share addresses, got 10\.1\.0\.0\/16 and 10\.1\.0\.0\/16/,
    );
  });
});
