import { App, TerraformStack } from 'cdktf';
import { Peer, Port, RabbitMqCluster } from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { addOutputs, Place } from './stack';

/** Declares RabbitMQ with a quorum queue, on machines whose disks have snapshots. */
export function declare(app: App, { subnet }: Place): void {
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new alicloud.EcsPlatform(stack, 'ecs', {
    network: new alicloud.Network(stack, 'network', { cidr: subnet, zones: ['cn-hangzhou-h'] }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    imageSource: 'debian',
    machines: { rabbitmq: { instanceType: 'ecs.g8i.large', zoneSpread: 1, snapshots: {} } },
    docker: alicloud.DockerInstallation.fromDistribution(),
    deletionProtection: false,
  });
  // RabbitMQ's free disk space limit equals the memory that it sees, and a simulated disk has only 8 GiB.
  const cluster = new RabbitMqCluster(stack, 'mq', { platform, memoryMiB: 1024, readyTimeoutSeconds: 300 });
  cluster.addQueue('orders');
  cluster.connections.allowFrom(Peer.ipv4(subnet), Port.tcp(5672));
  addOutputs(stack, {
    amqp_endpoint: cluster.endpoints.join(),
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
