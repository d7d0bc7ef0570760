import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseSettings } from '../../lib/environments/settings/settings';
import { load } from '../../scripts/load';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { createApp } from '../../stacks/app';
import { ProdStack } from '../../stacks/prod';
import { FEWEST, NETWORK, oneCluster } from './fewest-settings';
import { all, identitiesOf, openPorts, Synthesised, synthesised } from './synthesised';

const PAIR = 'haproxy-keepalived';

function stackOf(product: string, keys: object = {}, top: object = {}): ProdStack {
  const settings = { ...NETWORK, ...oneCluster(product, { users: { app: {} }, ...keys }), ...top };
  return new ProdStack(new App(), 'shop', parseSettings('test', settings));
}

const prod = (product: string, keys?: object, top?: object): Synthesised =>
  synthesised(stackOf(product, keys, top));

const valuesOf = ({ output }: Synthesised): Record<string, unknown> =>
  Object.fromEntries(Object.entries(output).map(([name, { value }]) => [name, value]));

describe.each([
  ['zookeeper', { connect_string: '172.29.12.11:2181,172.29.12.12:2181,172.29.12.13:2181' }],
  [
    'valkey',
    {
      primary_address: '172.29.13.20:6379',
      primary_name: 'valkey',
      sentinels: '172.29.13.11:26379,172.29.13.12:26379,172.29.13.13:26379',
    },
  ],
])('the stack %s', (name, addresses) => {
  it('says where clients connect, and prints no password', () => {
    const stack = synthesised(TerraformStack.of(createApp({}).node.findChild(name)));
    expect(valuesOf(stack)).toMatchObject({ ...addresses, app_name: 'app' });
    const hidden = Object.keys(stack.output).filter((output) => stack.output[output]?.sensitive);
    expect(hidden).toEqual(['administrator_password', 'app_password']);
  });

  it('is replaced by an environment of that name, which needs no image here', async () => {
    const { productsOf } = await load<{ productsOf: (words: string[], folder: string) => string[] }>(
      'images',
    );
    const folder = mkdtempSync(join(tmpdir(), `${name}-environment-`));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    expect(productsOf(['deploy', name], folder)).toEqual([name]);
    writeFileSync(join(folder, `${name}.yaml`), JSON.stringify(FEWEST));
    expect(createApp({}, folder).node.findChild(name)).toBeInstanceOf(ProdStack);
    expect(productsOf(['deploy', name], folder)).toEqual([]);
  });
});

describe.each([
  ['zookeeper', 'none', ['2181/2181']],
  ['valkey', 'none', ['26379/26379', '6379/6379']],
  ['valkey', PAIR, ['26379/26379', '6379/6379']],
])('%s with the front end %s', (product, frontEnd, ports) => {
  const hosts = [
    ...[1, 2, 3].map((number) => `shop-${product}-${number}`),
    ...(frontEnd === PAIR ? ['shop-valkey-proxy-1', 'shop-valkey-proxy-2'] : []),
  ];

  it.each(['generated', 'kms'])('and secrets %s is accepted by the provider', (secrets) => {
    const stack = prod(product, { frontEnd }, { secrets, ramRole: 'brokers' });
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    const machines = all(stack, 'alicloud_instance').map((machine) => machine['host_name']);
    expect(machines.sort()).toEqual([...hosts].sort());
    const [password, value] =
      secrets === 'generated'
        ? [`${product}_user_app_password`, '${']
        : [`${product}_user_app_password_is_in`, `shop-${product}-user-app-password`];
    expect(stack.output[password]?.value).toContain(value);
    expect(stack.output[password]?.sensitive ?? false).toBe(secrets === 'generated');
  });

  it('opens the ports for clients, and no other', () => {
    expect(openPorts(prod(product, { frontEnd }), `shop-${product}`).sort()).toEqual(ports);
  });

  it('names its hosts in private DNS', () => {
    const stack = prod(product, { frontEnd }, { dnsZone: 'shop.internal' });
    const names = all(stack, 'alicloud_pvtz_zone_record').map((record) => record['rr']);
    expect(names).toEqual(expect.arrayContaining(hosts.slice(0, 3)));
    expect(valuesOf(stack)['valkey_primary_address']).toBe(
      frontEnd === PAIR ? 'valkey.shop.internal:6379' : undefined,
    );
  });

  it('keeps every resource and address when it grows to five hosts', () => {
    const [three = [], five = []] = [3, 5].map((count) =>
      identitiesOf(prod(product, { frontEnd, hosts: count })),
    );
    expect(three.filter((name) => !five.includes(name))).toEqual([]);
    expect(five.filter((name) => !three.includes(name) && !/(?:zookeeper|valkey)-[45]/.test(name))).toEqual(
      [],
    );
  });
});

