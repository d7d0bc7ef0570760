import { Construct } from 'constructs';
import { LoadBalancer, LoadBalancerProps } from '../../alicloud/load-balancer/load-balancer';
import {
  NetworkLoadBalancer,
  NetworkLoadBalancerProps,
} from '../../alicloud/load-balancer/network-load-balancer';
import { KafkaCluster } from '../../kafka/cluster';
import { KafkaClusterProps } from '../../kafka/cluster-props';
import { HaproxyPair } from '../../proxy/haproxy-pair';
import { HaproxyPairProps } from '../../proxy/haproxy-pair-props';
import { RabbitMqCluster } from '../../rabbitmq/cluster';
import { RabbitMqClusterProps } from '../../rabbitmq/cluster-props';
import { Warren, WarrenProps } from '../../rabbitmq/warren/warren';
import { RocketMqCluster } from '../../rocketmq/cluster';
import { RocketMqClusterProps } from '../../rocketmq/cluster-props';
import { ValkeyReplication, ValkeyReplicationProps } from '../../valkey/index';
import { ZooKeeperEnsemble, ZooKeeperEnsembleProps } from '../../zookeeper/index';

/** Creates a construct with the id and the props that the settings give it. */
export type CreateConstruct<Props, Created> = (scope: Construct, id: string, props: Props) => Created;

/** Creates the constructs of an entry of `clusters`: one by its `product`, and one by its `frontEnd`. */
export interface ClusterConstructs {
  readonly rabbitmq: CreateConstruct<RabbitMqClusterProps, RabbitMqCluster>;
  /** Takes the place of `rabbitmq` for an entry with `warren: true`. */
  readonly warren: CreateConstruct<WarrenProps, Warren>;
  readonly rocketmq: CreateConstruct<RocketMqClusterProps, RocketMqCluster>;
  readonly kafka: CreateConstruct<KafkaClusterProps, KafkaCluster>;
  readonly zookeeper: CreateConstruct<ZooKeeperEnsembleProps, ZooKeeperEnsemble>;
  readonly valkey: CreateConstruct<ValkeyReplicationProps, ValkeyReplication>;
  readonly slb: CreateConstruct<LoadBalancerProps, LoadBalancer>;
  readonly nlb: CreateConstruct<NetworkLoadBalancerProps, NetworkLoadBalancer>;
  readonly 'haproxy-keepalived': CreateConstruct<HaproxyPairProps, HaproxyPair>;
}

/** Creates each construct from the settings alone. */
export const DEFAULT_CONSTRUCTS: ClusterConstructs = {
  rabbitmq: (...args) => new RabbitMqCluster(...args),
  warren: (...args) => new Warren(...args),
  rocketmq: (...args) => new RocketMqCluster(...args),
  kafka: (...args) => new KafkaCluster(...args),
  zookeeper: (...args) => new ZooKeeperEnsemble(...args),
  valkey: (...args) => new ValkeyReplication(...args),
  slb: (...args) => new LoadBalancer(...args),
  nlb: (...args) => new NetworkLoadBalancer(...args),
  'haproxy-keepalived': (...args) => new HaproxyPair(...args),
};
