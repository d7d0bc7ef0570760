import { TerraformStack, Testing } from 'cdktf';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  Images,
  IPlatform,
  KafkaCluster,
  KafkaVersion,
  Listener,
  Peer,
  RabbitMqCluster,
  RocketMqCluster,
  Secret,
  ValkeyReplication,
  ValkeyVersion,
  ZooKeeperEnsemble,
} from '../../lib';
import { containerOptions, containerSettings } from '../../lib/core/node/container-options';
import { GroupSpec, ServerGroup } from '../../lib/extend';
import { LoadBalancer, LoadBalancerListener, Network, NetworkLoadBalancer } from '../../lib/alicloud';
import { platformIn } from '../alicloud/ecs-fixture';
import { resourcesOf } from '../alicloud/synthesis';
import { stack as newStack } from '../docker/fixture';
import { TwoServices } from '../e2e/support/two-services';
import { listDeliveredTexts } from '../rollout/requests';

const KINDS = ['rabbitmq', 'rocketmq', 'kafka', 'zookeeper', 'valkey', 'proxy', 'page', 'store'];
const NAMES = Object.fromEntries(KINDS.map((kind) => [kind, `registry.example.com/${kind}`]));
const CLIENTS = Peer.ipv4('10.2.0.0/16');
type Make = (stack: TerraformStack, props: { platform: IPlatform }) => ServerGroup;

interface Row {
  readonly product: string;
  readonly make: Make;
  /** Port of `endpoints`. */
  readonly port: number;
  readonly listeners: Readonly<Record<string, number>>;
  /** A setting, and the line that it produces in a server's configuration file. */
  readonly setting: readonly [object, string];
}

const ROWS: readonly Row[] = [
  {
    product: 'rabbitmq',
    make: (stack, props) => new RabbitMqCluster(stack, 'it', props),
    port: 5672,
    listeners: { amqp: 5672 },
    setting: [{ channel_max: 77 }, 'channel_max = 77'],
  },
  {
    product: 'rocketmq',
    make: (stack, props) => new RocketMqCluster(stack, 'it', props),
    port: 8081,
    listeners: { grpc: 8081, remoting: 8080 },
    setting: [{ maxTransferCountOnMessageInMemory: 77 }, 'maxTransferCountOnMessageInMemory=77'],
  },
  {
    product: 'kafka',
    make: (stack, props) => new KafkaCluster(stack, 'it', props),
    port: 9092,
    listeners: { 'broker-1': 19_091, 'broker-2': 19_092, 'broker-3': 19_093 },
    setting: [{ 'log.retention.hours': 77 }, 'log.retention.hours=77'],
  },
  {
    product: 'zookeeper',
    make: (stack, props) => new ZooKeeperEnsemble(stack, 'it', props),
    port: 2181,
    listeners: { zookeeper: 2181 },
    setting: [{ maxClientCnxns: 77 }, 'maxClientCnxns=77'],
  },
  {
    product: 'valkey',
    make: (stack, props) => new ValkeyReplication(stack, 'it', props),
    port: 26_379,
    listeners: { primary: 6379 },
    setting: [{ maxclients: 777 }, 'maxclients 777'],
  },
  {
    product: 'a sixth product, of which the library knows nothing,',
    make: (stack, props: { platform: IPlatform; settings?: object }) =>
      new TwoServices(stack, 'it', { ...props, ...props.settings, hosts: 3 }),
    port: 8000,
    listeners: { page: 8000 },
    setting: [{ greeting: 'welcome' }, 'welcome @@secret'],
  },
];
const BALANCED = ROWS.filter(({ product }) => product !== 'valkey');

