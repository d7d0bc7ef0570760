// One stack for each team: the network, the brokers, and any number of applications.
import { TerraformOutput, TerraformResource, TerraformStack } from 'cdktf';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';
import { Construct } from 'constructs';

const REGION = 'cn-hangzhou';

class CloudStack extends TerraformStack {
  public constructor(scope: Construct, id: string) {
    super(scope, id);
    new alicloud.AlibabaCloudProvider(this, 'provider', { region: REGION });
  }
}

export class NetworkStack extends CloudStack {
  public readonly network: alicloud.INetwork;

  public constructor(scope: Construct, id: string, cidr: string) {
    super(scope, id);
    const zones = ['h', 'i', 'j'].map((letter) => `${REGION}-${letter}`);
    this.network = new alicloud.Network(this, 'network', { cidr, zones });
  }
}

export interface BrokerStackProps {
  readonly network: alicloud.INetwork;
  readonly deletionProtection: boolean;
}

export class BrokerStack extends CloudStack {
  public readonly cluster: brokers.RabbitMqCluster;

  public constructor(scope: Construct, id: string, { network, deletionProtection }: BrokerStackProps) {
    super(scope, id);
    const platform = new alicloud.EcsPlatform(this, 'ecs', {
      network,
      // The hosts are .11 to .19 of each vSwitch, whatever other stacks add to the network.
      addressBlock: 1,
      machineImage: alicloud.MachineImage.of('ubuntu_24_04_x64_20G_alibase_20260828.vhd', 'ubuntu-24.04'),
      machines: { rabbitmq: { instanceType: 'ecs.g8i.large' } },
      deletionProtection,
    });
    this.cluster = new brokers.RabbitMqCluster(this, 'rabbitmq', {
      platform,
      version: brokers.RabbitMqVersion.V4_3,
      memoryMiB: 4096,
    });

    // A resource of your own. With bindings from `cdktf get`, this is `new OssBucket(…)`.
    const archive = new TerraformResource(this, 'archive', { terraformResourceType: 'alicloud_oss_bucket' });
    archive.addOverride('bucket', `message-archive-${network.vpcId}`);
  }
}

export interface ApplicationStackProps {
  readonly network: alicloud.INetwork;
  readonly cluster: brokers.RabbitMqCluster;
  /** The events that the application's queue receives, e.g. `order.*`. */
  readonly routingKey: string;
}

/** Owns a firewall rule, and a queue and a user that are named after the stack. */
export class ApplicationStack extends CloudStack {
  public constructor(scope: Construct, id: string, { network, cluster, routingKey }: ApplicationStackProps) {
    super(scope, id);
    // Put the application's machines into this group.
    const servers = new alicloud.SecurityGroup(this, 'servers', { network });
    servers.connections.allowTo(cluster, brokers.Port.amqp);

    const own = cluster.declareIn(this);
    const user = own.addUser(id);
    // Every application declares this exchange. It stays while any of them does.
    const events = own.addExchange('events', { type: 'topic' }).grantProduce(user);
    own.addQueue(id).bindTo(events, routingKey).grantConsume(user);

    new TerraformOutput(this, 'security_group_id', { value: servers.securityGroupId });
    new TerraformOutput(this, 'endpoints', { value: cluster.endpoints });
    new TerraformOutput(this, 'password', { value: user.password.value, sensitive: true });
  }
}
