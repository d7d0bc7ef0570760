import { Token } from 'cdktf';
import { Images } from '../../lib/core/images';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { KafkaCluster } from '../../lib/kafka/cluster';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { resourcesOf, stack } from '../docker/fixture';

const UNKNOWN = Token.asString({ resolve: () => 'mq.example.com' });

describe.each([
  { product: 'RocketMQ', name: 'remoting', port: 8080 },
  { product: 'Kafka', name: 'broker-1', port: 19_091 },
])('the address that $product advertises', ({ product, name, port }) => {
  /** Synthesises a cluster of one host, and returns its warnings about ports. */
  function warningsOf(address: string, published?: number): readonly unknown[] {
    const scope = stack();
    const images = Images.onEngine({ rocketmq: 'rocketmq:test', kafka: 'kafka:test', proxy: 'proxy:test' });
    const props = {
      platform: new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images }),
      hosts: 1,
    };
    const cluster =
      product === 'Kafka'
        ? new KafkaCluster(scope, 'mq', props)
        : new RocketMqCluster(scope, 'mq', { ...props, replication: 'async' });
    if (cluster instanceof KafkaCluster) cluster.sendClientsTo(address);
    else cluster.sendRemotingClientsTo(address);
    if (published !== undefined) props.platform.publish(cluster, { [name]: `127.0.0.1:${published}` });
    resourcesOf(scope);
    return cluster.node.metadata.map(({ data }) => String(data)).filter((text) => text.includes('port'));
  }

  it.each(['mq.example.com', 'mq', '10.0.0.5', '127.0.0.1', UNKNOWN])('may be %s', (address) => {
    expect(warningsOf(address, port)).toEqual([]);
  });

  it.each([
    'mq.example.com:21180',
    'tcp://mq.example.com',
    'a.example.com;b.example.com',
    'mq.example.com ',
    '10.0.0.256',
    '10.0.0.0/24',
    '0.0.0.0',
    '::',
    `${UNKNOWN}:21180`,
  ])('must not be "%s"', (address) => {
    expect(() => warningsOf(address)).toThrow(/mq: address must be .* leave out scheme and port/);
  });

  it('gets a warning when its port is published under another number', () => {
    expect(warningsOf('mq.example.com', 21_180)).toEqual([
      expect.stringContaining(`port ${port} of the advertised address, but the published port is 21180`),
    ]);
  });
});
