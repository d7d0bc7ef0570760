import { TerraformStack } from 'cdktf';
import * as brokers from '../../lib';
import { resourcesOf, stack } from '../docker/fixture';
import { certificateFor } from '../rabbitmq/certificates';
import { errorOf } from '../error-of';

const KINDS = ['rabbitmq', 'rocketmq', 'kafka', 'zookeeper', 'valkey'];

function site(): readonly [TerraformStack, string, { platform: brokers.DockerPlatform }] {
  const scope = stack();
  const images = brokers.Images.onEngine(Object.fromEntries(KINDS.map((kind) => [kind, kind])));
  const platform = new brokers.DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });
  return [scope, 'it', { platform }];
}

describe.each<[string, (at: ReturnType<typeof site>, options: brokers.RemovalOptions) => unknown]>([
  ['a queue', (at, options) => new brokers.RabbitMqCluster(...at).addQueue('a', options)],
  ['an exchange', (at, options) => new brokers.RabbitMqCluster(...at).addExchange('a', options)],
  ['a vhost', (at, options) => new brokers.RabbitMqCluster(...at).addVhost('a', options)],
  ['a topic of Kafka', (at, options) => new brokers.KafkaCluster(...at).addTopic('a', options)],
  ['a topic of RocketMQ', (at, options) => new brokers.RocketMqCluster(...at).addTopic('a', options)],
  ['a consumer group', (at, options) => new brokers.RocketMqCluster(...at).addConsumerGroup('a', options)],
])('the removalPolicy of %s', (_, add) => {
  function synthesised(options: brokers.RemovalOptions): string {
    const at = site();
    add(at, options);
    return JSON.stringify(resourcesOf(at[0]));
  }

  it('shows in the diff only when it deletes', () => {
    expect(synthesised({ removalPolicy: 'retain' })).toBe(synthesised({}));
    expect(synthesised({})).not.toContain('removalPolicy');
    expect(synthesised({ removalPolicy: 'delete' })).toContain('removalPolicy');
  });

  it('must be retain or delete', () => {
    expect(errorOf(() => add(site(), { removalPolicy: 'destroy' as never }))).toContain(
      'removalPolicy must be one of retain, delete, got "destroy"',
    );
  });
});

describe('the option tls', () => {
  const { certificate, key, authority } = certificateFor('mq.example.com');
  const PRODUCTS = {
    rabbitmq: brokers.RabbitMqCluster,
    rocketmq: brokers.RocketMqCluster,
    kafka: brokers.KafkaCluster,
    zookeeper: brokers.ZooKeeperEnsemble,
    valkey: brokers.ValkeyReplication,
  };

  function rejected(kind: keyof typeof PRODUCTS, more: Partial<brokers.ServerTlsOptions>): string {
    const [scope, id, props] = site();
    const tls = { certificate, key, serverName: 'mq.example.com', ...more };
    return errorOf(() => new PRODUCTS[kind](scope, id, { ...props, tls }));
  }

  it.each(Object.keys(PRODUCTS) as (keyof typeof PRODUCTS)[])('rejects the same mistakes in %s', (kind) => {
    expect(rejected(kind, { serverName: 'other.example.com' })).toContain('must name other.example.com');
    expect(rejected(kind, { key: certificateFor('other').key })).toContain(
      'tls.key must belong to the first',
    );
    expect(rejected(kind, { certificate: 'mq.pem' })).toContain('tls.certificate must be PEM text');
  });

  it.each([
    ['kafka', { plain: true }, 'a Kafka port cannot accept both TLS and plain connections'],
    ['rocketmq', { betweenNodes: { certificate, key, authority } }, 'replicates only over plain TCP'],
    ['valkey', { plain: false }, 'tls.plain false needs tls.betweenNodes'],
  ] as const)('explains what %s does not support', (kind, more, reason) => {
    expect(rejected(kind, more)).toContain(reason);
  });
});