function onDocker(): { stack: TerraformStack; platform: DockerPlatform } {
  const stack = newStack();
  const images = Images.onEngine(NAMES);
  return { stack, platform: new DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24', images }) };
}

function onEcs(stack: TerraformStack) {
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  const network = new Network(stack, 'network', { cidr: '10.0.0.0/16', zones });
  const machines = Object.fromEntries(KINDS.map((kind) => [kind, { instanceType: 'ecs.g8i.large' }]));
  const platform = platformIn(stack, { network, machines, images: Images.fromRegistry(NAMES) });
  return { platform, front: { network, servers: platform, allowFrom: [CLIENTS] } };
}

it.each(ROWS.slice(0, -1))('$product limits the CPU of its servers', ({ make }) => {
  const { stack, platform } = onDocker();
  const specs: (() => GroupSpec)[] = [];
  const place = platform.place.bind(platform);
  platform.place = (spec, after) => {
    specs.push(spec);
    return place(spec, after);
  };
  const props = { platform, cpus: 1.5 };
  const group = make(stack, props);
  const limits = specs.flatMap((spec) =>
    spec().hosts.flatMap(({ services }) =>
      services.flatMap((service) =>
        containerOptions(containerSettings(service, 'image', {})).filter(([name]) => name === '--cpu-quota'),
      ),
    ),
  );
  expect(new Set(limits.map(([, quota]) => quota))).toEqual(new Set(['150000']));
  expect(limits.length).toBeGreaterThanOrEqual(group.nodes.length);
  const other = onDocker();
  const tooFew = { platform: other.platform, cpus: 0 };
  expect(() => make(other.stack, tooFew)).toThrow('cpus must be a number of cores from 0.1');
});

describe.each(ROWS)('$product', ({ make, port, listeners, setting: [settings, line] }) => {
  it('has an endpoint for each host', () => {
    const { stack, platform } = onDocker();
    expect(make(stack, { platform }).endpoints).toEqual(
      [11, 12, 13].map((host) => `172.29.0.${host}:${port}`),
    );
  });

  it('accepts settings and innerPassword', () => {
    const { stack, platform } = onDocker();
    const props = { platform, settings, innerPassword: Secret.fromVariable(stack, 'shared') };
    make(stack, props);
    const text = Testing.synth(stack, true);
    expect(listDeliveredTexts(stack).join()).toContain(line);
    expect(text).toContain('sensitive(var.shared)');
    expect(text).not.toMatch(/it_(inner-password|erlang-cookie)/);
  });

  it('rejects the version of another product', () => {
    const { stack, platform } = onDocker();
    const props = { platform, version: port === 9092 ? ValkeyVersion.V8_1 : KafkaVersion.V4_4 };
    expect(() => make(stack, props)).toThrow(/version must be a \w+Version, e\.g\. \w+Version\.V\d/);
  });

  it('works behind a pair with its listeners, published with only an address', () => {
    const { stack, platform } = onDocker();
    const pair = new HaproxyPair(stack, 'front', {
      platform,
      listeners: make(stack, { platform }).listeners(),
    });
    platform.publish(pair, '10.1.0.5');
    const text = Testing.synth(stack, true);
    for (const [name, number] of Object.entries(listeners)) {
      expect(pair.endpoint(name)).toBe(`${pair.floatingAddress}:${number}`);
      expect(text).toContain(`"${name} of front": "10.1.0.5:${number}"`);
    }
    expect(text).not.toContain('statistics of front');
  });

  it('opens its client ports, but no inter-node ports', () => {
    const made = resourcesOf((stack) => {
      make(stack, { platform: onEcs(stack).platform }).connections.allowDefaultPortFrom(CLIENTS);
    });
    const open = Object.values(made).filter((rule) => rule['cidr_ip'] === '10.2.0.0/16');
    expect(new Set(open.map((rule) => rule['port_range']))).toEqual(
      new Set([port, ...Object.values(listeners)].map((each) => `${each}/${each}`)),
    );
  });
});

describe.each(BALANCED)('$product', ({ make, listeners }) => {
  it.each([
    { name: 'classic', Balancer: LoadBalancer },
    { name: 'network', Balancer: NetworkLoadBalancer },
  ])('works behind a $name load balancer with its listeners', ({ Balancer }) => {
    const made = resourcesOf((stack) => {
      const { platform, front } = onEcs(stack);
      new Balancer(stack, 'front', { ...front, listeners: make(stack, { platform }).listeners() });
    });
    const ports = Object.values(made).flatMap((each) => each['frontend_port'] ?? each['listener_port'] ?? []);
    expect(new Set(ports)).toEqual(new Set(Object.values(listeners)));
  });

  it('can be published with only an address', () => {
    const { stack, platform } = onDocker();
    platform.publish(make(stack, { platform }), '10.1.0.5');
    const published = Testing.synth(stack, true).match(/(?<= of it": "10\.1\.0\.5:)\d+/g);
    expect(published?.map(Number).sort()).toEqual(Object.values(listeners).sort());
  });
});

describe("Valkey's primary", () => {
  it('is rejected by a load balancer and by a published port, which cannot find it', () => {
    const { stack, platform } = onDocker();
    const valkey = new ValkeyReplication(stack, 'it', { platform });
    expect(() => valkey.listeners().map((each) => LoadBalancerListener.from(each))).toThrow(
      'use a HaproxyPair',
    );
    expect(() => {
      platform.publish(valkey, '10.1.0.5');
    }).toThrow('publish a HaproxyPair with its listeners()');
  });
});

describe('the address that Kafka advertises', () => {
  it("is the front end's, unless the program sets one before or after", () => {
    const { stack, platform } = onDocker();
    const [plain, before, after] = ['plain', 'before', 'after'].map(
      (id) => new KafkaCluster(stack, id, { platform }),
    );
    before?.sendClientsTo('kafka.example.com');
    const [pair] = [plain, before, after].map(
      (kafka, index) =>
        new HaproxyPair(stack, `front${index}`, { platform, listeners: kafka?.listeners() ?? [] }),
    );
    after?.sendClientsTo('kafka.example.com');
    expect([plain, before, after].map((kafka) => kafka?.forwardedServers[1])).toEqual([
      pair?.endpoint('broker-2'),
      'kafka.example.com:19092',
      'kafka.example.com:19092',
    ]);
  });

  it("is a load balancer's", () => {
    const stack = newStack();
    const { platform, front } = onEcs(stack);
    const kafka = new KafkaCluster(stack, 'it', { platform });
    new LoadBalancer(stack, 'front', { ...front, address: '10.0.0.200', listeners: kafka.listeners() });
    expect(kafka.forwardedServers[0]).toBe('10.0.0.200:19091');
  });

  it.each([
    { name: 'a pair', Kind: HaproxyListener },
    { name: 'a load balancer', Kind: LoadBalancerListener },
  ])('keeps $name from taking another port', ({ Kind }) => {
    const { stack, platform } = onDocker();
    const [listener] = new KafkaCluster(stack, 'it', { platform }).listeners() as [Listener];
    expect(() => Kind.from(listener, { port: 9000 })).toThrow('port must be 19091, which its server');
  });
});
