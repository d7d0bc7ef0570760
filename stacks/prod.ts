import { TerraformOutput, TerraformStack } from 'cdktf';
import { HaproxyListener, HaproxyPair, Peer, Port, RabbitMqCluster, RabbitMqVersion } from 'cdktf-brokers';
import {
  AlibabaCloudProvider,
  EcsPlatform,
  LoadBalancer,
  LoadBalancerListener,
  MachineImage,
  Network,
} from 'cdktf-brokers/alicloud';
import {
  asksForMore,
  buildEnvironment,
  environmentImages,
  EnvironmentSettings,
} from 'cdktf-brokers/environments';
import { Construct } from 'constructs';

/** Lists the settings that this program reads. Add a name here when you make it read one more. */
const READ = [
  ...(['region', 'zones', 'cidr', 'natGateway', 'tags', 'deletionProtection'] as const),
  ...(['instanceType', 'image', 'os', 'dataDiskGiB', 'registry', 'images'] as const),
  ...(['hosts', 'queues', 'frontEnd', 'clients', 'operators'] as const),
];

/** RabbitMQ with quorum queues on Alibaba Cloud ECS, with the values of `environments/prod.yaml`. */
export class ProdStack extends TerraformStack {
  public constructor(scope: Construct, id: string, settings: EnvironmentSettings) {
    super(scope, id);
    // The package builds an environment that asks for more. Nothing below runs for it, your changes included.
    if (asksForMore(settings, READ) || settings.frontEnd === 'nlb') {
      buildEnvironment(this, settings);
      return;
    }
    const { region, zones, cidr, natGateway, instanceType, deletionProtection, tags } = settings;

    // Network: a VPC with one vSwitch in each zone.
    new AlibabaCloudProvider(this, 'alicloud', { region });
    const network = new Network(this, 'network', {
      name: id,
      cidr,
      zones,
      natGateway,
      deletionProtection,
      tags,
    });

    // Machines: one instance for each host. Brokers are spread over three zones; a floating address lives in one.
    const platform = new EcsPlatform(this, 'ecs', {
      network,
      ...environmentImages(settings),
      machineImage: MachineImage.of(settings.image, settings.os),
      machines: {
        rabbitmq: { instanceType, dataDisk: { sizeGiB: settings.dataDiskGiB } },
        proxy: { instanceType, zoneSpread: 1 },
      },
      deletionProtection,
      tags,
    });

    // Security groups: each group of hosts gets one that admits its own members. These networks get in below.
    const clients = settings.clients.map((each) => Peer.ipv4(each));
    const operators = settings.operators.map((each) => Peer.ipv4(each));

    // Cluster: every queue has a copy on each host.
    const cluster = new RabbitMqCluster(this, 'rabbitmq', {
      platform,
      name: `${id}-rabbitmq`,
      hosts: settings.hosts ?? 3,
      version: RabbitMqVersion.V4_3,
      // Refuses to deploy over another series until the environment names a `version`.
      versionSetting: 'version',
      openFiles: settings.openFiles,
    });
    for (const queue of settings.queues) cluster.addQueue(queue, { type: 'quorum' });

    // Front end: one address for clients, on a load balancer or on a pair of HAProxy and Keepalived.
    let address: string;
    if (settings.frontEnd === 'slb') {
      const listeners = [LoadBalancerListener.amqp(cluster)];
      if (operators.length > 0)
        listeners.push(LoadBalancerListener.management(cluster, { allowFrom: operators }));
      const [reserved = ''] = Object.values(platform.reserveBalancerAddresses(`${id}-rabbitmq`));
      address = new LoadBalancer(this, 'load-balancer', {
        network,
        servers: platform,
        name: id,
        address: reserved,
        listeners,
        allowFrom: clients,
        deletionProtection,
        tags,
      }).address;
    } else {
      const pair = new HaproxyPair(this, 'proxy', {
        platform,
        name: `${id}-proxy`,
        listeners: [HaproxyListener.amqp(cluster), HaproxyListener.management(cluster)],
      });
      for (const peer of clients) pair.connections.allowFrom(peer, Port.amqp, 'clients');
      for (const peer of operators) {
        pair.connections.allowFrom(peer, Port.management, 'operators');
        pair.connections.allowFrom(peer, Port.tcp(pair.statisticsPort), 'operators');
      }
      this.output('statistics_url', pair.statisticsUrl);
      this.output('statistics_password', pair.statisticsPassword.value, true);
      address = pair.floatingAddress;
    }

    // Outputs: `cdktf output prod` prints them.
    this.output('amqp_endpoint', `${address}:${cluster.amqpPort}`);
    this.output('administrator_name', cluster.administratorName);
    this.output('administrator_password', cluster.administratorPassword.value, true);
    this.output('management_urls', cluster.managementUrls);
  }

  private output(name: string, value: unknown, sensitive = false): void {
    new TerraformOutput(this, name, { value, sensitive, staticId: true });
  }
}
