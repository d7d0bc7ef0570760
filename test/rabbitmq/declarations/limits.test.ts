import { listDeclarations, RabbitMqCluster, RabbitMqVersion } from '../../../lib';
import { DefinitionsDocument } from '../../../lib/rabbitmq/config/definitions';
import { placeCluster } from '../placed-cluster';

function declare(add: (cluster: RabbitMqCluster) => unknown, props: object = {}): DefinitionsDocument {
  const { cluster, platform } = placeCluster(props);
  add(cluster);
  return JSON.parse(platform.file(0, '/etc/rabbitmq/definitions.json')) as DefinitionsDocument;
}

describe('limits', () => {
  it('of an application go to its user and its vhost, and without any there is no parameter', () => {
    const { users, parameters } = declare((cluster) => {
      cluster.addApplication('shop', { limits: { maxQueues: 3, maxConnections: 5, maxChannels: 7 } });
      cluster.addApplication('free');
    });
    expect(users.slice(1).map(({ limits }) => limits)).toEqual([
      { 'max-channels': 7, 'max-connections': 5 },
      undefined,
    ]);
    expect(parameters).toEqual([
      { vhost: 'shop', component: 'vhost-limits', name: 'limits', value: { 'max-queues': 3 } },
    ]);
  });

  it.each<[string, (cluster: RabbitMqCluster) => unknown]>([
    ['limits.maxConnections must be', (cluster) => cluster.addUser('a', { limits: { maxConnections: 0 } })],
    [
      'did you mean limits.maxQueues',
      (cluster) => cluster.addVhost('a', { limits: { maxQueue: 1 } as object }),
    ],
    [
      'must allow its 2 declared queues, got 1',
      (cluster) => {
        const vhost = cluster.addVhost('a', { limits: { maxQueues: 1 } });
        for (const name of ['one', 'two']) vhost.addQueue(name);
      },
    ],
  ])('are rejected: %s', (message, add) => {
    expect(() => declare(add)).toThrow(message);
  });
});

describe('an operator policy', () => {
  const cap = (definition: Record<string, string | number>, props?: object) =>
    declare((cluster) => cluster.addVhost('a').addOperatorPolicy('cap', { pattern: '^', definition }), props);

  it.each([
    [{ 'max-length': 9 }, { 'max-length': 9, overflow: 'reject-publish' }],
    [
      { 'max-length': 9, overflow: 'drop-head' },
      { 'max-length': 9, overflow: 'drop-head' },
    ],
    [{ expires: 9 }, { expires: 9 }],
  ])('with %j drops no message unasked', (given, definition) => {
    const value = { pattern: '^', 'apply-to': 'queues', priority: 0, definition };
    expect(cap(given).parameters).toEqual([{ vhost: 'a', component: 'operator_policy', name: 'cap', value }]);
  });

  it('is rejected if the broker would not take it, or would drop messages', () => {
    expect(() => cap({ 'dead-letter-exchange': 'x' })).toThrow('a key of definition must be');
    expect(() => cap({ 'max-length': 9 }, { version: RabbitMqVersion.V3_12 })).toThrow(
      'would drop the oldest',
    );
    const elsewhere = { vhost: 'b', pattern: '^', definition: { expires: 9 } };
    expect(() => declare((cluster) => cluster.addOperatorPolicy('cap', elsewhere))).toThrow(
      'call addVhost first',
    );
  });
});

it('a Vhost is accepted in the place of its name', () => {
  const declareAll = (refer: (vhost: ReturnType<RabbitMqCluster['addVhost']>) => typeof vhost | string) =>
    declare((cluster) => {
      const vhost = refer(cluster.addVhost('shop'));
      const handles = [
        cluster.addExchange('events', { vhost, type: 'topic' }),
        cluster.addQueue('jobs', { vhost }),
        cluster.addBinding({ vhost, source: 'events', destination: 'jobs' }),
        cluster.addPolicy('old', { vhost, pattern: '^old', definition: { expires: 9 } }),
        cluster.addOperatorPolicy('older', { vhost, pattern: '^old', definition: { expires: 8 } }),
      ];
      expect(handles.map((each) => each.vhost)).toEqual(Array(5).fill('shop'));
      cluster
        .addUser('shop', { permissions: [{ vhost }], topicPermissions: [{ vhost }] })
        .connectionUri(undefined, { vhost });
      expect(listDeclarations(cluster).queues).toEqual([{ vhost: 'shop', name: 'jobs', type: 'quorum' }]);
    });
  expect(declareAll((vhost) => vhost)).toEqual(declareAll(({ name }) => name));
});
