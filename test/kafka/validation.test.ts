import { Testing } from 'cdktf';
import { KafkaVersion } from '../../lib/kafka';
import { HaproxyListener, HaproxyPair } from '../../lib/proxy';
import { certificateFor } from '../rabbitmq/certificates';
import { errorOf } from '../error-of';
import { made, Made } from './cluster-fixture';

const rejection = (props: object, then: (site: Made) => unknown = () => undefined): string =>
  errorOf(() => {
    const site = made(props);
    then(site);
    Testing.synth(site.scope, true);
  });

describe('a KafkaCluster rejects', () => {
  it.each<[object, string]>([
    [{ hosts: 2 }, 'hosts must be 1, or 3 or more, got 2'],
    [{ hosts: 10 }, 'hosts must be a whole number from 1 to 9, got 10'],
    [{ host: 3 }, 'got "host": did you mean hosts?'],
    [{ version: '4.4' }, 'version must be a KafkaVersion'],
    [{ version: KafkaVersion.V4_3, metadataVersion: KafkaVersion.V4_4 }, 'deploy the new version first'],
    [{ dedicatedControllers: { hosts: 4 } }, 'dedicatedControllers.hosts must be odd'],
    [{ dedicatedControllers: true }, 'dedicatedControllers must be an object'],
    [{ topics: 'auto' }, 'topics must be one of declared, made-by-clients, got "auto"'],
    [{ memoryMiB: { broker: 128 } }, 'memoryMiB.broker must be a whole number from 256'],
    [{ administrator: { password: 'hunter2' } }, 'administrator.password must be a Secret, got plain text'],
    [{ administrator: { name: 'a;User:b' } }, 'user must be at most 128 letters'],
    [{ defaultQuota: { producerBytesPerSecond: 0 } }, 'defaultQuota.producerBytesPerSecond must be'],
    [{ extraLines: ['zookeeper.connect=zk:2181'] }, 'controllers have replaced ZooKeeper'],
    [{ extraLines: ['ssl.keystore.password=hunter2'] }, 'must not hold a secret'],
    [{ extraLines: ['broker.id=0'] }, 'each host gets its own'],
    [{ extraLines: ['listeners=PLAINTEXT://:9092'] }, 'listeners follow from tls, sendClientsTo'],
    [{ timeouts: 'slow' }, 'timeouts must be one of tolerant, fast, got "slow"'],
    [{ administrator: { saslPlain: true } }, 'saslPlain needs tls'],
    [{ settings: { 'min.insync.replicas': 1 } }, 'set it in the config of a topic'],
    [{ settings: { 'auto.create.topics.enable': true } }, 'use topics'],
    [{ controllerProperties: { 'unclean.leader.election.enable': true } }, 'must not contradict'],
    [{ settings: { 'log.retention.hours': '1\nsuper.users=User:x' } }, 'control characters'],
  ])('the option %j', (props, message) => {
    const told = rejection(props);
    expect(told).toContain(message);
    expect(told).not.toContain('hunter2');
  });

  it.each<[string, (site: Made) => unknown]>([
    ['topic must be 1 to 249 letters', ({ cluster }) => cluster.addTopic('my orders')],
    ["one of Kafka's own", ({ cluster }) => cluster.addTopic('__consumer_offsets')],
    ['topic "a" is declared twice', ({ cluster }) => ['a', 'a'].map((name) => cluster.addTopic(name))],
    ['got "a.b" and "a_b"', ({ cluster }) => ['a.b', 'a_b'].map((name) => cluster.addTopic(name))],
    [
      'replicationFactor of topic a must be a whole number from 1 to 3, got 4',
      ({ cluster }) => cluster.addTopic('a', { replicationFactor: 4 }),
    ],
    [
      'min.insync.replicas of topic a must be a whole number from 1 to 3, got 4',
      ({ cluster }) => cluster.addTopic('a', { config: { 'min.insync.replicas': 4 } }),
    ],
    ['is reserved for the servers', ({ cluster }) => cluster.addUser('inner')],
    ['user "administrator" is declared twice', ({ cluster }) => cluster.addUser('administrator')],
    [
      'got "shpo": did you mean shop?',
      ({ cluster }) => {
        cluster.addUser('shop');
        cluster.addTopic('a').grantProduce('shpo');
      },
    ],
    [
      'who has all permissions',
      ({ cluster }) => {
        cluster.addTopic('a').grantProduce('administrator');
      },
    ],
    [
      'an operation on a group must be one of',
      ({ cluster }) => {
        cluster.addAcl('a', { groups: ['g'], operations: ['Write'] });
      },
    ],
    [
      'a prefix with a final *',
      ({ cluster }) => {
        cluster.addAcl('a', { topics: ['*-eu'], operations: ['Read'] });
      },
    ],
    [
      'must name topics, groups',
      ({ cluster }) => {
        cluster.addAcl('a', { operations: ['Read'] });
      },
    ],
    [
      'must name operations',
      ({ cluster }) => {
        cluster.addAcl('a', { topics: ['a'], operations: [] });
      },
    ],
    [
      'leave out scheme and port',
      ({ cluster }) => {
        cluster.sendClientsTo('kafka.example.com:9092');
      },
    ],
    [
      'nothing is forwarded to kafka-2, kafka-3: publish or forward broker-2, broker-3 too',
      ({ platform, cluster }) => {
        platform.publish(cluster, { 'broker-1': '127.0.0.1:9001' });
      },
    ],
    [
      '127.0.0.1:9092 for both kafka-1 and kafka-2: publish or forward broker-1',
      ({ platform, cluster }) => {
        platform.publish(cluster, { kafka: '127.0.0.1:9092' });
      },
    ],
  ])('with "%s"', (message, then) => {
    expect(rejection({}, then)).toContain(message);
  });

  it('a certificate without an advertised address', () => {
    const { certificate, key } = certificateFor('172.29.0.11', '172.29.0.12');
    expect(rejection({ tls: { certificate, key } })).toContain('tls.certificate must name 172.29.0.13');
  });

  it('proxies that spread the port of one broker over all', () => {
    const balance = ({ scope, platform, cluster }: Made) => {
      const listeners = [HaproxyListener.tcp(cluster, { name: 'kafka', targetPort: 19_091 })];
      return new HaproxyPair(scope, 'front', { platform, listeners });
    };
    expect(rejection({}, balance)).toContain('one of `brokers`');
  });

  it('the key of another certificate', () => {
    const tls = {
      certificate: certificateFor('one.example.com').certificate,
      key: certificateFor('other.example.com').key,
    };
    expect(rejection({ tls })).toContain('tls.key must belong to the first certificate');
  });

  it.each(['4.2', '3.9.2', 'latest'])('the version %s', (version) => {
    expect(() => KafkaVersion.of(version)).toThrow(`version must be 4.3 or later, got "${version}"`);
  });
});
