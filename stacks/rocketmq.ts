import { TerraformOutput, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { DockerPlatform } from '../lib/docker/docker-platform';
import { IImageSource } from '../lib/core/images';
import { defined } from '../lib/core/model/options';
import { HaproxyPair } from '../lib/proxy/haproxy-pair';
import { RocketMqCluster } from '../lib/rocketmq/cluster';
import { RocketMqClusterProps } from '../lib/rocketmq/cluster-props';
import { Secret } from '../lib/core/secret';
import { APP_NAME, declareTopics, haproxyListenersOf } from './rocketmq-topics';

/** Settings of the stack. */
export interface RocketMqStackProps extends Pick<
  RocketMqClusterProps,
  | 'hosts'
  | 'groups'
  | 'replication'
  | 'slaveActingMaster'
  | 'extraLines'
  | 'extraBrokerLines'
  | 'extraProxyLines'
  | 'metrics'
  | 'readyTimeoutSeconds'
  | 'memoryMiB'
  | 'tls'
> {
  readonly images: IImageSource;
  readonly subnet: string;
  /** Comes before all host names, e.g. `blue-`. @default none */
  readonly prefix?: string;
  /** Names of topics for plain messages. @default one named `orders` */
  readonly topics?: readonly string[];
}

/** RocketMQ behind a HAProxy/Keepalived pair, on the Docker engine of this machine, with a user `app` for all topics. */
export class RocketMqStack extends TerraformStack {
  /** Takes more topics, consumer groups and users until the app is synthesised. */
  public readonly cluster: RocketMqCluster;

  public constructor(scope: Construct, id: string, props: RocketMqStackProps) {
    super(scope, id);
    const { images, subnet, prefix = '', topics = ['orders'], ...settings } = props;
    const platform = new DockerPlatform(this, 'docker', { subnet, images, networkName: `${prefix}rocketmq` });
    this.cluster = new RocketMqCluster(this, 'rocketmq', {
      platform,
      name: `${prefix}rocketmq`,
      ...defined(settings),
    });
    const password = Secret.generate(this, 'app-password');
    declareTopics(this.cluster, topics, password);
    const proxy = new HaproxyPair(this, 'proxy', {
      platform,
      name: `${prefix}rocketmq-proxy`,
      listeners: haproxyListenersOf(this.cluster),
    });
    this.cluster.sendRemotingClientsTo(proxy.floatingAddress);
    this.output('grpc_endpoint', proxy.endpoint('grpc'));
    this.output('remoting_endpoint', proxy.endpoint('remoting'));
    this.output('name_servers', this.cluster.nameServers.join(';'));
    this.output('app_name', APP_NAME);
    this.output('app_password', password.value, true);
    this.output('administrator_name', this.cluster.administratorName);
    this.output('administrator_password', this.cluster.administratorPassword.value, true);
  }

  private output(name: string, value: unknown, sensitive = false): void {
    new TerraformOutput(this, name, { value, sensitive, staticId: true });
  }
}
