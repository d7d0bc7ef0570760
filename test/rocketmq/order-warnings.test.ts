import { TerraformStack, Testing } from 'cdktf';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { clusterOf, warningsOf } from './cluster-fixture';

function synthesise(cluster: RocketMqCluster): readonly unknown[] {
  Testing.synth(TerraformStack.of(cluster), true);
  return warningsOf(cluster);
}

describe('a consumer group', () => {
  it.each([
    ['FIFO', {}, [expect.stringMatching(/^consumer group plain .* FIFO topic steps .* ordered: true/)]],
    ['FIFO', { ordered: true }, []],
    ['FIFO', { ordered: false }, []],
    ['NORMAL', {}, []],
  ] as const)('of a %s topic with %j', (type, options, warnings) => {
    const cluster = clusterOf();
    const steps = cluster.addTopic('steps', { type });
    for (const name of ['shop', 'web']) steps.grantConsume(cluster.addUser(name), { groups: ['plain'] });
    cluster.addConsumerGroup('plain', options);
    expect(synthesise(cluster)).toEqual(warnings);
  });

  it('gets that warning through an ACL too, but not for a topic that it does not read', () => {
    const cluster = clusterOf();
    const user = cluster.addUser('shop');
    cluster.addTopic('steps', { type: 'FIFO' }).grantProduce(user);
    cluster.addTopic('events').grantConsume(user, { groups: [cluster.addConsumerGroup('other')] });
    const consumerGroups = [cluster.addConsumerGroup('plain').name];
    cluster.addAcl(cluster.addUser('web'), { topics: ['steps'], consumerGroups, actions: ['Sub'] });
    expect(synthesise(cluster)).toEqual([expect.stringMatching(/^consumer group plain /)]);
  });
});
