import { TerraformStack, TerraformVariable } from 'cdktf';
import { LinkEndpoint, RabbitMqCluster, Secret } from '../../../lib';
import { DefinitionsBuilder } from '../../../lib/rabbitmq/declarations/definitions-builder';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { resourcesOf } from '../../docker/fixture';
import { ADMINISTRATOR, builder } from '../declarations/topologies';
import { documentOf, oneNode } from './declared';

describe('handles', () => {
  it('bind queues and exchanges within their vhost', () => {
    const cluster = oneNode();
    const shop = cluster.addVhost('shop');
    const events = shop.addExchange('events', { type: 'topic' }).bindTo(shop.exchange('amq.topic'), '#');
    shop
      .addQueue('orders')
      .bindTo(events, 'order.*')
      .bindTo(shop.exchange('amq.match'), { arguments: { a: 1 } });
    const bindings = documentOf(cluster).bindings.map((binding) => Object.values(binding) as unknown[]);
    expect(bindings).toEqual([
      ['shop', 'amq.topic', 'events', 'exchange', '#', {}],
      ['shop', 'events', 'orders', 'queue', 'order.*', {}],
      ['shop', 'amq.match', 'orders', 'queue', '', { a: 1 }],
    ]);
  });

  it('grant one permission on one name, beside what was declared', () => {
    const cluster = oneNode();
    const service = cluster.addUser('service', { permissions: [{ read: '^audit', write: '' }] });
    cluster.addQueue('b.1').grantConsume(service).grantConsume(service);
    cluster.addQueue('a').grantConsume(service);
    cluster.vhost().exchange('').grantProduce(service);
    cluster.addVhost('other').addExchange('x+').grantProduce(service);
    expect(documentOf(cluster).permissions.filter(({ user }) => user === 'service')).toEqual([
      {
        user: 'service',
        vhost: '/',
        configure: '^$',
        write: '^amq\\.default$',
        read: '^audit|^(?:a|b\\.1)$',
      },
      { user: 'service', vhost: 'other', configure: '^$', write: '^x\\+$', read: '^$' },
    ]);
  });

  it('send dead letters to an exchange or straight to a queue', () => {
    const cluster = oneNode();
    const parked = cluster.addQueue('parked').deadLetterTo(cluster.addExchange('dead'), { routingKey: 'k' });
    cluster.addQueue('orders').deadLetterTo(parked, { strategy: 'at-least-once' });
    expect(documentOf(cluster).queues.map((queue) => queue.arguments)).toEqual([
      { 'x-queue-type': 'quorum', 'x-dead-letter-exchange': 'dead', 'x-dead-letter-routing-key': 'k' },
      {
        'x-queue-type': 'quorum',
        'x-dead-letter-exchange': '',
        'x-dead-letter-routing-key': 'parked',
        'x-dead-letter-strategy': 'at-least-once',
        'x-overflow': 'reject-publish',
      },
    ]);
  });

  it('describe a policy and a binding', () => {
    const cluster = oneNode();
    const policy = { pattern: '^q', definition: { expires: 1 } };
    expect(cluster.addPolicy('p', policy)).toEqual({ name: 'p', vhost: '/' });
    expect(cluster.addVhost('v').addPolicy('p', policy)).toEqual({ name: 'p', vhost: 'v' });
    const { name } = cluster.addQueue('q');
    expect(cluster.addBinding({ source: 'amq.direct', destination: name })).toMatchObject({
      vhost: '/',
      routingKey: '',
    });
  });

  const keeps = { strategy: 'at-least-once' } as const;
  it.each<[string, (cluster: RabbitMqCluster) => unknown]>([
    [
      'the source must be what addExchange returns, got a string',
      (c) => c.addQueue('q').bindTo('x' as never),
    ],
    [
      'the user must be what addUser returns, got queue "r"',
      (c) => c.addQueue('q').grantConsume(c.vhost().addQueue('r') as never),
    ],
    ['the user must belong to the same cluster', (c) => c.addQueue('q').grantConsume(oneNode().addUser('u'))],
    ['the source must be in vhost "/"', (c) => c.addQueue('q').bindTo(c.addVhost('v').addExchange('x'))],
    [
      'did you mean routingKey?',
      (c) => c.addQueue('q').bindTo(c.addExchange('x'), { routingkey: '' } as never),
    ],
    ['got a stream', (c) => c.addQueue('q', { type: 'stream' }).deadLetterTo(c.addQueue('r'))],
    [
      'only one dead letter target',
      (c) => c.addQueue('q', { deadLetterExchange: '' }).deadLetterTo(c.addQueue('r')),
    ],
    [
      'strategy is for quorum queues',
      (c) => c.addQueue('q', { type: 'classic' }).deadLetterTo(c.addQueue('r'), keeps),
    ],
    [
      'needs overflow reject-publish',
      (c) => c.addQueue('q', { overflow: 'drop-head' }).deadLetterTo(c.addQueue('r'), keeps),
    ],
    [
      'routingKey is for an exchange',
      (c) => c.addQueue('q').deadLetterTo(c.addQueue('r'), { routingKey: 'k' }),
    ],
    ['there is no queue "q"', (c) => c.vhost().queue('q')],
    ['there is no exchange "x"', (c) => c.vhost().exchange('x')],
    ['vhost "v": is not declared', (c) => c.vhost('v')],
    ['must not name another vhost', (c) => c.addVhost('v').addQueue('q', { vhost: '/' } as never)],
    ['user "u": is already declared', (c) => [c.addUser('u'), c.addUser('u')]],
    ['vhost "/": is already declared', (c) => [c.addVhost('/'), c.addVhost('/')]],
    ['tags must be a list, got a string', (c) => c.addUser('u', { tags: 'administrator' as never })],
    ['has no password', (c) => c.addUser('u', { passwordless: true }).password],
    ['got both', (c) => c.addUser('u', { passwordless: true, password: Secret.generate(c, 'p') })],
    ['must name an exchange once', (c) => c.addUser('u', { topicPermissions: [{}, { read: 'a' }] })],
    [
      'write must be a regular expression',
      (c) => c.addUser('u', { topicPermissions: [{ write: '^{user}' }] }),
    ],
    [
      'the name in a grant must be known at synth',
      (c) => c.addQueue(new TerraformVariable(c, 'name', {}).stringValue).grantConsume(c.addUser('u')),
    ],
  ])('reject with: %s', (message, declare) => {
    expect(() => declare(oneNode())).toThrow(message);
  });

  it('name the links and the global parameter that were declared', () => {
    const cluster = oneNode();
    const { name: vhost } = cluster.addVhost('shop');
    const endpoint = LinkEndpoint.address('mq', { user: 'link', password: Secret.generate(cluster, 'link') });
    const ends = { source: { queue: 'orders' }, destination: { endpoint, queue: 'orders' } };
    expect([
      cluster.addShovel('out', { ...ends, vhost }),
      cluster.addStaticShovel('fixed', ends),
      cluster.addUpstream('far', { endpoint, vhost }),
      cluster.addUpstreamSet('others', ['far'], vhost),
      cluster.addGlobalParameter('owner', { team: 'shop' }),
    ]).toEqual([
      { name: 'out', vhost },
      { name: 'fixed', vhost: '/' },
      { name: 'far', vhost },
      { name: 'others', vhost },
      { name: 'owner', value: { team: 'shop' } },
    ]);
  });
});

