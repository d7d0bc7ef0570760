import { App, TerraformStack, Testing } from 'cdktf';
import { AlibabaCloudProvider } from '../../lib/alicloud';
import { Peer } from '../../lib/core/connections/peer';
import { Images } from '../../lib/core/images';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqTopicType } from '../../lib/rocketmq/declarations/topic';
import { BROKER, platformIn } from '../alicloud/ecs-fixture';

const JOBS = '10.9.0.0/24';

/**
 * Synthesises a cluster with a topic of `type`. Returns its warnings, and the ports that are open to the
 * jobs.
 */
function synthesised(type: RocketMqTopicType, clients: { remoting?: true; direct?: true }): object {
  const stack = new TerraformStack(new App(), 'stack');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const images = Images.fromRegistry({ rocketmq: 'registry.example.com/brokers/rocketmq:5.5' });
  const platform = platformIn(stack, { images, machines: { rocketmq: BROKER } });
  const cluster = new RocketMqCluster(stack, 'mq', { platform });
  if (clients.remoting) cluster.sendRemotingClientsTo('10.0.0.5');
  cluster.addTopic('money', { type });
  if (clients.direct) cluster.allowDirectClientsFrom(Peer.ipv4(JOBS));
  const { resource } = JSON.parse(Testing.synth(stack, true)) as {
    resource: { alicloud_security_group_rule: Record<string, { cidr_ip?: string; port_range: string }> };
  };
  const rules = Object.values(resource.alicloud_security_group_rule).filter((rule) => rule.cidr_ip === JOBS);
  return {
    warnings: cluster.node.metadata.map(({ data }): unknown => data),
    ports: rules.map((rule) => Number.parseInt(rule.port_range, 10)).sort((one, other) => one - other),
  };
}

it.each(['TRANSACTION', 'MIXED'] as const)(
  'a %s topic warns where clients of RocketMQ 4 go to the proxies',
  (type) => {
    expect(synthesised(type, { remoting: true })).toEqual({
      warnings: [expect.stringMatching(/^topic money takes transactions, .* call allowDirectClientsFrom/)],
      ports: [],
    });
  },
);

it('plain topics, and clients of gRPC, get no warning', () => {
  expect(synthesised('NORMAL', { remoting: true })).toMatchObject({ warnings: [] });
  expect(synthesised('TRANSACTION', {})).toMatchObject({ warnings: [] });
});

it('direct clients reach name servers and brokers, and neither controllers nor replication', () => {
  expect(synthesised('TRANSACTION', { remoting: true, direct: true })).toEqual({
    warnings: [],
    ports: [9876, 10_909, 10_911, 10_919, 10_921],
  });
});
