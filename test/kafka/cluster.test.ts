import { DefaultTokenResolver, StringConcat, Testing, Tokenization } from 'cdktf';
import { AlibabaCloudProvider, Network } from '../../lib/alicloud';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { KafkaCluster, KafkaClusterProps, KafkaVersion } from '../../lib/kafka';
import { HaproxyListener, HaproxyPair } from '../../lib/proxy';
import { platformIn } from '../alicloud/ecs-fixture';
import { stack } from '../docker/fixture';
import { certificateFor } from '../rabbitmq/certificates';
import { made, Made } from './cluster-fixture';

const servicesOf = (props: Partial<KafkaClusterProps>) =>
  Object.fromEntries(
    made(props)
      .hosts()
      .map(({ name, services }) => [name, services.map((service) => service.name)]),
  );

describe('a KafkaCluster', () => {
  it('runs a broker on each host, and a controller on the first three', () => {
    const both = ['controller', 'broker'];
    expect(servicesOf({ hosts: 4 })).toEqual({
      'kafka-1': both,
      'kafka-2': both,
      'kafka-3': both,
      'kafka-4': ['broker'],
    });
    expect(servicesOf({ hosts: 1 })).toEqual({ 'kafka-1': both });
  });

  it('runs dedicated controllers as a group of their own, which its brokers ask', () => {
    const props = {
      hosts: 1,
      dedicatedControllers: { addresses: ['172.29.0.71', '172.29.0.72', '172.29.0.73'] },
    };
    expect(servicesOf(props)).toEqual({
      'kafka-controller-1': ['controller'],
      'kafka-controller-2': ['controller'],
      'kafka-controller-3': ['controller'],
      'kafka-1': ['broker'],
    });
    expect(made(props).lines()).toContain(
      'controller.quorum.bootstrap.servers=172.29.0.71:9093,172.29.0.72:9093,172.29.0.73:9093',
    );
  });

  it.each([
    ['controller', 'server.properties'],
    ['broker', 'server.properties'],
    ['broker', 'cluster.json'],
    ['broker', 'declared.json'],
  ])('renders for a %s its %s', async (service, name) => {
    const { cluster, file } = made({ defaultQuota: { requestPercentage: 50 } });
    const orders = cluster.addTopic('orders', { partitions: 6, config: { 'retention.ms': 3_600_000 } });
    orders.grantProduce(cluster.addUser('shop'), { transactionalIds: ['shop-*'] });
    const billing = cluster.addUser('billing', { quota: { consumerBytesPerSecond: 1_048_576 } });
    orders.grantConsume(billing, { groups: ['billing'] });
    cluster.addAcl('billing', { cluster: true, operations: ['Describe'], deny: true });
    await expect(file('kafka-2', service, name)).toMatchFileSnapshot(`../golden/kafka/${service}-${name}`);
  });

  it('restarts no server for a fourth host, a topic or a user', () => {
    const restarting = ({ hosts }: Made) =>
      hosts()
        .slice(0, 3)
        .flatMap(({ services }) => services)
        .map(({ files, environment, command, healthCheck }) => ({
          files: files.filter(({ onChange }) => onChange !== 'none'),
          environment,
          command,
          healthCheck,
        }));
    const grown = made({ hosts: 4, rebalance: true, metadataVersion: KafkaVersion.V4_4 });
    grown.cluster.addTopic('orders').grantProduce(grown.cluster.addUser('shop'));
    expect(restarting(grown)).toEqual(restarting(made()));
  });

  it('needs no second replica on a single host', () => {
    const { lines, declared } = made({ hosts: 1 });
    expect(lines()).toContain('offsets.topic.replication.factor=1');
    expect(declared()).toMatchObject({ replicationFactor: 1, minInSyncReplicas: 1 });
  });

  it('lets properties replace its defaults, and keeps their text', () => {
    const { lines } = made({
      settings: { 'broker.heartbeat.interval.ms': 1500, 'metrics.context.site': 'a\\b 杭' },
      extraLines: ['# from the article', 'log.retention.hours = 72', 'unclean.leader.election.enable=FALSE'],
      controllerProperties: { 'broker.session.timeout.ms': 6000 },
    });
    const named = (all: string[], name: string) => all.filter((line) => line.startsWith(`${name}=`));
    expect(named(lines(), 'broker.heartbeat.interval.ms')).toEqual(['broker.heartbeat.interval.ms=1500']);
    expect(lines()).toContain(String.raw`metrics.context.site=a\\b \u676d`);
    expect(lines()).toContain('log.retention.hours=72');
    expect(named(lines('kafka-1', 'controller'), 'broker.session.timeout.ms')).toEqual([
      'broker.session.timeout.ms=6000',
    ]);
  });

  it('advertises the published addresses on published ports, and its own on the others', () => {
    const { platform, cluster, lines } = made();
    platform.publish(cluster, {
      'broker-1': '192.168.1.5:9001',
      'broker-2': '192.168.1.5:9002',
      'broker-3': '192.168.1.5:9003',
    });
    expect(lines('kafka-2')).toContain(
      'advertised.listeners=INNER://172.29.0.12:9091,CLIENTS://172.29.0.12:9092,FORWARDED://192.168.1.5:9002',
    );
    expect(cluster.forwardedServers).toEqual(['192.168.1.5:9001', '192.168.1.5:9002', '192.168.1.5:9003']);
    expect(cluster.bootstrapServers).toEqual(['172.29.0.11:9092', '172.29.0.12:9092', '172.29.0.13:9092']);
  });

  it('waits for a load balancer to admit a broker only where clients are forwarded', () => {
    const { cluster, service } = made();
    const declared = (): unknown =>
      JSON.parse(
        service('kafka-1', 'broker').files.find(({ path }) => path.endsWith('cluster.json'))?.text ?? '',
      );
    expect(declared()).not.toHaveProperty('admissionSeconds');
    cluster.sendClientsTo('kafka.example.com');
    expect(declared()).toHaveProperty('admissionSeconds', 12);
  });

  it('accepts a certificate for the one name that forwarded clients use, and reloads it', () => {
    const { certificate, key } = certificateFor('kafka.example.com');
    const { scope, cluster, service, lines } = made({ tls: { certificate, key } });
    cluster.sendClientsTo('kafka.example.com');
    Testing.synth(scope, true);
    expect(cluster.securityProtocol).toBe('SASL_SSL');
    expect(lines().find((line) => line.startsWith('listener.security'))).toMatch(
      /,CLIENTS:SASL_SSL,FORWARDED:SASL_SSL$/,
    );
    const pair = service('kafka-1', 'broker').files.find(({ path }) => path === '/etc/kafka/tls.pem');
    expect(pair).toMatchObject({
      onChange: 'reload',
      mode: '0400',
      text: `${certificate.trim()}\n@@secret-key:tls-key@@\n`,
    });
  });

  it('gives passwords of users only to brokers, and each user a different one', () => {
    const { scope, cluster, service } = made();
    const resolver = new DefaultTokenResolver(new StringConcat());
    const own = Secret.fromVariable(scope, 'own');
    const [one, other] = ['one', 'other'].map((name): unknown =>
      Tokenization.resolve(cluster.addUser(name).password.value, { scope, resolver }),
    );
    expect(one).not.toEqual(other);
    expect(cluster.addUser('Given@example', { password: own }).password).toBe(own);
    expect(service('kafka-1', 'controller').secrets.map(({ name }) => name)).toEqual(['inner-password']);
    expect(service('kafka-1', 'broker').secrets).toHaveLength(6);
  });

  it('lets only users with saslPlain authenticate with PLAIN, so that another user restarts nothing', () => {
    const { certificate, key } = certificateFor('kafka.example.com');
    const { cluster, lines, service } = made({ tls: { certificate, key } });
    cluster.sendClientsTo('kafka.example.com');
    expect(lines().join()).not.toContain(',PLAIN');
    cluster.addUser('legacy', { saslPlain: true });
    const before = lines();
    for (const listener of ['listener.name.clients', 'listener.name.forwarded']) {
      expect(before).toContain(`${listener}.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN`);
      expect(before.find((line) => line.startsWith(`${listener}.plain.`))).toMatch(
        /required "user_legacy"="@@secret:user-legacy[\w-]*@@";$/,
      );
    }
    cluster.addUser('modern');
    expect(lines()).toEqual(before);
    const { form } = service('kafka-1', 'broker').secrets.find(({ name }) => name.includes('legacy')) ?? {};
    const fits = (password: string) => new RegExp(`^(?:${form?.pattern})$`).test(password);
    expect(['a b,=;[]~#', 'a"b', 'a\\b', '${env:X}', 'ö', 'a\nb'].filter(fits)).toEqual(['a b,=;[]~#']);
  });

  it('tells the nodes which options of a topic are omitted', () => {
    const { cluster, declared } = made();
    cluster.addTopic('bare');
    cluster.addTopic('exact', { partitions: 3, replicationFactor: 3, config: {} });
    expect(declared()).toHaveProperty('topics', [
      { name: 'bare' },
      { name: 'exact', partitions: 3, replicationFactor: 3, config: {} },
    ]);
  });

  it('warns of a rule that lets a user change the password of the administrator', () => {
    const { cluster, warnings } = made();
    cluster.addAcl('a', { cluster: true, operations: ['Describe'] });
    cluster.addAcl('b', { cluster: true, operations: ['Alter'], deny: true });
    cluster.addAcl('c', { cluster: true, operations: ['Alter'] });
    expect(warnings()).toEqual([expect.stringContaining('lets user c change every ACL and password')]);
  });

  it('warns of a topic without a replica to spare, and of a series that it does not know', () => {
    const { cluster, warnings } = made({ version: KafkaVersion.of('4.9.1') });
    cluster.addTopic('safe');
    cluster.addTopic('tight', { replicationFactor: 2 });
    expect(warnings()).toEqual([
      expect.stringContaining('version 4.9.1 is newer'),
      expect.stringContaining('topic tight has replicationFactor 2 and needs 2 in sync'),
    ]);
  });
});

