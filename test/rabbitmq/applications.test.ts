import { readFileSync } from 'node:fs';
import { Fn, TerraformStack } from 'cdktf';
import { HaproxyPair, RabbitMqClusterProps, Secret } from '../../lib';
import { credentialsText } from '../../lib/rollout/operator/connect/connect';
import { Pairs } from '../command/certificates/pairs';
import { FakePlatform } from '../proxy/fake-platform';
import { documentOf, oneNode } from './handles/declared';
import { placeCluster } from './placed-cluster';

describe('addApplication', () => {
  it('declares a vhost with quorum queues, and a user with full permissions only there', () => {
    const cluster = oneNode({ defaultQueueType: 'classic' });
    const { vhost, user } = cluster.addApplication('shop', { tags: ['management'] });
    expect([vhost.addQueue('jobs').type, user.name]).toEqual(['quorum', 'shop']);
    const { vhosts, users, permissions } = documentOf(cluster);
    expect(vhosts[1]).toMatchObject({ name: 'shop', metadata: { default_queue_type: 'quorum', tags: [] } });
    expect(users[1]).toMatchObject({ name: 'shop', tags: ['management'] });
    expect(permissions.filter((each) => each.user === 'shop')).toEqual([
      { user: 'shop', vhost: 'shop', configure: '.*', write: '.*', read: '.*' },
    ]);
  });

  it('rejects a name that is taken, and an unknown option', () => {
    const cluster = oneNode();
    cluster.addVhost('shop');
    expect(() => cluster.addApplication('shop')).toThrow('vhost "shop"');
    expect(() => cluster.addApplication('mail', { permissions: [] } as object)).toThrow('permissions');
  });
});

it('the setting default_queue_type goes into the vhosts, where a deploy checks it', () => {
  const { vhosts } = documentOf(oneNode({ settings: { default_queue_type: 'quorum' } }));
  expect(vhosts).toMatchObject([{ metadata: { default_queue_type: 'quorum' } }]);
});

it.each([
  [true, 'amqp://app:secret@VIP:5672/app'],
  [false, 'amqps://app:secret@VIP:5671/app'],
])('connect prints the pair of brokers with TLS and plain: %s', (plain, expected) => {
  const { cluster, platform } = placeCluster({
    tls: { certificate: Secret.of(Fn.file('a')), key: Secret.of(Fn.file('b')), plain },
  });
  cluster.addApplication('app');
  const pair = new HaproxyPair(TerraformStack.of(cluster), 'front', {
    platform: new FakePlatform(),
    listeners: cluster.listeners(),
  });
  const operator = platform.group.operator?.();
  const print = (at: object = {}) =>
    operator &&
    credentialsText(operator, { command: 'connect', user: 'app', format: 'uri', ...at }, 'secret');
  expect(print()).toBe(expected.replace('VIP', pair.endpoint('amqp').replace(/:.*/, '')));
  expect(print({ at: 'mq:5671' })).toBe('amqps://app:secret@mq:5671/app');
});

describe('the address for stream clients', () => {
  const fileOf = (options: Partial<RabbitMqClusterProps>) =>
    placeCluster({ plugins: ['rabbitmq_stream_management'], ...options })
      .platform.service(1)
      .files.find(({ path }) => path.endsWith('stream.conf'));

  it("is the node's, and needs no restart", () => {
    expect(fileOf({})).toMatchObject({ text: 'stream.advertised_host = 10.0.0.22\n', onChange: 'reload' });
  });

  it.each<Partial<RabbitMqClusterProps>>([
    { plugins: [] },
    { settings: { 'stream.advertised_host': 'mq' } },
    { extraLines: ['stream.advertised_host = mq'] },
    { advanced: { rabbitmq_stream: '{advertised_host, "mq"}' } },
  ])('is not set with %j', (options) => {
    expect(fileOf(options)).toBeUndefined();
  });

  it.each([
    ['10.0.0.0/24', '10.0.0.22'],
    ['10.9.9.0/24', 'mq-2'],
  ])('with a certificate for %s is %s on the TLS port', (subnet, expected) => {
    const pairs = Pairs.within(subnet, ['mq-1', 'mq-2', 'mq-3']);
    onTestFinished(() => {
      pairs.remove();
    });
    const { certificate, key } = pairs.issue('node');
    const tls = {
      certificate: readFileSync(certificate, 'utf8'),
      key: Secret.fromFile(key),
      serverName: 'mq-1',
    };
    expect(fileOf({ tls })?.text).toContain(`stream.advertised_tls_host = ${expected}\n`);
  });
});
