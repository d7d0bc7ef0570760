import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { RocketMqAclOptions } from '../../lib/rocketmq/declarations/acl';
import { clusterOf, fileOf, warningsOf } from './cluster-fixture';

function createCluster(props: Partial<RocketMqClusterProps> = {}): RocketMqCluster {
  const cluster = clusterOf(props);
  cluster.addTopic('steps', { type: 'FIFO' });
  cluster.addTopic('events');
  for (const name of ['shipping', 'audit']) cluster.addConsumerGroup(name);
  for (const name of ['shop', 'web']) cluster.addUser(name);
  return cluster;
}

function listFifoReaders(cluster: RocketMqCluster): readonly string[] {
  const { consumerGroups } = JSON.parse(fileOf(cluster, 'name-server', 'declared.json') ?? '') as {
    consumerGroups: { name: string; fifoTopics?: string[] }[];
  };
  return consumerGroups.filter((group) => 'fifoTopics' in group).map(({ name }) => name);
}

it('a grant on a FIFO topic marks its group, even one that is declared later, and warns of nothing', () => {
  const cluster = createCluster();
  cluster.addTopic('parcels', { type: 'FIFO' }).grantConsume('shop', { groups: ['later'] });
  cluster.addTopic('clicks').grantConsume('shop', { groups: ['audit', 'later'] });
  cluster.addConsumerGroup('later');
  expect(listFifoReaders(cluster)).toEqual(['later']);
  expect(warningsOf(cluster)).toEqual([]);
});

it.each<[string, Partial<RocketMqAclOptions>[], string[]]>([
  ['names', [{ topics: ['steps'], consumerGroups: ['shipping'] }], ['shipping']],
  ['prefixes', [{ topics: ['st*'], consumerGroups: ['ship*'] }], ['shipping']],
  ['separate rules', [{ topics: ['steps'] }, { consumerGroups: ['shipping'] }], ['shipping']],
  [
    'a group of another topic',
    [{ topics: ['steps'] }, { topics: ['events'], consumerGroups: ['audit'] }],
    [],
  ],
  ['all topics', [{ topics: ['*'], consumerGroups: ['audit'] }], []],
  ['all groups', [{ topics: ['steps'], consumerGroups: ['*'] }], []],
  ['no Sub', [{ topics: ['steps'], consumerGroups: ['audit'], actions: ['Get'] }], []],
])('an ACL with %s', (_, rules, readers) => {
  const cluster = createCluster();
  cluster.addAcl('web', { consumerGroups: ['audit'], actions: ['Sub'] });
  for (const rule of rules) cluster.addAcl('shop', { actions: ['Sub'], ...rule });
  expect(listFifoReaders(cluster)).toEqual(readers);
});

it.each([
  ['made-by-clients', ['own']],
  ['declared', []],
] as const)('with topics %s, a grant for an undeclared group creates %j', (topics, readers) => {
  const cluster = createCluster({ topics });
  cluster.addAcl('shop', { topics: ['steps'], consumerGroups: ['own'], actions: ['Sub'] });
  expect(listFifoReaders(cluster)).toEqual(readers);
});
