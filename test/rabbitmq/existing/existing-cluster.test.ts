import { TerraformVariable } from 'cdktf';
import {
  ExistingRabbitMqCluster,
  HaproxyListener,
  HaproxyPair,
  LinkEndpoint,
  RabbitMqCluster,
  RabbitMqClusterAttributes,
  RabbitMqVersion,
  Secret,
} from '../../../lib';
import { LoadBalancerListener } from '../../../lib/alicloud';
import { ISecurityGroup } from '../../../lib/core/connections/connections';
import { drawStack } from '../../../lib/diagram';
import { EFFECTS } from '../../../lib/rollout/delivery/effects';
import { ACCESS } from '../../../lib/rollout/delivery/shown-texts';
import { one, platformOf, resourcesOf, stack } from '../../docker/fixture';
import { parameters, settings, sites } from '../links/linked-clusters';

const NODES = ['10.0.0.11', { name: 'mq-b', address: 'mq-b.corp.example' }];

function existing(attributes: object = {}, scope = stack()): ExistingRabbitMqCluster {
  const all = { nodes: NODES, version: RabbitMqVersion.V3_13, ...attributes } as RabbitMqClusterAttributes;
  return RabbitMqCluster.fromAttributes(scope, 'old', all);
}

function managed(attributes: object = {}): {
  cluster: ExistingRabbitMqCluster;
  shown: () => Record<string, string>;
} {
  const s = stack();
  const management = { user: 'guest', password: Secret.fromVariable(s, 'password') };
  return {
    cluster: existing({ management, ...attributes }, s),
    shown: () =>
      one(resourcesOf(s), 'terraform_data', 'declarations')['triggers_replace'] as Record<string, string>,
  };
}

describe('a cluster from attributes', () => {
  it('creates only the guards of its stack', () => {
    const s = stack();
    expect(existing({}, s).endpoints).toEqual(['10.0.0.11:5672', 'mq-b.corp.example:5672']);
    expect(Object.values(resourcesOf(s)).flatMap(Object.keys)).toEqual([
      'backupKeys',
      'deletionProtection',
      'deploymentFormat',
      'deploymentFormatAbove7',
    ]);
  });

  it('has the ports of TLS with tls, and brackets around IPv6', () => {
    const { cluster } = managed({ nodes: ['fd00::1'], tls: {}, managementPath: '/mq' });
    expect([cluster.endpoint, cluster.managementUrls]).toEqual([
      '[fd00::1]:5671',
      ['https://[fd00::1]:15671/mq'],
    ]);
    expect(cluster.tls).toEqual({ amqpPort: 5671, only: true, clientCertificates: 'none' });
  });

  it('names each node after its address alone', () => {
    const { nodes } = existing({ nodes: ['MQ_a.example.com', `${'b'.repeat(62)}.example.com`, '::1'] });
    expect(nodes.map(({ name }) => name)).toEqual(['mq-a-example-com', 'b'.repeat(62), 'node-1']);
  });

  it('works behind proxies and load balancers, with its ports and heartbeat', () => {
    const old = existing({ amqpPort: 5673, managementPort: 8080, heartbeatSeconds: 30 });
    expect(HaproxyListener.amqp(old).config()).toMatchObject({
      servers: [
        { name: 'node-10-0-0-11', address: '10.0.0.11', port: 5673 },
        { name: 'mq-b', address: 'mq-b.corp.example', port: 5673 },
      ],
      check: { probe: { port: 8080 } },
      heartbeatSeconds: 30,
    });
    expect(LoadBalancerListener.amqp(old).targetPort).toBe(5673);
    expect(() => {
      HaproxyListener.amqp(old, { proxyProtocol: true }).prepareTarget();
    }).toThrow('a listener has proxyProtocol, but the brokers do not expect it');
  });

  it('is the source of a shovel that knows all nodes, opens its firewall, and shows in the diagram', async () => {
    const of = sites();
    const rules: string[] = [];
    const group: ISecurityGroup = {
      securityGroupId: 'sg',
      addIngress: (_, port) => rules.push(String(port)),
    };
    const users = { moving: Secret.fromVariable(of.stack, 'moving') };
    const old = existing({ users, securityGroups: [group] }, of.stack);
    const endpoint = LinkEndpoint.cluster(old, { user: 'moving', vhost: 'undeclared' });
    of.south.addShovel('s', { source: { endpoint, queue: 'undeclared' }, destination: { queue: 'orders' } });
    const uris = settings(of, 'south-1')['src-uri'] as string[];
    expect(uris.map((uri) => new URL(uri).host)).toEqual(old.endpoints);
    expect(rules).toEqual(['tcp-5672']);
    expect(await drawStack(of.stack)).toContain('mq-b');
  });

  it('is an upstream, also behind a pair, as a user that the stack declares there', () => {
    const of = sites();
    const management = { user: 'ops', password: Secret.fromVariable(of.stack, 'ops') };
    const old = existing({ nodes: ['10.0.0.11'], management }, of.stack);
    old.addUser('link');
    const pair = new HaproxyPair(of.stack, 'front', {
      platform: platformOf(of.stack),
      listeners: [HaproxyListener.amqp(old)],
    });
    of.south.addUpstream('old', { endpoint: LinkEndpoint.pair(pair, 'amqp', old, { user: 'link' }) });
    of.south.addPolicy('federated', { pattern: '^orders$', definition: { 'federation-upstream': 'old' } });
    expect(String(parameters(of, 'south-1')[0]?.value['uri'])).toContain(`@${pair.endpoint('amqp')}/`);
  });

  it('needs the federation plugin to be the upstream of an exchange', () => {
    const federated = (plugins: readonly string[]): unknown => {
      const of = sites();
      const old = existing({ plugins, users: { link: Secret.fromVariable(of.stack, 'link') } }, of.stack);
      of.south.addExchange('news');
      of.south.addUpstream('old', { endpoint: LinkEndpoint.cluster(old, { user: 'link' }) });
      of.south.addPolicy('federated', { pattern: '^news$', definition: { 'federation-upstream': 'old' } });
      return settings(of, 'south-1')['uri'];
    };
    expect(federated(['rabbitmq_federation'])).toHaveLength(2);
    expect(() => federated([])).toThrow(
      'exchange "news" needs the plugin rabbitmq_federation at its upstream',
    );
  });

  it('rejects a link whose password it does not know', () => {
    expect(() => LinkEndpoint.cluster(existing(), { user: 'constructor' }).password()).toThrow(
      'the password of user "constructor" of cluster old is unknown: pass password',
    );
  });

  const token = new TerraformVariable(stack(), 'host', {}).stringValue;
  const login = { user: 'ops', password: Secret.fromVariable(stack(), 'password') };

  it.each<[object, string]>([
    [{ nodes: [] }, 'nodes must be known at synth, got none'],
    [{ nodes: 'mq' }, 'nodes must be a list, got a string'],
    [
      { nodes: [token] },
      'nodes must be known at synth, got a Terraform expression: list host names or addresses, or { name, address }',
    ],
    [{ nodes: [7] }, 'each of nodes must be a string or { name, address }, got 7'],
    [{ nodes: [{ address: 'mq' }] }, 'nodes.name must be a string, got nothing'],
    [{ nodes: [{ name: 'a b', address: 'mq' }] }, 'name must be a host name of at most 63 characters'],
    [{ nodes: ['mq:5672'] }, 'nodes must be names or addresses, got "mq:5672": write e.g. mq.example.com'],
    [{ nodes: ['amqp://a:b@mq'] }, 'nodes must be names or addresses, got a URI with credentials'],
    [{ nodes: ['mq', 'mq'] }, 'nodes must differ, got the name "mq" twice'],
    [{ version: '3.13' }, "version must be a version, e.g. RabbitMqVersion.of('3.13'), got a string"],
    [{ amqpPort: 0 }, 'amqpPort must be a whole number from 1 to 65535, got 0'],
    [{ amqport: 1 }, 'there is no such option, got "amqport": did you mean amqpPort?'],
    [{ managementPath: 'mq' }, 'managementPath must be a path, got "mq"'],
    [{ securityGroups: ['sg-1'] }, 'each of securityGroups must be a SecurityGroup, got a string'],
    [{ users: { a: 'text' } }, 'users.a must be a Secret, got plain text'],
    [{ tls: { authority: 'ca.pem' } }, 'tls.authority must be PEM certificates'],
    [{ tls: { clientCertificates: true } }, 'tls.clientCertificates must be'],
    [{ management: { ...login, password: 'text' } }, 'management.password must be a Secret, got plain text'],
    [
      { management: { ...login, password: Secret.fromKms('mq') } },
      'management.password must have a value in Terraform',
    ],
    [{ management: { ...login, user: 'a:b' } }, 'management.user must not contain a colon'],
    [
      { management: { ...login, url: 'https://a:b@mq' } },
      'management.url must not contain credentials, which a diff would show',
    ],
    [{ management: { ...login, url: 'mq:15672' } }, 'management.url must be the URL of the management UI'],
    [
      { management: { ...login, url: 'http://mq/api/' } },
      'management.url must be the URL of the management UI',
    ],
  ])('rejects bad attributes, case %#', (attributes, message) => {
    expect(() => existing(attributes)).toThrow(`stack/old: ${message}`);
  });
});

