import { App, TerraformStack, Testing } from 'cdktf';
import { AlibabaCloudProvider } from '../../lib/alicloud';
import { Peer } from '../../lib/core/connections/peer';
import { Images } from '../../lib/core/images';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { BROKER, platformIn } from '../alicloud/ecs-fixture';

const JOBS = '10.9.0.0/24';

it('direct clients reach name servers and brokers, and neither controllers nor replication', () => {
  const stack = new TerraformStack(new App(), 'stack');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const images = Images.fromRegistry({ rocketmq: 'registry.example.com/brokers/rocketmq:5.5' });
  const platform = platformIn(stack, { images, machines: { rocketmq: BROKER } });
  const cluster = new RocketMqCluster(stack, 'mq', { platform });
  cluster.allowDirectClientsFrom(Peer.ipv4(JOBS));
  const { resource } = JSON.parse(Testing.synth(stack, true)) as {
    resource: { alicloud_security_group_rule: Record<string, { cidr_ip?: string; port_range: string }> };
  };
  const rules = Object.values(resource.alicloud_security_group_rule).filter((rule) => rule.cidr_ip === JOBS);
  const ports = rules.map((rule) => Number.parseInt(rule.port_range, 10)).sort((one, other) => one - other);
  expect(ports).toEqual([9876, 10_909, 10_911, 10_919, 10_921]);
});
