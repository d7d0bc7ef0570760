import { TerraformStack, Testing } from 'cdktf';
import {
  DockerPlatform,
  KafkaCluster,
  Port,
  RabbitMqCluster,
  RocketMqCluster,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../../lib';
import { ROCKETMQ_PORTS } from '../../../lib/rocketmq/ports';
import { VALKEY_PORTS } from '../../../lib/valkey/ports';
import { certificateFor } from '../../rabbitmq/certificates';

const stack = new TerraformStack(Testing.app(), 'stack');
const platform = new DockerPlatform(stack, 'docker');

it.each([
  ['RabbitMQ', new RabbitMqCluster(stack, 'rabbitmq', { platform }), Port.amqp],
  ['Kafka', new KafkaCluster(stack, 'kafka', { platform }), Port.kafka],
  ['RocketMQ', new RocketMqCluster(stack, 'rocketmq', { platform }), Port.rocketMqGrpc],
  ['ZooKeeper', new ZooKeeperEnsemble(stack, 'zookeeper', { platform }), Port.zooKeeper],
  ['Valkey', new ValkeyReplication(stack, 'valkey', { platform }), Port.valkey],
  [
    'Valkey with TLS',
    new ValkeyReplication(stack, 'tls', { platform, tls: certificateFor('cache.example.com') }),
    Port.valkeyTls,
  ],
])('the clientPort of %s has a name in Port', (_, cluster, port) => {
  expect(Port.tcp(cluster.clientPort)).toEqual(port);
});

it.each([
  [Port.rocketMqRemoting, ROCKETMQ_PORTS.remotingProxy],
  [Port.rocketMqNameServer, ROCKETMQ_PORTS.nameServer],
  [Port.sentinel, VALKEY_PORTS.sentinel.plain],
  [Port.sentinelTls, VALKEY_PORTS.sentinel.tls],
])('%s is a port that its product listens on', (port, number) => {
  expect(port).toEqual(Port.tcp(number));
});
