import * as v from 'valibot';
import { normaliseValue } from '../../../lib/environments/schema/normalise-value';
import { SETTINGS } from '../../../lib/environments/schema/settings-schema';
import { parseSettings } from '../../../lib/environments/settings/settings';
import { parseSitesSettings } from '../../../lib/environments/settings/site-settings';

const CLOUD = {
  region: 'cn-hangzhou',
  zones: ['cn-hangzhou-h'],
  instanceType: 'ecs.g8i.large',
  image: 'debian_12',
  os: 'debian-12',
  clients: ['10.0.0.0/8'],
};
const parse = (values: object) => parseSettings('prod.yaml', { ...CLOUD, ...values });
const withCluster = (own: object) => parse({ clusters: { a: { product: 'kafka', slot: 1, ...own } } });

describe('settings with one possible meaning', () => {
  it.each([
    [
      { product: 'RabbitMQ', frontEnd: 'SLB' },
      { product: 'rabbitmq', frontEnd: 'slb' },
    ],
    [
      { product: 'ZooKeeper', slot: '3' },
      { product: 'zookeeper', slot: 3 },
    ],
    [
      { memoryMiB: '2048', rebalance: 'True' },
      { memoryMiB: 2048, rebalance: true },
    ],
    [
      { product: 'RocketMQ', frontEnd: 'nlb', topics: { t: { type: 'fifo', queues: '4' }, u: null } },
      { product: 'rocketmq', frontEnd: 'nlb', topics: { t: { type: 'FIFO', queues: 4 }, u: null } },
    ],
  ])('are accepted in a cluster: %j', (typed, exact) => {
    expect(withCluster(typed)).toEqual(withCluster(exact));
  });

  it('are accepted at the top level', () => {
    const clusters = { a: { product: 'kafka', slot: 1 } };
    expect(parse({ clusters, zoneSpread: '2', docker: 'Image', natGateway: 'false' })).toEqual(
      parse({ clusters, zoneSpread: 2, docker: 'image' }),
    );
  });

  it('are accepted for several sites', () => {
    const siteLinks = { type: 'Shovel', queues: ['q'] };
    const { links, sites } = parseSitesSettings('prod.yaml', {
      ...CLOUD,
      clusters: { rabbitmq: { product: 'RabbitMQ', slot: 1, frontEnd: 'slb', siteLinks } },
      sites: { near: { clusters: { rabbitmq: { hosts: '3' } } }, far: {} },
    });
    expect([links.type, sites.get('near')?.clusters['rabbitmq']?.hosts]).toEqual(['shovel', 3]);
  });

  it('keep names, and the values of settings by the product, as they are', () => {
    const own = { settings: { a: '3', b: 'true' }, topics: { Orders: { config: { c: '010' } } } };
    expect(withCluster(own).clusters['a']).toMatchObject(own);
  });

  it.each([
    [{ slot: '13' }, 'slot: must be 1 to 12, got 13'],
    [{ slot: '03' }, 'slot: must be 1 to 12, got "03"'],
    [{ slot: '' }, 'slot: must be 1 to 12, got ""'],
    [{ version: 4.1 }, 'put it in quotes'],
    [{ product: 'Rabbit' }, 'must name the product'],
  ])('do not include %j', (own, message) => {
    expect(() => withCluster(own)).toThrow(message);
  });

  it('are found in every kind of schema that the settings use', () => {
    const typesIn = (part: unknown): string[] => {
      if (typeof part !== 'object' || part === null) return [];
      const { kind, type } = part as v.GenericSchema | v.GenericValidation;
      return [...(kind === 'schema' ? [type] : []), ...Object.values(part).flatMap(typesIn)];
    };
    expect([...new Set(typesIn(SETTINGS))].sort().join(' ')).toBe(
      'array boolean exact_optional literal never nullable number optional picklist record strict_object string union unknown variant',
    );
    expect(normaliseValue(v.array(v.number()), ['1'])).toEqual([1]);
  });
});