describe('a pair with a listener for each broker', () => {
  function behindPair(more: (cluster: KafkaCluster) => HaproxyListener[] = () => []) {
    const { scope, platform, cluster } = made();
    const listeners = cluster.brokers.map((broker) =>
      HaproxyListener.tcp(broker, { name: broker.portName, targetPort: broker.forwardedPort }),
    );
    new HaproxyPair(scope, 'front', { platform, listeners: [...listeners, ...more(cluster)] });
    const text = Testing.synth(scope, true);
    const { resource } = JSON.parse(text) as {
      resource: { terraform_data: Record<string, { depends_on?: string[] }> };
    };
    const before = (step: string): string =>
      Object.entries(resource.terraform_data)
        .flatMap(([name, block]) => (name.startsWith(step) ? (block.depends_on ?? []) : []))
        .join(' ');
    return { text, before };
  }

  it('comes before the brokers, and neither waits for one nor gives up its address for one', () => {
    const { text, before } = behindPair();
    expect(before('docker_kafka_members')).toContain('docker_front_roll-out');
    expect(before('docker_front_roll-out')).not.toContain('docker_kafka_roll-out');
    expect(text).not.toContain('nbsrv(broker-1)');
  });

  it('comes after the brokers if it also serves the cluster as a whole', () => {
    const { before } = behindPair((cluster) => [
      HaproxyListener.tcp(cluster, { name: 'kafka', targetPort: 9092 }),
    ]);
    expect(before('docker_kafka_members')).not.toContain('docker_front_roll-out');
    expect(before('docker_front_roll-out')).toContain('docker_kafka_roll-out');
  });
});