describe('settings', () => {
  it.each<[product: string, keys: object, text: string | RegExp, top?: object]>([
    ['zookeeper', {}, 'registry.example.com/brokers/zookeeper:3.10'],
    ['zookeeper', { memoryMiB: 3000 }, /HEAP_MIB\W+2250/],
    ['valkey', {}, 'registry.example.com/brokers/valkey:9.1'],
    ['valkey', {}, 'registry.example.com/brokers/redis:8.0', { images: { valkey: 'redis:8.0' } }],
    ['valkey', {}, 'shop-valkey-probe-password', { secrets: 'kms', ramRole: 'brokers' }],
    ['valkey', { downAfterMilliseconds: 4000 }, /down-after-milliseconds\S+ 4000/],
    ['valkey', { memoryMiB: 3000 }, '"maxmemory":"1500mb"'],
    ['valkey', { settings: { 'client-output-buffer-limit': 'replica 1gb 0 0' } }, 'replica 1gb 0 0'],
    [
      'valkey',
      { users: { app: { channels: ['app:*'] } } },
      /~\* &app:\* \+@connection -@dangerous \+info \+role \+@all -@dangerous \+info \+role \+keys /,
    ],
    [
      'valkey',
      { users: { app: { channels: ['app:*'], commands: ['+keys'] } } },
      '&app:* +@connection -@dangerous +info +role +keys',
    ],
    ['valkey', { users: { app: { keys: ['shop:*'], channels: ['*'] } } }, '~shop:* &[^_]*'],
  ])('of %s reach the machines: %j', (product, keys, text, top = {}) => {
    expect(JSON.stringify(prod(product, keys, top))).toMatch(text);
  });

  it.each<[product: string, keys: object, problem: string | RegExp, top?: object]>([
    [
      'zookeeper',
      { frontEnd: 'slb' },
      'frontEnd: must be none, got slb: clients of ZooKeeper choose a server',
    ],
    ['zookeeper', { frontEnd: PAIR }, 'frontEnd: must be none, got haproxy-keepalived'],
    ['zookeeper', { topics: { a: {} } }, 'topics: is not a known setting'],
    ['zookeeper', { hosts: 4 }, /hosts must be .*got 4/],
    ['zookeeper', { version: '3.11' }, 'no image for zookeeper 3.11'],
    ['zookeeper', { version: '3.4' }, /got "?3\.4/, { images: { zookeeper: 'zookeeper:3.4' } }],
    ['valkey', { frontEnd: 'nlb' }, 'frontEnd: must be haproxy-keepalived or none, got nlb: a load balancer'],
    ['valkey', { queues: { a: {} } }, 'queues: is not a known setting'],
    ['valkey', { downAfterMilliseconds: 5 }, 'must be 500 to 600000 milliseconds, got 5'],
    ['valkey', { users: { app: { channel: ['*'] } } }, 'did you mean channels?'],
    ['zookeeper', { users: { app: { keys: ['*'] } } }, 'users.app.keys: is not a known setting'],
    ['valkey', { hosts: 2 }, /hosts must be .*got 2/],
    ['valkey', {}, "got 9.1 for valkey:9.0.1: set version to '9.0'", { images: { valkey: 'valkey:9.0.1' } }],
    ['valkey', { memoryMiB: 9000 }, /shop-valkey-1 gives its services \d+ MiB of memory/],
  ])('of %s are rejected: %j', (product, keys, problem, top = {}) => {
    expect(() => prod(product, keys, top)).toThrow(problem);
  });
});
