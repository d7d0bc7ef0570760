import { App, TerraformStack, TerraformVariable } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';

/** Settings that a test varies. */
export interface ClientRulesSettings {
  /** The stacks that admit one shared security group to the brokers. */
  readonly clients: readonly string[];
}

/** Declares a network, brokers with values from variables, a pair, and clients, each in its own stack. */
export function declare(app: App, { clients }: ClientRulesSettings): void {
  const addStack = (id: string): TerraformStack => {
    const stack = new TerraformStack(app, id);
    new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
    return stack;
  };
  const [base, mq, edge] = [addStack('base'), addStack('mq'), addStack('edge')];
  const network = new alicloud.Network(base, 'network', { cidr: '10.0.0.0/16', zones: ['cn-hangzhou-h'] });
  const nodes = new alicloud.SecurityGroup(base, 'nodes', { network });
  const machine = { instanceType: 'ecs.g8i.large', zoneSpread: 1 };
  const common = {
    network,
    images: brokers.Images.fromRegistry({
      rabbitmq: 'registry.example.com/brokers/rabbitmq:stable',
      proxy: 'registry.example.com/brokers/proxy:stable',
    }),
    machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
    deletionProtection: false,
  };
  const disk = { sizeGiB: new TerraformVariable(mq, 'size', { type: 'number', default: 60 }).numberValue };
  const office = brokers.Peer.ipv4(
    new TerraformVariable(mq, 'office', { default: '10.9.0.0/16' }).stringValue,
  );
  const platform = new alicloud.EcsPlatform(mq, 'ecs', {
    ...common,
    addressBlock: 4,
    machines: { rabbitmq: { ...machine, dataDisk: disk, systemDisk: disk } },
    tags: { team: new TerraformVariable(mq, 'team', { default: 'messaging' }).stringValue },
  });
  const cluster = new brokers.RabbitMqCluster(mq, 'orders', { platform, hosts: 1 });
  new alicloud.LoadBalancer(mq, 'balancer', {
    network,
    servers: platform,
    listeners: [alicloud.LoadBalancerListener.amqp(cluster)],
    allowFrom: [office],
    deletionProtection: false,
  });
  const pair = new brokers.HaproxyPair(edge, 'front', {
    platform: new alicloud.EcsPlatform(edge, 'ecs', {
      ...common,
      addressBlock: 8,
      machines: { proxy: machine },
    }),
    listeners: [brokers.HaproxyListener.amqp(cluster)],
  });
  pair.connections.allowFrom(nodes, brokers.Port.amqp);
  for (const id of clients) {
    const group = alicloud.SecurityGroup.fromSecurityGroupId(addStack(id), 'nodes', nodes.securityGroupId);
    group.connections.allowTo(cluster, brokers.Port.amqp, id);
  }
}