describe('a KafkaCluster on ECS', () => {
  function onEcs(props: Partial<KafkaClusterProps> = {}) {
    const scope = stack();
    new AlibabaCloudProvider(scope, 'alicloud', { region: 'cn-hangzhou' });
    const network = new Network(scope, 'network', {
      cidr: '10.0.0.0/16',
      zones: ['h', 'i', 'j'].map((zone) => `cn-hangzhou-${zone}`),
    });
    const platform = platformIn(scope, {
      network,
      images: Images.fromRegistry({ kafka: 'registry.example.com/brokers/kafka:4.4' }),
      machines: { kafka: { instanceType: 'ecs.g8i.large', dataDisk: { sizeGiB: 100 } } },
    });
    new KafkaCluster(scope, 'kafka', { platform, ...props });
    return Testing.synth(scope, true);
  }

  it('has the zones as racks', () => {
    const racks = onEcs().match(/broker\.rack\W+[\w-]+/g);
    expect(new Set(racks).size).toBe(3);
  });

  it('lets brokers reach dedicated controllers, and those the brokers and their watchers', () => {
    const { resource } = JSON.parse(onEcs({ dedicatedControllers: {} })) as {
      resource: { alicloud_security_group_rule: Record<string, Record<string, string>> };
    };
    const rules = Object.values(resource.alicloud_security_group_rule);
    const between = rules.filter((rule) => rule['security_group_id'] !== rule['source_security_group_id']);
    expect(between.map((rule) => rule['port_range'])).toEqual(['9093/9093', '9091/9091', '9096/9096']);
  });
});