describe('declarations on a cluster from attributes', () => {
  it('need management', () => {
    expect(() => existing().addQueue('orders')).toThrow(
      'declarations need the management API, got no credentials',
    );
  });

  it('show in a plan, and touch no vhost, user or permission that exists', () => {
    const { cluster, shown } = managed({ vhosts: ['rented'] });
    cluster.addVhost('new');
    cluster.addQueue('orders', { vhost: 'rented' }).grantConsume(cluster.addUser('service'));
    expect([EFFECTS.noRestart, ACCESS].map((heading) => Object.keys(shown()[heading] ?? {}))).toEqual([
      ['queue orders in rented', 'secret user-service', 'vhost new'],
      ['permission of service in rented', 'user service'],
    ]);
  });

  it('are checked against the version', () => {
    const definition = { 'ha-mode': 'all' };
    const { cluster } = managed({ version: RabbitMqVersion.V4_3 });
    expect(() => cluster.addPolicy('ha', { pattern: '.', definition })).toThrow('ha-mode');
  });

  it.each(['/', 'rented'])('leave the vhost %s alone', (vhost) => {
    expect(() => managed({ vhosts: ['rented'] }).cluster.addVhost(vhost)).toThrow(
      'exists and keeps its settings',
    );
  });

  it('do not lock out the user that declares', () => {
    const s = stack();
    existing({ management: { user: 'ops', password: Secret.fromVariable(s, 'ops') } }, s).addUser('ops');
    expect(() => resourcesOf(s)).toThrow('user "ops": must not be management.user');
  });

  it('reject a password that only a machine of EcsPlatform can fetch', () => {
    const { cluster, shown } = managed();
    cluster.addUser('service', { password: Secret.fromKms('service') });
    expect(shown).toThrow('must have a value in Terraform');
  });
});
