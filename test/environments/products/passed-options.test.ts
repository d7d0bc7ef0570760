import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { issueServerCertificate } from '../../../lib/command/certificates/issue';
import { errorOf } from '../../error-of';
import { NETWORK } from '../../stacks/fewest-settings';
import { openPorts } from '../../stacks/synthesised';
import { build, listWarnings, readMachines, stackOf } from '../stack/built-environment';

const PRODUCTS = ['rabbitmq', 'rocketmq', 'kafka', 'zookeeper', 'valkey'];
const folder = mkdtempSync(join(tmpdir(), 'passed-options-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Describes an environment with the cluster `mq`. @param keys of its entry, as the inside of a YAML map */
function describeCluster(product: string, keys: string, shared: object = {}): object {
  const frontEnd = product.endsWith('mq') ? 'slb' : 'none';
  const mq = { product, slot: 2, frontEnd, ...(parse(`{ ${keys} }`) as object) };
  return { ...NETWORK, ...shared, clusters: { mq } };
}

it.each([
  [
    'rabbitmq',
    'globalParameters: [{ name: a, value: 1 }]',
    'globalParameters: must be a map of names to values, got a list',
  ],
  ['rabbitmq', 'vhosts: [shop, billing]', 'vhosts: must be a map of options by name, got a list'],
  [
    'kafka',
    'controllerProperties: [num.io.threads=5]',
    'controllerProperties: must be a map of names to values, got a list',
  ],
  ['rabbitmq', 'users: { app: hunter2 }', 'users.app: must be a map of settings, got something else'],
  ['kafka', 'administrator: "admin:hunter2"', 'write e.g. { password: { variable: NAME } }'],
  [
    'rabbitmq',
    'shovels: { s: { source: "amqp://u:hunter2@old", destination: { uri: "amqp://u:hunter2@new", queue: b } } }',
    'together with queue, got uri',
  ],
])('%s with %s is rejected, without a password in the error', (product, keys, problem) => {
  const error = errorOf(() => build(describeCluster(product, keys)));
  expect(error).toContain(problem);
  expect(error).not.toContain('hunter2');
});

it('RabbitMQ takes a secret among its settings from a variable', () => {
  const keys =
    'plugins: [rabbitmq_auth_backend_ldap], settings: { auth_ldap.dn_lookup_bind.password: { variable: ldap } }';
  expect(
    listMissing(describeCluster('rabbitmq', keys), ['auth_ldap.dn_lookup_bind.password=', 'var.ldap']),
  ).toEqual([]);
});

it("joins a RabbitMQ user's consume with other permissions in that vhost", () => {
  const keys = 'queues: { jobs: }, users: { web: { consume: [jobs], permissions: [{ configure: ^tmp }] } }';
  expect(build(describeCluster('rabbitmq', keys)).text).toMatch(/configure:\s*\^tmp[^}]*read:\s*\^\(?jobs/);
});

/** Lists the parts that the hosts do not get. */
function listMissing(values: object, parts: readonly string[]): readonly string[] {
  const { text } = build(values);
  return parts.filter((part) => !text.includes(part));
}

it.each([
  [
    'rocketmq',
    'replication: sync, copies: 3, slaveActingMaster: false',
    ['totalReplicas=3', 'enableSlaveActingMaster=false'],
  ],
  [
    'rocketmq',
    'proxyProperties: { grpcThreadPoolNums: 13 }, extraProxyLines: [detectTimeout=417]',
    ['grpcThreadPoolNums:13', 'detectTimeout:417'],
  ],
  ['rocketmq', "authentication: 'False'", ['authenticationEnabled=false', 'authenticationEnabled:false']],
  [
    'rocketmq',
    'settings: { maxMessageSize: 16000000 }',
    ['maxMessageSize=16000000', 'maxMessageSize:16000000'],
  ],
  [
    'rocketmq',
    'topicCreation: made-by-clients, users: { web: { acls: [{ topics: [new-*], actions: [pub] }] } }',
    ['autoCreateTopicEnable=true', 'resource:Topic:new-*,actions:[Pub]'],
  ],
  ['rabbitmq', 'frontEnd: haproxy-keepalived, defaultPlugins: [rabbitmq_top]', ['rabbitmq_top']],
  [
    'rabbitmq',
    'frontEnd: haproxy-keepalived, defaultPlugins: []',
    ['mq_management_urls:{sensitive:false,value:[]'],
  ],
  ['rabbitmq', "version: '3.13', ramNodes: [2], metadataStore: mnesia", ['node_type=ram']],
  [
    'kafka',
    "mirrors: { old: { from: { servers: ['10.7.0.1:9092'], login: { name: reader, password: { variable: of_old } }, tls: {} }, topics: [audit], address: 10.0.0.8 } }",
    ['10.7.0.1:9092', 'SASL_SSL', 'sensitive(var.of_old)', 'private_ip:10.0.0.8'],
  ],
  ['zookeeper', 'extraLines: [maxClientCnxns=73]', ['maxClientCnxns=73']],
  ['valkey', 'extraLines: [hz 37], downAfterMilliseconds: 4321', ['hz37', '4321']],
  [
    'kafka',
    'topicCreation: made-by-clients, controllerProperties: { num.io.threads: 11 }',
    ['auto.create.topics.enable=true', 'num.io.threads=11'],
  ],
  [
    'kafka',
    'defaultQuota: { producerBytesPerSecond: 7001 }, users: { web: { quota: { consumerBytesPerSecond: 8002 } } }',
    ['producer_byte_rate:7001', 'consumer_byte_rate:8002'],
  ],
  [
    'rabbitmq',
    "heartbeatSeconds: 23, diskFreeLimit: { relative: 1.5 }, extraLines: ['channel_max = 77']",
    ['heartbeat=23', 'disk_free_limit.relative=1.5', 'channel_max=77'],
  ],
  ['rabbitmq', "advanced: { rabbit: '{credit_flow_default_credit, {401, 202}}' }", ['{401,202}']],
  [
    'rabbitmq',
    'files: { /etc/rabbitmq/a.txt: { text: hello-file } }, globalParameters: { owners: { team: [red] } }',
    ['hello-file', 'name:owners,value:{team:[red]}'],
  ],
  [
    'rabbitmq',
    'plugins: [rabbitmq_consistent_hash_exchange], exchanges: { a: { type: x-consistent-hash, internal: true }, b: { type: Headers } }, bindings: [{ source: b, destination: a, destinationType: exchange, arguments: { x-match: any, size: 9 } }]',
    ['type:x-consistent-hash', 'internal:true', 'x-match:any'],
  ],
  [
    'rabbitmq',
    'queues: { a: , b: }, shovels: { move: { source: { queue: a }, destination: { queue: b }, prefetchCount: 19 } }',
    ['src-prefetch-count:19'],
  ],
  [
    'rabbitmq',
    'applications: [shop], applicationOptions: { shop: { description: Our-shop } }, queues: { jobs: { vhost: shop } }',
    ['Our-shop', 'vhost:shop,name:jobs'],
  ],
])('%s gets %s', (product, keys, parts) => {
  expect(listMissing(describeCluster(product, keys), parts)).toEqual([]);
});

it('lets ZooKeeper take clients without credentials', () => {
  const [closed, open] = ['', 'anonymousClients: true'].map((keys) =>
    build(describeCluster('zookeeper', keys)).text.includes('sessionRequireClientSASLAuth=true'),
  );
  expect({ closed, open }).toEqual({ closed: true, open: false });
});

it.each([
  ['rocketmq', 'copies: many', 'clusters.mq.copies: must be a number, got "many"'],
  ['rocketmq', 'copys: 3', 'clusters.mq.copys: is not a known setting: did you mean copies?'],
  [
    'rocketmq',
    'proxyProperties: { a: [1] }',
    'clusters.mq.proxyProperties.a: must be a string, a number or true or false, got [1]',
  ],
  ['rocketmq', 'topics: made-by-clients', 'write topicCreation: made-by-clients'],
  ['rocketmq', 'users: { web: { produce: [new] } }', 'got new: add it to topics, or grant it in acls'],
  [
    'kafka',
    'users: { web: { quota: { bytes: 1 } } }',
    'clusters.mq.users.web.quota.bytes: is not a known setting',
  ],
  [
    'kafka',
    "mirrors: { old: { from: { servers: ['a:1'] }, topics: [a] } }",
    'clusters.mq.mirrors.old.address: is missing',
  ],
  ['valkey', 'anonymousClients: true', 'clusters.mq.anonymousClients: is not a known setting'],
  [
    'rabbitmq',
    'users: { web: { permissions: [{ read: { names: 5 } }] } }',
    'clusters.mq.users.web.permissions.0.read.names: must be a list, got 5',
  ],
  [
    'rabbitmq',
    'queues: { jobs: { vhost: shop } }',
    'clusters.mq.queues.jobs.vhost: must be declared, got shop',
  ],
  ['rabbitmq', 'applicationOptions: { shop: }', 'applicationOptions: must be for applications, got shop'],
  [
    'rabbitmq',
    'exchanges: { a: { type: topics } }',
    'clusters.mq.exchanges.a.type: must be direct, fanout, topic',
  ],
  ['rabbitmq', 'definitions: none.json', 'clusters.mq.definitions: must name a file, got none.json'],
  [
    'rabbitmq',
    'definitions: { file: a.json, witout: {} }',
    'clusters.mq.definitions.witout: is not a known setting: did you mean without?',
  ],
])('%s rejects %s', (product, keys, message) => {
  expect(errorOf(() => stackOf(describeCluster(product, keys)))).toContain(message);
});

describe('an existing password', () => {
  const keys = `administrator: { name: boss, password: { variable: of_boss } }, innerPassword: { variable: of_nodes },
    users: { web: { password: { variable: of_web } } }`;

  it.each(PRODUCTS)('of %s comes from a sensitive variable', (product) => {
    const { json, text } = build(describeCluster(product, keys));
    const required = { sensitive: true, nullable: false };
    expect(json).toMatchObject({
      variable: { of_boss: required, of_nodes: required, of_web: required },
      output: {
        mq_administrator_name: { value: 'boss' },
        mq_administrator_password: { value: '${sensitive(var.of_boss)}' },
        mq_user_web_password: { value: '${sensitive(var.of_web)}' },
      },
    });
    expect(text).toContain('sensitive(var.of_nodes)');
  });

  it('may be shared, may have the name of a cluster, and takes precedence over the secret store', () => {
    const shared = 'probePassword: { variable: mq }, users: { web: { password: { variable: mq } }, api: }';
    const { json, text } = build(describeCluster('valkey', shared, { secrets: 'kms', ramRole: 'mq' }));
    expect(json).toMatchObject({ output: { mq_user_web_password: { value: '${sensitive(var.mq)}' } } });
    expect(text.match(/prod-mq-(?:user-\w+|probe)-password/g)).toEqual(
      expect.arrayContaining(['prod-mq-user-api-password']),
    );
    expect(text).not.toMatch(/prod-mq-(?:user-web|probe)-password/);
  });

  it.each(['s3cret!', '5318008', '{ variable: s3cret! }', '{ value: s3cret! }', '[s3cret!]'])(
    'is rejected as %s, without repeating it',
    (password) => {
      const error = errorOf(() =>
        stackOf(describeCluster('kafka', `users: { web: { password: ${password} } }`)),
      );
      expect(error).toMatch(/clusters\.mq\.users\.web\.password\S*: must name a Terraform variable/);
      expect(error).not.toMatch(/s3cret|5318008/);
    },
  );
});

describe('RabbitMQ', () => {
  it('has objects of one name in several vhosts, and permissions in each', () => {
    const keys = `vhosts: { eu: , us: { defaultQueueType: classic } },
      exchanges: { eu-in: { name: in, vhost: eu } },
      queues: { eu-jobs: { name: jobs, vhost: eu, bindings: { eu-in: [new] } }, jobs: { vhost: us } },
      users: { web: { produce: [eu-in], consume: [jobs], permissions: [{ configure: ^tmp }] } }`;
    expect(
      listMissing(describeCluster('rabbitmq', keys), [
        'vhost:eu,name:jobs',
        'vhost:us,name:jobs',
        'vhost:eu,source:in,destination:jobs',
        'user:web,vhost:eu,configure:^$,write:^in$,read:^$',
        'user:web,vhost:us,configure:^$,write:^$,read:^jobs$',
        'user:web,vhost:/,configure:^tmp',
      ]),
    ).toEqual([]);
  });

  const file = join(folder, 'definitions.json');
  const hash = 'kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR';
  const user = { password_hash: hash, hashing_algorithm: 'rabbit_password_hashing_sha256', tags: [] };
  const common = { vhost: 'old', durable: true, auto_delete: false, arguments: {} };
  const writeExport = (...users: string[]): void => {
    const content = {
      vhosts: [{ name: 'old' }],
      users: users.map((name) => ({ name, ...user })),
      exchanges: [{ name: 'events', type: 'topic', ...common }],
      queues: [{ name: 'legacy', ...common }],
    };
    writeFileSync(file, JSON.stringify(content));
  };

  it('imports definitions: FILE without its hashes, and declares more in its vhosts', () => {
    writeExport('veteran');
    const keys = `definitions: '${file}', queues: { audit: { vhost: old, bindings: { events: ['#'] } } }`;
    const parts = ['name:veteran', 'vhost:old,name:legacy', 'source:events,destination:audit', hash];
    expect(listMissing(describeCluster('rabbitmq', keys), parts)).toEqual([hash]);
  });

  it('imports with options', () => {
    writeExport('guest');
    const keys = `definitions: { file: '${file}', without: { users: [guest] }, classicToQuorum: true }`;
    expect(build(describeCluster('rabbitmq', keys)).text).toMatch(/name:legacy,[^}]*x-queue-type:quorum/);
  });

  it('lets a user log in with a certificate alone', () => {
    const hosts = ['10.0.0.31', '10.0.1.32', '10.0.2.33'];
    const { certificate, key, authority } = issueServerCertificate({ folder, name: 'mq', hosts });
    const tls = { certificate, key, clientAuthority: authority.certificate, clientCertificates: 'required' };
    const keys = `tls: ${JSON.stringify(tls)}, users: { device: { passwordless: true } }`;
    const line = readFileSync(authority.certificate, 'utf8').split('\n')[2] ?? '';
    const parts = [line, 'fail_if_no_peer_cert=true', 'name:device,password_hash:', 'user_device_password'];
    expect(listMissing(describeCluster('rabbitmq', keys), parts)).toEqual(['user_device_password']);
  });
});

it.each([
  ['rabbitmq', 'plugins: [rabbitmq_mqtt], directClients: [10.7.0.0/16]', ['1883/1883']],
  ['rocketmq', 'directClients: [10.7.0.0/16]', ['9876/9876', '10921/10921']],
  ['rocketmq', 'metrics: true, groups: 3', ['5557/5557', '10933/10933']],
])('%s opens its hosts for %s', (product, keys, ports) => {
  const { json } = build(describeCluster(product, keys, { operators: ['10.9.0.0/24'] }));
  expect(openPorts(json, 'prod-mq')).toEqual(expect.arrayContaining(ports));
});

describe("Kafka's dedicated controllers", () => {
  const keys = 'instanceType: ecs.g8i.4xlarge, dedicatedControllers: { hosts: 3 }';

  it('stay in the slot when a later cluster is added', () => {
    const one = describeCluster('kafka', keys) as { clusters: object };
    const two = { ...one, clusters: { ...one.clusters, cache: { product: 'valkey', slot: 3 } } };
    const { json } = build(two);
    expect(readMachines(json, 'private_ip')).toMatchObject(readMachines(build(one).json, 'private_ip'));
    expect(readMachines(json, 'instance_type')).toMatchObject({
      'prod-mq-1': 'ecs.g8i.4xlarge',
      'prod-mq-controller-1': 'ecs.g8i.large',
    });
  });

  it('need addresses beside an HAProxy pair', () => {
    expect(() => stackOf(describeCluster('kafka', `${keys}, frontEnd: haproxy-keepalived`))).toThrow(
      'clusters.mq.dedicatedControllers.addresses: is missing',
    );
  });
});

describe('a setting without effect', () => {
  const MONITORED = { monitoring: {} };
  const TO_CREATE = 'topicCreation: made-by-clients, users: { web: { acls: [{ topics: [new-*]';

  it.each([
    [
      'rocketmq',
      'settings: { autoCreateTopicEnable: true }, users: { web: }',
      {},
      'only the administrator may send',
    ],
    ['kafka', `${TO_CREATE}, operations: [Write] }] } }`, {}, 'only the administrator has the permission'],
    [
      'rabbitmq',
      'defaultQueueType: quorum, plugins: [rabbitmq_mqtt]',
      {},
      'not mqtt (1883): set clusters.mq.directClients',
    ],
    [
      'kafka',
      'topics: { a: { alarm: { consumerLag: 5 } } }',
      {},
      'clusters.mq.topics.a.alarm has no effect without monitoring',
    ],
    [
      'rocketmq',
      'topics: { a: }, users: { web: { consume: [a], groups: [late, any-*] } }',
      {},
      'cannot join late unless',
    ],
    ['rocketmq', '', { proxyInstanceType: 'ecs.c7.large' }, 'proxyInstanceType has no effect'],
    ['zookeeper', '', { operators: ['10.9.0.0/24'] }, 'operators has no effect'],
    [
      'rabbitmq',
      'vhosts: { shop: }, queues: { jobs: { vhost: shop } }, users: { web: { produce: [amq.default] } }',
      {},
      'write permissions: [{ vhost: shop, write: { names: [amq.default] } }]',
    ],
    ['zookeeper', '', { natVswitch: true }, 'natVswitch has no effect'],
    ['zookeeper', '', { images: { kafka: 'my/kafka:4.4' } }, 'images.kafka has no effect'],
    ['zookeeper', '', { images: { exporter: 'my/exporter:1' } }, 'images.exporter has no effect'],
  ])('of %s with %s and %j gets a warning', (product, keys, shared, warning) => {
    expect(listWarnings(describeCluster(product, keys, shared)).join('\n')).toContain(warning);
  });

  it.each([
    ['rocketmq', `${TO_CREATE}, actions: [Pub] }] } }`, {}],
    ['kafka', `${TO_CREATE}, operations: [Create, Write] }] } }`, {}],
    ['rabbitmq', 'plugins: [rabbitmq_mqtt], directClients: [10.7.0.0/16]', { operators: ['10.9.0.0/24'] }],
    ['kafka', 'topics: { a: { alarm: { consumerLag: 5 } } }', MONITORED],
    ['rocketmq', 'topics: { a: }, consumerGroups: { g: }, users: { web: { consume: [a], groups: [g] } }', {}],
    ['kafka', 'frontEnd: haproxy-keepalived', { proxyInstanceType: 'ecs.c7.large' }],
  ])('is not reported for %s with %s and %j', (product, keys, shared) => {
    expect(listWarnings(describeCluster(product, keys, shared)).join('\n')).not.toMatch(
      /no effect|only the administrator|only AMQP|cannot join/,
    );
  });
});
