import { App, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  Images,
  KafkaCluster,
  RabbitMqCluster,
  RabbitMqVersion,
  RocketMqCluster,
  Secret,
  ValidationError,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../../../lib';

/** Values of different types. Most options accept at most one of them. */
const WRONG: readonly unknown[] = [undefined, null, 'a', 5, ['x'], { x: 1 }];

type Members = Readonly<Record<string, unknown>>;

/** A valid stack, and ways to make one part of it invalid. */
class Site {
  public readonly stack = new TerraformStack(new App(), 'stack');
  public readonly platform: DockerPlatform;

  public constructor(settings: Members = {}) {
    const images = Images.onEngine({
      rabbitmq: 'r:1',
      proxy: 'p:1',
      rocketmq: 'q:1',
      kafka: 'k:1',
      zookeeper: 'z:1',
      valkey: 'v:1',
    });
    this.platform = new DockerPlatform(this.stack, 'docker', {
      subnet: '172.29.0.0/24',
      images,
      ...settings,
    });
  }

  public rabbitmq(settings: Members = {}): RabbitMqCluster {
    const { V4_3: version } = RabbitMqVersion;
    return new RabbitMqCluster(this.stack, 'mq', { platform: this.platform, hosts: 3, version, ...settings });
  }

  public rocketmq(settings: Members = {}): RocketMqCluster {
    return new RocketMqCluster(this.stack, 'rocket', { platform: this.platform, ...settings });
  }

  public kafka(settings: Members = {}): KafkaCluster {
    return new KafkaCluster(this.stack, 'kafka', { platform: this.platform, ...settings });
  }

  public zookeeper(settings: Members = {}): ZooKeeperEnsemble {
    return new ZooKeeperEnsemble(this.stack, 'zookeeper', { platform: this.platform, ...settings });
  }

  public valkey(settings: Members = {}): ValkeyReplication {
    return new ValkeyReplication(this.stack, 'valkey', { platform: this.platform, ...settings });
  }

  public proxies(settings: Members = {}, listener: Members = {}): HaproxyPair {
    const listeners = [HaproxyListener.amqp(this.rabbitmq(), listener)];
    return new HaproxyPair(this.stack, 'front', { platform: this.platform, listeners, ...settings });
  }

  public get password(): Secret {
    return Secret.generate(this.stack, 'password');
  }
}

const BINDING = { source: 'amq.topic', destination: 'q' };
const POLICY = { pattern: 'a', definition: { expires: 1000 } };
const ACL = { topics: ['a'], actions: ['Pub'] };

/** Calls a method of a cluster as a program without type checking would. */
function call(cluster: object, method: string, ...values: readonly unknown[]): void {
  Reflect.apply(Reflect.get(cluster, method) as () => void, cluster, values);
}

/** Methods that declare something, with its name, their option names and their required options. */
const DECLARATIONS: readonly (readonly [string, string, string, object])[] = [
  ['addVhost', 'v', 'description tags defaultQueueType', {}],
  ['addQueue', 'q', 'vhost type durable arguments maxLength deadLetterExchange overflow', {}],
  ['addExchange', 'e', 'vhost type internal arguments alternateExchange', {}],
  ['addPolicy', 'p', 'vhost pattern definition applyTo priority', POLICY],
];

type Case = readonly [string, string, (site: Site, settings: Members) => unknown];

/** Constructs and methods, the names of their settings, and a function that passes one setting. */
const CASES: readonly Case[] = [
  [
    'RabbitMqCluster',
    'platform nodes name version administrator erlangCookie plugins extraConfiguration memoryMiB addresses after ramNodes',
    (site, settings) => site.rabbitmq(settings),
  ],
  [
    'RocketMqCluster',
    'platform hosts name version replication memoryMiB extraBrokerLines tls addresses after slaveActingMaster',
    (site, settings) => site.rocketmq(settings),
  ],
  [
    'KafkaCluster',
    'platform hosts name version metadataVersion dedicatedControllers topics rebalance administrator innerPassword tls ' +
      'defaultQuota memoryMiB openFiles brokerProperties controllerProperties extraLines addresses after',
    (site, settings) => site.kafka(settings),
  ],
  [
    'addTopic of Kafka',
    'partitions replicationFactor config',
    (site, settings) => site.kafka().addTopic('t', settings),
  ],
  ['addUser of Kafka', 'password quota', (site, settings) => site.kafka().addUser('u', settings)],
  [
    'addAcl of Kafka',
    'operations topics groups transactionalIds cluster deny',
    (site, settings) => {
      const cluster = site.kafka();
      cluster.addAcl(cluster.addUser('u'), { operations: ['Describe'], topics: ['t'], ...settings });
    },
  ],
  [
    'ZooKeeperEnsemble',
    'platform hosts name version administrator innerPassword tls memoryMiB openFiles properties extraLines ' +
      'anonymousClients readyTimeoutSeconds addresses after',
    (site, settings) => site.zookeeper(settings),
  ],
  ['addUser of ZooKeeper', 'password', (site, settings) => site.zookeeper().addUser('u', settings)],
  [
    'ValkeyReplication',
    'platform hosts name version administrator innerPassword tls memoryMiB openFiles settings extraLines ' +
      'probePassword downAfterMilliseconds readyTimeoutSeconds addresses after',
    (site, settings) => site.valkey(settings),
  ],
  [
    'addUser of Valkey',
    'password keys channels commands',
    (site, settings) => site.valkey().addUser('u', settings),
  ],
  [
    'HaproxyPair',
    'platform listeners name version statistics vrrp floatingAddress addresses after extraLines extraGlobalLines',
    (site, settings) => site.proxies(settings),
  ],
  [
    'HaproxyListener',
    'name port balance backup check timeouts essential proxyProtocol extraLines',
    (site, settings) => site.proxies({}, settings),
  ],
  [
    'DockerPlatform',
    'subnet images networkName engine provider',
    (_, settings) => new Site(settings).rabbitmq(),
  ],
  [
    'addUser',
    'password tags permissions',
    (site, settings) => {
      site.rabbitmq().addUser('u', { password: site.password, ...settings });
    },
  ],
  ...DECLARATIONS.map(([method, name, names, good]): Case => [
    method,
    names,
    (site, settings) => {
      call(site.rabbitmq(), method, name, { ...good, ...settings });
    },
  ]),
  [
    'addBinding',
    'vhost source destination destinationType routingKey arguments',
    (site, settings) => {
      const cluster = site.rabbitmq();
      cluster.addQueue('q');
      cluster.addBinding({ ...BINDING, ...settings });
    },
  ],
  [
    'addAcl',
    'topics consumerGroups actions',
    (site, settings) => {
      const cluster = site.rocketmq();
      cluster.addUser('u', { password: site.password });
      cluster.addAcl('u', { ...ACL, ...settings } as never);
    },
  ],
];

type Product = 'rabbitmq' | 'rocketmq' | 'kafka' | 'zookeeper' | 'valkey';

/** Methods of clusters, with all their arguments but the last. */
const METHODS: readonly (readonly [Product, string, readonly string[]])[] = [
  ['rabbitmq', 'addUser', ['u']],
  ['rabbitmq', 'addQueue', ['q']],
  ['rabbitmq', 'addPolicy', ['p']],
  ['rabbitmq', 'addBinding', []],
  ['rabbitmq', 'addShovel', ['s']],
  ['rabbitmq', 'addUpstream', ['u']],
  ['rabbitmq', 'addUpstreamSet', ['u']],
  ['rocketmq', 'addTopic', ['t']],
  ['rocketmq', 'addAcl', ['administrator']],
  ['kafka', 'addTopic', []],
  ['kafka', 'addTopic', ['t']],
  ['kafka', 'addUser', []],
  ['kafka', 'addUser', ['u']],
  ['kafka', 'addAcl', []],
  ['kafka', 'addAcl', ['u']],
  ['kafka', 'sendClientsTo', []],
  ['zookeeper', 'addUser', []],
  ['zookeeper', 'addUser', ['u']],
  ['valkey', 'addUser', []],
  ['valkey', 'addUser', ['u']],
];

const FUNCTIONS: readonly (readonly [string, (site: Site, wrong: never) => unknown])[] = [
  ['HaproxyListener.amqp', (_, wrong) => HaproxyListener.amqp(wrong)],
  ['Images.onEngine', (_, wrong) => Images.onEngine(wrong)],
  ['Secret.fromVariable', (site, wrong) => Secret.fromVariable(site.stack, wrong)],
  ['Secret.generate', (site, wrong) => Secret.generate(site.stack, wrong)],
];

/** The error of `run`, unless it is a validation error that explains the fix. */
function unclear(run: (site: Site) => unknown): unknown {
  const site = new Site();
  try {
    run(site);
    for (const construct of site.stack.node.findAll()) construct.node.validate();
  } catch (error) {
    if (!(error instanceof ValidationError)) return error;
  }
  return undefined;
}

describe('a value of the wrong type, from a program without type checking', () => {
  it.each(CASES)('is accepted by %s or rejected with a validation error', (_, names, give) => {
    for (const name of names.split(' '))
      for (const wrong of WRONG)
        expect([name, wrong, unclear((site) => give(site, { [name]: wrong }))]).toEqual([
          name,
          wrong,
          undefined,
        ]);
  });

  it.each(METHODS)('as an argument of %s.%s causes only validation errors', (kind, method, before) => {
    for (const wrong of WRONG) {
      const run = (site: Site): void => {
        call(site[kind](), method, ...before, wrong);
      };
      expect([wrong, unclear(run)]).toEqual([wrong, undefined]);
    }
  });

  it.each(FUNCTIONS)('as an argument of %s causes only validation errors', (_, give) => {
    for (const wrong of WRONG)
      expect([wrong, unclear((site) => give(site, wrong as never))]).toEqual([wrong, undefined]);
  });

  it.each<[string, (site: Site) => unknown, string]>([
    [
      'a text for tags',
      (site) => {
        site.rabbitmq().addUser('u', { password: site.password, tags: 'administrator' as never });
      },
      'tags must be a list, got a string',
    ],
    [
      'a text for a flag',
      (site) => site.proxies({}, { proxyProtocol: 'no' }),
      'proxyProtocol must be true or false, got a string',
    ],
    [
      'a text for a version',
      (site) => site.rabbitmq({ version: '4.3' }),
      'version must be a RabbitMqVersion, e.g. RabbitMqVersion.V4_3, got a string',
    ],
    ['null for a name', (site) => site.rabbitmq({ name: null }), 'name must be a string, got null'],
    [
      'null for a text that would be rendered',
      (site) => site.proxies({ statistics: { user: null } }),
      'statistics.user must be a string, got null',
    ],
    [
      'no platform',
      (site) => site.rabbitmq({ platform: undefined }),
      'platform must be a platform, e.g. a DockerPlatform',
    ],
    [
      'another target of a binding',
      (site) => {
        site.rabbitmq().addBinding({ ...BINDING, destinationType: 'que' as never });
      },
      'destinationType must be queue or exchange, got "que"',
    ],
  ])('reports the expected type for %s', (_, run, message) => {
    expect(() => run(new Site())).toThrow(message);
  });

  it('may have a name that every object has', () => {
    const cluster = new Site().rabbitmq();
    const names = ['constructor', 'toString', 'valueOf'];
    cluster.addQueue('q', { arguments: Object.fromEntries(names.map((name) => [name, 'x'])) });
    expect(cluster.declarations.queue('/', 'q')?.arguments).toMatchObject({
      constructor: 'x',
      toString: 'x',
    });
  });
});
