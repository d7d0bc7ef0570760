import { Construct } from 'constructs';
import { KafkaCluster, KafkaClusterProps, KafkaTopicOptions } from '../lib/kafka';
import { declareTopics } from './kafka-topics';
import { outputLogins } from './logins';
import { ProductStack, ProductStackProps } from './product-stack';

/** Settings of the stack. */
export interface KafkaStackProps
  extends
    ProductStackProps,
    Pick<
      KafkaClusterProps,
      | 'hosts'
      | 'version'
      | 'metadataVersion'
      | 'dedicatedControllers'
      | 'rebalance'
      | 'timeouts'
      | 'moveMiBPerSecond'
      | 'diskFreeLimitMiB'
      | 'memoryMiB'
      | 'brokerProperties'
      | 'controllerProperties'
      | 'extraLines'
      | 'readyTimeoutSeconds'
      | 'tls'
    > {
  /** Names of topics. @default one named `orders` */
  readonly topics?: readonly string[];
  /** Options of `topics`, by name. @default none */
  readonly topicOptions?: Readonly<Record<string, KafkaTopicOptions>>;
}

/** Kafka on the Docker engine of this machine, with a user `app` for its topics. Clients reach each broker. */
export class KafkaStack extends ProductStack {
  /** Takes more topics and users until the app is synthesised. */
  public readonly cluster: KafkaCluster;

  public constructor(scope: Construct, id: string, props: KafkaStackProps) {
    super(scope, id);
    const { topics = ['orders'], topicOptions, ...settings } = props;
    this.cluster = new KafkaCluster(this, 'kafka', this.place('kafka', settings));
    const password = this.createAppPassword();
    declareTopics(this.cluster, topics, password, topicOptions);
    this.output('bootstrap_servers', this.cluster.bootstrapServers.join(','));
    outputLogins(this, this.cluster, password);
  }
}