describe('users', () => {
  it('get a generated password, whose resource does not depend on other users', () => {
    const ids = (...users: string[]): string[] => {
      const cluster = oneNode();
      for (const user of users) expect(cluster.addUser(user).password.generated).toBe(true);
      return Object.keys(resourcesOf(TerraformStack.of(cluster))['terraform_data'] ?? {}).filter((id) =>
        id.includes('user-'),
      );
    };
    expect(ids('a/b', 'a--b', 'shop')).toHaveLength(3);
    expect(ids('other', 'shop')).toEqual(expect.arrayContaining(ids('shop')));
  });

  it('may have no password, and permissions on routing keys', () => {
    const cluster = oneNode();
    cluster.addUser('CN=7', {
      passwordless: true,
      topicPermissions: [{ write: '^sensor\\.{client_id}\\.' }],
    });
    expect(documentOf(cluster)).toMatchObject({
      users: [{ name: 'administrator' }, { name: 'CN=7', password_hash: '', tags: [] }],
      topic_permissions: [
        { user: 'CN=7', vhost: '/', exchange: 'amq.topic', write: '^sensor\\.{client_id}\\.', read: '^$' },
      ],
    });
    expect(documentOf(cluster).users[1]).not.toHaveProperty('password');
  });
});

describe('global parameters', () => {
  it('go to the broker as JSON', () => {
    const cluster = oneNode();
    cluster.addGlobalParameter('mqtt_default_vhosts', { 'CN=7': 'north' });
    expect(documentOf(cluster).global_parameters).toEqual([
      { name: 'mqtt_default_vhosts', value: { 'CN=7': 'north' } },
    ]);
  });

  it.each([
    ['cluster_name', 'a', 'the cluster has a name of its own'],
    ['p', undefined, 'value must be JSON, got nothing'],
    ['p', { a: [new Map()] }, 'value must be JSON, got an object'],
    ['p', { a: '@@secret:erlang-cookie@@' }, 'reserved marker'],
  ])('reject %s = %j', (name, value, message) => {
    expect(() => {
      oneNode().addGlobalParameter(name, value as never);
    }).toThrow(message);
  });
});

describe('the default queue type', () => {
  it('of a vhost counts for the queues that its handle adds', () => {
    const cluster = oneNode();
    cluster.addVhost('/', { defaultQueueType: 'classic' }).addQueue('a');
    cluster.addQueue('b');
    const { vhosts, queues } = documentOf(cluster);
    expect(vhosts.map(({ name, metadata }) => [name, metadata.default_queue_type])).toEqual([
      ['/', 'classic'],
    ]);
    expect(queues.map((queue) => queue.arguments['x-queue-type'])).toEqual(['classic', 'quorum']);
  });

  it('of the brokers is written to each vhost without its own, and counts for all queues', () => {
    const definitions = new DefinitionsBuilder(RabbitMqVersion.V4_3, {
      nodes: 1,
      defaultQueueType: 'quorum',
    });
    definitions.addVhost('old', { defaultQueueType: 'classic' });
    definitions.addQueue('a');
    definitions.addQueue('b', { vhost: 'old' });
    const { vhosts, queues } = definitions.toDocument(ADMINISTRATOR);
    expect(vhosts.map(({ metadata }) => metadata.default_queue_type)).toEqual(['quorum', 'classic']);
    expect(queues.map((queue) => queue.arguments['x-queue-type'])).toEqual(['quorum', 'classic']);
  });
});

it('exchange types of community plugins count once they are named', () => {
  const definitions = builder();
  const add = (): void => {
    definitions.addExchange('later', { type: 'x-delayed-message' });
  };
  expect(add).toThrow('add the community plugin that has it');
  definitions.useExchangeTypes(['x-delayed-message']);
  definitions.useExchangeTypes(['x-other']);
  add();
  expect(definitions.exchangeList()).toMatchObject([{ type: 'x-delayed-message' }]);
});
