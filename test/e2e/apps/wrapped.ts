/** Every construct of the cloud that has a default name, in a wrapper. Release 0.3.0 can run this file too. */
import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import { Images, Peer, RabbitMqCluster, RabbitMqVersion } from '../../../lib';
import * as cloud from '../../../lib/alicloud';

export interface WrappedSettings {
  /** The props `name` of the shared platform and of the alarms. @default none */
  readonly names?: { readonly shared?: string; readonly alarms?: string };
}

/** Returns the stack as JSON. */
export function synthesise({ names: { shared, alarms } = {} }: WrappedSettings = {}): string {
  const stack = new TerraformStack(new App(), 'prod');
  new cloud.AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
  const team = new Construct(stack, 'team');
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i'];
  const network = new cloud.Network(team, 'network', { cidr: '10.0.0.0/16', zones, natGateway: true });
  const platform = new cloud.SharedEcsPlatform(team, 'shared', {
    network,
    deletionProtection: false,
    machines: { instanceType: 'ecs.g8i.large', zoneSpread: 2 },
    machineImage: cloud.MachineImage.of('ubuntu_24_04_x64_20G_alibase_20260828.vhd', 'ubuntu-24.04'),
    images: Images.fromRegistry({ rabbitmq: 'registry.example.com/rabbitmq:4.3' }),
    ...(shared !== undefined && { name: shared }),
  });
  const orders = new RabbitMqCluster(team, 'orders', { platform, version: RabbitMqVersion.V4_3 });
  const front = {
    network,
    servers: platform,
    listeners: [cloud.LoadBalancerListener.amqp(orders)],
    allowFrom: [Peer.ipv4('10.0.0.0/8')],
  };
  new cloud.LoadBalancer(team, 'slb', front);
  new cloud.NetworkLoadBalancer(team, 'nlb', front);
  new cloud.SecurityGroup(team, 'apps', { network });
  new cloud.CloudMonitorAlarms(team, 'alarms', {
    servers: platform,
    contacts: [{ email: 'ops@example.com' }],
    ...(alarms !== undefined && { name: alarms }),
  }).watch(orders);
  return Testing.synth(stack, true);
}
