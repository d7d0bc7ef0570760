// Lines that users paste from the files of their previous servers, and that the library manages itself.
import { TerraformStack, Testing } from 'cdktf';
import * as brokers from '../../lib';
import { errorOf } from '../error-of';

const PRODUCTS = {
  RabbitMQ: brokers.RabbitMqCluster,
  Kafka: brokers.KafkaCluster,
  RocketMQ: brokers.RocketMqCluster,
  ZooKeeper: brokers.ZooKeeperEnsemble,
  Valkey: brokers.ValkeyReplication,
};
type Product = keyof typeof PRODUCTS;

function create(product: Product, line: string): TerraformStack {
  const stack = new TerraformStack(Testing.app(), 'shop');
  const platform = new brokers.DockerPlatform(stack, 'docker');
  new PRODUCTS[product](stack, 'mq', { platform, tls: true, extraLines: [line] });
  Testing.synth(stack, true);
  return stack;
}

it.each<[Product, string, string]>([
  ['RabbitMQ', 'ssl_options.certfile = /etc/rabbitmq/certs/cert.pem', 'the option tls sets it'],
  ['RabbitMQ', 'ssl_options.verify = verify_peer', 'tls.clientAuthority and tls.clientCertificates decide'],
  ['RabbitMQ', 'cluster_formation.classic_config.nodes.0 = rabbit@control01', 'the cluster lists its own'],
  ['RabbitMQ', 'management.listener.ip = 10.0.0.11', 'the management UI listens on all addresses'],
  ['RabbitMQ', 'management.listener.port = 15673', 'or change the port with management.tcp.port'],
  ['RabbitMQ', 'management.listener.ssl = true', 'the management UI has HTTPS whenever'],
  ['RabbitMQ', 'management.listener.ssl_opts.certfile = /cert.pem', 'the management UI has HTTPS whenever'],
  ['RabbitMQ', 'cluster_partition_handling = autoheal', 'the value depends on the version'],
  ['Kafka', 'controller.quorum.voters=1@old-1:9093', 'the quorum is dynamic'],
  ['Kafka', 'broker.id=7', 'each host gets its own'],
  ['Kafka', 'advertised.listeners=PLAINTEXT://old-1:9092', 'listeners follow from tls'],
  ['Kafka', 'zookeeper.connect=old-1:2181', 'controllers have replaced ZooKeeper'],
  ['RocketMQ', 'enableDLegerCommitLog=true', "since replication 'controllers' elects masters too"],
  ['RocketMQ', 'cleanFileForciblyEnable=true', 'since a full disk would lose'],
  ['ZooKeeper', 'server.1=old-1:2888:3888', 'the ensemble lists its own hosts'],
  ['ZooKeeper', 'dataDir=/data', 'the data is in'],
  ['ZooKeeper', 'ssl.keyStore.location=/old.jks', 'the option tls sets it'],
  ['Valkey', 'replicaof 10.0.0.11 6379', 'the sentinels choose the primary'],
  ['Valkey', 'bind 10.0.0.11', 'each host gets its own address'],
  ['Valkey', 'tls-cert-file /old.pem', 'the option tls sets it'],
  ['Valkey', 'sentinel monitor old 10.0.0.11 6379 2', 'the replication configures its own sentinels'],
  ['Valkey', 'sentinel parallel-syncs old 1', 'the replication configures its own sentinels'],
  ['Valkey', 'sentinel failover-timeout old 60000', 'the timeout follows from downAfterMilliseconds'],
])('%s says to delete "%s"', (product, line, reason) => {
  expect(() => create(product, line)).toThrow(`: delete this line, ${reason}`);
});

it('RocketMQ ignores the names and addresses of a previous broker, and says to delete them', () => {
  const stack = create('RocketMQ', 'namesrvAddr=old-1:9876');
  const warnings = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
  expect(warnings.join('\n')).toContain('ignores namesrvAddr: delete these lines');
});

it("Valkey names a sentinel's option, but not its value", () => {
  expect(() => create('Valkey', 'sentinel down-after-milliseconds old 9000')).toThrow(
    'must not set sentinel down-after-milliseconds: use downAfterMilliseconds',
  );
  const message = errorOf(() => create('Valkey', 'sentinel auth-pass old hunter2'));
  expect(message).toContain('must not set sentinel auth-pass: delete this line');
  expect(message).not.toContain('hunter2');
});
