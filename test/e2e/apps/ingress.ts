import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';

type FrontEnd = 'classic' | 'network';

/** Settings that a test varies. */
export interface IngressSettings {
  /** Kafka clusters, by name. */
  readonly kafka: Readonly<Record<string, { readonly hosts: number; readonly frontEnd: FrontEnd }>>;
  /** Whether the stack also has the four other products, each with a different front end. */
  readonly others?: boolean;
  readonly deletionProtection?: boolean;
  readonly instanceType?: string;
  /** Overrides of all instances. */
  readonly instance?: alicloud.ResourceArguments;
}

const KINDS = ['rabbitmq', 'rocketmq', 'kafka', 'zookeeper', 'valkey', 'proxy'];
const CLIENTS = brokers.Peer.ipv4('10.2.0.0/16');

interface Site {
  readonly stack: TerraformStack;
  readonly network: alicloud.Network;
  readonly platform: alicloud.EcsPlatform;
  readonly dns: alicloud.PrivateDns;
}

/** Declares brokers on ECS behind every kind of front end, with a RAM role and DNS names. */
export function declare(app: App, settings: IngressSettings): void {
  const { deletionProtection = false, instanceType = 'ecs.g8i.large', instance = {} } = settings;
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i'];
  const network = new alicloud.Network(stack, 'network', { cidr: '10.0.0.0/16', zones });
  const platform = new alicloud.EcsPlatform(stack, 'ecs', {
    network,
    images: brokers.Images.fromRegistry(
      Object.fromEntries(KINDS.map((kind) => [kind, `registry.example.com/brokers/${kind}:stable`])),
    ),
    machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: Object.fromEntries(KINDS.map((kind) => [kind, { instanceType, zoneSpread: 1 }])),
    ramRole: 'brokers-node',
    deletionProtection,
    overrides: { alicloud_instance: instance },
  });
  const dns = new alicloud.PrivateDns(stack, 'dns', { zoneName: 'brokers.internal', networks: [network] });
  const site = { stack, network, platform, dns };
  for (const [name, { hosts, frontEnd }] of Object.entries(settings.kafka)) {
    const kafka = new brokers.KafkaCluster(stack, name, { platform, hosts, rebalance: true });
    const listeners = kafka.brokers.map((broker) =>
      alicloud.LoadBalancerListener.tcp(broker, { name: broker.portName, targetPort: broker.forwardedPort }),
    );
    dns.addHosts(kafka.nodes);
    kafka.sendClientsTo(balance(site, name, frontEnd, listeners));
  }
  if (settings.others === true) declareOthers(site);
}

function declareOthers(site: Site): void {
  const { stack, platform } = site;
  const { LoadBalancerListener } = alicloud;
  const rabbitmq = new brokers.RabbitMqCluster(stack, 'rabbitmq', { platform, hosts: 1 });
  balance(site, 'rabbitmq', 'classic', [LoadBalancerListener.amqp(rabbitmq)]);
  const rocketmq = new brokers.RocketMqCluster(stack, 'rocketmq', { platform });
  balance(site, 'rocketmq', 'network', [
    LoadBalancerListener.tcp(rocketmq, { name: 'grpc', targetPort: 8081 }),
  ]);
  const zookeeper = new brokers.ZooKeeperEnsemble(stack, 'zookeeper', { platform });
  zookeeper.connections.allowFrom(CLIENTS, brokers.Port.tcp(2181));
  new alicloud.CloudMonitorAlarms(stack, 'alarms', { servers: platform, contactGroups: ['ops'] }).watch(
    zookeeper,
  );
  const valkey = new brokers.ValkeyReplication(stack, 'valkey', { platform });
  new brokers.HaproxyPair(stack, 'proxy', { platform, listeners: [valkey.primaryListener()] });
}

/** Creates a load balancer, and returns its name in the private DNS zone. */
function balance(
  { stack, network, platform, dns }: Site,
  name: string,
  frontEnd: FrontEnd,
  listeners: readonly alicloud.LoadBalancerListener[],
): string {
  const props = { network, servers: platform, listeners, allowFrom: [CLIENTS], deletionProtection: false };
  const id = `${name}-front`;
  // If the cloud chose the address, it could take one that a machine added later needs.
  const addresses = platform.reserveBalancerAddresses(name);
  if (frontEnd === 'network') {
    const { dnsName } = new alicloud.NetworkLoadBalancer(stack, id, { ...props, addresses });
    return dns.addAlias(`${name}-nlb`, dnsName);
  }
  const [address = ''] = Object.values(addresses);
  return dns.addRecord(name, new alicloud.LoadBalancer(stack, id, { ...props, address }).address);
}
