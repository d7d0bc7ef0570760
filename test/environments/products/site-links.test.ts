import { App } from 'cdktf';
import { parse } from 'yaml';
import { EnvironmentStack, parseSettings, parseSitesSettings } from '../../../lib/environments';
import { NETWORK, oneCluster } from '../../stacks/fewest-settings';
import { Synthesised, synthesised } from '../../stacks/synthesised';
import { readMachines, readRollOut } from '../stack/built-environment';

const SHOVEL = { type: 'shovel', queues: ['orders'] };
const FEDERATION = { type: 'federation', queues: ['orders'] };
const NEAR = { cidr: '10.1.0.0/16' };

/** Describes the sites `near` and `far`, whose cluster has `keys`. */
function describeSites(keys: object, far: object = {}): object {
  const sites = { near: NEAR, far: { cidr: '10.2.0.0/16', ...far } };
  return { ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1, siteLinks: SHOVEL, ...keys }), sites };
}

function build(values: object): Synthesised {
  return synthesised(new EnvironmentStack(new App(), 'prod', parseSitesSettings('prod.yaml', values)));
}

function listSitesWith(json: Synthesised, part: string): readonly string[] {
  return ['near', 'far'].filter((site) =>
    readRollOut(json, `prod-${site}-rabbitmq`).includes(part.replaceAll(' ', '')),
  );
}

describe.each([
  ['shovel', SHOVEL, ',shovel ', ['near']],
  ['federation', FEDERATION, ',federation-upstream', ['near', 'far']],
])('the sites of a %s', (_, siteLinks, link, linking) => {
  const keys = { siteLinks, applications: ['shop'], users: { worker: { consume: ['orders'] } } };
  const json = build(describeSites(keys, { clusters: { rabbitmq: { hosts: 3, queues: { audit: null } } } }));

  it('have the queue and the links', () => {
    expect(listSitesWith(json, 'queue orders in /')).toEqual(['near', 'far']);
    expect(listSitesWith(json, link)).toEqual(linking);
  });

  it("each get the entry's declarations, which may name the linked queue", () => {
    for (const part of ['permission of shop in shop', 'worker in /: configure ^$, write ^$, read ^orders$'])
      expect(listSitesWith(json, part)).toEqual(['near', 'far']);
    expect(Object.keys(json.output)).toEqual(
      expect.arrayContaining([
        'near_user_worker_password',
        'far_user_shop_password',
        'far_administrator_name',
      ]),
    );
  });

  it('keep the keys that one of them overrides to itself', () => {
    expect(listSitesWith(json, 'queue audit')).toEqual(['far']);
    expect(Object.keys(readMachines(json, 'private_ip')).sort()).toEqual([
      ...[1, 2, 3].map((host) => `prod-far-rabbitmq-${host}`),
      'prod-near-rabbitmq-1',
    ]);
  });
});

it("users and queues may name a federation's exchange", () => {
  const keys = {
    queues: { audit: { bindings: { events: ['#'] } } },
    users: { web: { produce: ['events'] } },
  };
  const json = build(describeSites({ ...keys, siteLinks: FEDERATION }));
  for (const part of ['binding events to queue audit', 'write ^events$'])
    expect(listSitesWith(json, part)).toEqual(['near', 'far']);
  expect(() => build(describeSites(keys))).toThrow('users.web.produce: must be declared, got events');
});

it('a queue in another vhost may have the name of a linked one', () => {
  const json = build(describeSites({ applications: ['shop'], queues: { orders: { vhost: 'shop' } } }));
  expect(listSitesWith(json, 'queue orders in shop')).toEqual(['near', 'far']);
});

it.each([
  ['siteLinks: { type: mirror, queues: [a] }', 'siteLinks.type: must be shovel or federation'],
  ['siteLinks: { type: shovel }', 'siteLinks.queues: is missing: list them'],
  ['queues: { orders: }', 'queues.orders: is already declared by siteLinks'],
  ['queues: { a: { name: orders } }', 'queues.a: is already declared by siteLinks'],
  [
    '{ siteLinks: { type: federation, queues: [a] }, exchanges: { events: } }',
    'exchanges.events: is already declared',
  ],
  ['plainNames: false', 'plainNames: has no effect with sites'],
  ['{ warren: true, hosts: 2, frontEnd: haproxy-keepalived }', 'siteLinks: cannot be used with a warren'],
])('sites whose cluster has %s are rejected', (keys, problem) => {
  expect(() => parseSitesSettings('prod.yaml', describeSites(parse(keys) as object))).toThrow(
    `clusters.rabbitmq.${problem}`,
  );
});

it.each([
  [
    'clusters: { carts: { product: valkey, slot: 2 } }',
    'sites needs one cluster, with the name and the product rabbitmq, got rabbitmq, carts',
  ],
  ['machines: [10.0.0.11]', 'sites works only on Alibaba Cloud'],
  ['vswitches: []', 'sites creates and peers its own VPCs'],
  ['backend: {}', 'backend: must be the same for all sites'],
  ['assumeRole: a', 'assumeRole: must be the same for all sites'],
  ["providerVersion: '1.0'", 'providerVersion: must be the same for all sites'],
  ['hosts: 5', 'these settings cannot be used:\n  hosts: is a setting of one cluster'],
])('a site with %s is rejected', (far, problem) => {
  expect(() => parseSitesSettings('prod.yaml', describeSites({}, parse(far) as object))).toThrow(
    `prod.yaml, site far: ${problem}`,
  );
});

it.each([
  { orders: { product: 'rabbitmq', slot: 1, frontEnd: 'slb', siteLinks: SHOVEL } },
  { rabbitmq: { product: 'kafka', slot: 1 } },
])('sites with the clusters %j are rejected', (clusters) => {
  expect(() => parseSitesSettings('prod.yaml', { ...describeSites({}), clusters })).toThrow(
    'sites needs one cluster, with the name and the product rabbitmq',
  );
});

it('siteLinks needs sites', () => {
  expect(() =>
    parseSettings('prod.yaml', { ...NETWORK, ...oneCluster('rabbitmq', { siteLinks: SHOVEL }) }),
  ).toThrow('clusters.rabbitmq.siteLinks: has no effect without sites');
});
