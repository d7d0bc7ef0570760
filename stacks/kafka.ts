import { TerraformOutput, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { IImageSource } from '../lib/core/images';
import { defined } from '../lib/core/model/options';
import { Secret } from '../lib/core/secret';
import { DockerPlatform } from '../lib/docker/docker-platform';
import { KafkaCluster, KafkaClusterProps } from '../lib/kafka';
import { APP_NAME, declareTopics } from './kafka-topics';

/** Settings of the stack. */
export interface KafkaStackProps extends Pick<
  KafkaClusterProps,
  | 'hosts'
  | 'version'
  | 'metadataVersion'
  | 'dedicatedControllers'
  | 'rebalance'
  | 'memoryMiB'
  | 'brokerProperties'
  | 'controllerProperties'
  | 'extraLines'
  | 'readyTimeoutSeconds'
  | 'tls'
> {
  readonly images: IImageSource;
  readonly subnet: string;
  /** Comes before all host names, e.g. `blue-`. @default none */
  readonly prefix?: string;
  /** Names of topics. @default one named `orders` */
  readonly topics?: readonly string[];
}

/** Kafka on the Docker engine of this machine, with a user `app` for its topics. Clients reach each broker. */
export class KafkaStack extends TerraformStack {
  /** Takes more topics and users until the app is synthesised. */
  public readonly cluster: KafkaCluster;

  public constructor(scope: Construct, id: string, props: KafkaStackProps) {
    super(scope, id);
    const { images, subnet, prefix = '', topics = ['orders'], ...settings } = props;
    const name = `${prefix}kafka`;
    const platform = new DockerPlatform(this, 'docker', { subnet, images, networkName: name });
    this.cluster = new KafkaCluster(this, 'kafka', { platform, name, ...defined(settings) });
    const password = Secret.generate(this, 'app-password');
    declareTopics(this.cluster, topics, password);
    this.output('bootstrap_servers', this.cluster.bootstrapServers.join(','));
    this.output('app_name', APP_NAME);
    this.output('app_password', password.value, true);
    this.output('administrator_name', this.cluster.administratorName);
    this.output('administrator_password', this.cluster.administratorPassword.value, true);
  }

  private output(name: string, value: unknown, sensitive = false): void {
    new TerraformOutput(this, name, { value, sensitive, staticId: true });
  }
}
