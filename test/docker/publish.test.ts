import { TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  HaproxyListener,
  HaproxyPair,
  Images,
  IPublishable,
  PublishedPorts,
  RabbitMqCluster,
  RabbitMqVersion,
  RocketMqCluster,
  Warren,
} from '../../lib';
import { DockerInput } from '../../lib/docker/agent/input';
import { AgentPorts } from '../../lib/docker/agent/request';
import { DEFAULT_HAPROXY_VERSION } from '../../lib/proxy/haproxy-version';
import { requireMember } from '../../lib/rollout/agent/input';
import { parseSynthesisedInput } from '../../lib/rollout/stack/synthesised-input';
import { listDeliveredTexts, synthWithRequests } from '../rollout/requests';
import { IMAGES, one, resourcesOf, stack } from './fixture';

const version = RabbitMqVersion.V4_3;

function platformWith(
  images: Parameters<typeof Images.onEngine>[0] = { ...IMAGES, rocketmq: 'rocketmq:test' },
): {
  readonly of: TerraformStack;
  readonly platform: DockerPlatform;
} {
  const of = stack();
  const platform = new DockerPlatform(of, 'docker', {
    subnet: '172.29.0.0/24',
    images: Images.onEngine(images),
  });
  return { of, platform };
}

function rabbitMq(proxyProtocol = false): ReturnType<typeof platformWith> & {
  readonly cluster: RabbitMqCluster;
  readonly front: HaproxyPair;
} {
  const { of, platform } = platformWith();
  const cluster = new RabbitMqCluster(of, 'mq', { platform, hosts: 3, version });
  const listeners = [HaproxyListener.amqp(cluster, { proxyProtocol }), HaproxyListener.management(cluster)];
  return { of, platform, cluster, front: new HaproxyPair(of, 'front', { platform, listeners }) };
}

function requestOf(of: TerraformStack): AgentPorts {
  const { provisioner } = one(resourcesOf(of), 'terraform_data', 'publishing') as {
    provisioner: [{ 'local-exec': { environment: Record<string, string> } }];
  };
  return requireMember(parseSynthesisedInput<DockerInput>(provisioner[0]['local-exec'].environment), 'ports');
}

const serversOf = (of: TerraformStack): string[] =>
  requestOf(of).forwarders.flatMap(({ config }) => config.match(/(?<=^ {2})server .*/gm) ?? []);

describe('a published port', () => {
  it('is among the containers whose image source a deploy keeps', () => {
    const { of, platform } = platformWith({});
    platform.publish(new RabbitMqCluster(of, 'mq', { platform, version }), '127.0.0.1');
    const { provisioner } = one(resourcesOf(of), 'terraform_data', 'preflight-checks') as {
      provisioner: [{ 'local-exec': { environment: Record<string, string> } }];
    };
    const { preflight } = parseSynthesisedInput<DockerInput>(provisioner[0]['local-exec'].environment);
    expect(preflight?.imagesByContainer?.['mq.amqp.port-5672']).toMatch(/^cdktf-brokers\/proxy:/);
  });

  it('leads to the VIP, and has a container of its own', () => {
    const { of, platform, front } = rabbitMq();
    platform.publish(front, { amqp: 5673, management: '127.0.0.1:15672', statistics: '[0:0::1]:1080' });
    expect(requestOf(of).forwarders).toMatchObject([
      { name: 'front.amqp.port-5673', at: '127.0.0.1:5673', innerPort: 5672 },
      { name: 'front.management.port-15672', at: '127.0.0.1:15672' },
      { name: 'front.statistics.port-1080', at: '[::1]:1080' },
    ]);
    expect(serversOf(of)).toEqual(
      [5672, 15_672, 1080].map((port) => `server floating-address ${front.floatingAddress}:${port}`),
    );
    expect(requestOf(of).reserved).toEqual(expect.arrayContaining([front.floatingAddress, '172.29.0.13']));
  });

  it('leads to the first healthy host of a cluster', () => {
    const { of, platform, cluster } = rabbitMq();
    platform.publish(cluster, { amqp: 5672 });
    expect(serversOf(of)).toEqual([
      expect.stringMatching(/^server mq-1 172.29.0.11:5672 check .*-sessions$/),
      expect.stringMatching(/^server mq-2 172.29.0.12:5672 check .* backup$/),
      expect.stringMatching(/^server mq-3 172.29.0.13:5672 check .* backup$/),
    ]);
  });

  it('leads to the first healthy host of proxies without a VIP', () => {
    const { of, platform, cluster } = rabbitMq();
    const listeners = [HaproxyListener.amqp(cluster)];
    const plain = new HaproxyPair(of, 'plain', { platform, listeners, floatingAddress: false });
    platform.publish(plain, { amqp: 5672 });
    expect(serversOf(of)).toEqual([
      expect.stringMatching(/^server plain-1 172.29.0.31:5672 check .*-sessions$/),
      expect.stringMatching(/^server plain-2 172.29.0.32:5672 check .* backup$/),
    ]);
  });

  it('returns clients to the active broker of a warren', () => {
    const { of, platform } = platformWith({ ...IMAGES, proxy: { [DEFAULT_HAPROXY_VERSION]: 'proxy:test' } });
    platform.publish(new Warren(of, 'warren', { platform, version }), { amqp: 5672 });
    expect(serversOf(of)[0]).toContain('on-marked-up shutdown-backup-sessions');
  });

  it('changes no host resource, and counts as a group that can be removed', () => {
    const [without, published] = [rabbitMq(), rabbitMq()];
    without.platform.publish(without.front, { amqp: undefined });
    published.platform.publish(published.front, { amqp: 5672 });
    const triggers = ({ of }: { readonly of: TerraformStack }): string[] =>
      Object.entries(resourcesOf(of)['terraform_data'] ?? {}).map(([id, each]) =>
        JSON.stringify([id, each['triggers_replace']]),
      );
    const before = triggers(without);
    expect(triggers(published).filter((each) => !before.includes(each))).toEqual([
      expect.stringMatching(/declared-groups.*\["mq","front","stack-docker.ports"\]/),
      expect.stringContaining('publishedports_containers'),
      expect.stringContaining('publishedports_opening'),
      expect.stringContaining('publishedports_publishing'),
    ]);
  });

  it('opens before any group changes, and closes after all have', () => {
    const { of, platform, front } = rabbitMq();
    platform.publish(front, { amqp: 5672 });
    new RabbitMqCluster(of, 'later', { platform, hosts: 1, version });
    const steps = Object.entries(resourcesOf(of)['terraform_data'] ?? {});
    const rollOuts = steps.filter(([id]) => id.includes('roll-out'));
    expect(rollOuts.map(([, each]) => String(each['depends_on']).includes('_opening'))).toEqual([
      true,
      true,
      true,
    ]);
    expect(one(resourcesOf(of), 'terraform_data', 'publishing')['depends_on']).toEqual(
      expect.arrayContaining(rollOuts.map(([id]) => `terraform_data.${id}`)),
    );
  });

  it('is known as advertised where servers send their clients to it', () => {
    const { of, platform } = platformWith();
    platform.publish(new RocketMqCluster(of, 'mq', { platform }), { remoting: '10.0.0.5:8080', grpc: 8081 });
    expect(requestOf(of).advertised).toEqual(['mq.remoting.port-8080']);
  });

  it('produces the same request in any declaration order', () => {
    const [first, second] = [rabbitMq(), rabbitMq()];
    first.platform.publish(first.front, { amqp: 5672, management: 15_672 });
    second.platform.publish(second.front, { management: '15672' });
    second.platform.publish(second.front, { amqp: 5672 });
    expect(synthWithRequests(second.of)).toBe(synthWithRequests(first.of));
  });

  it.each([
    ['127.0.0.1:5672', '10.0.0.5:5672'],
    ['0.0.0.0:5672', '[::]:5672'],
  ])('may be on %s beside one on %s', (amqp, management) => {
    const { of, platform, front } = rabbitMq();
    platform.publish(front, { amqp, management });
    expect(requestOf(of).forwarders.map(({ at }) => at)).toEqual([amqp, management]);
  });
});

describe('publishing rejects', () => {
  it.each<[unknown, string]>([
    [{ ampq: 5672 }, 'front has no such port to publish, got "ampq": did you mean amqp?'],
    [{ health: 8405 }, 'got "health": use one of amqp, management, statistics'],
    [
      { amqp: 80, management: 80 },
      'must differ, got 127.0.0.1:80 for amqp of front and 127.0.0.1:80 for management of front',
    ],
    [{ amqp: 80, management: '127.0.0.1:80' }, 'published ports must differ'],
    [{ amqp: '0.0.0.0:80', management: '127.0.0.1:80' }, 'published ports must differ'],
    [{ amqp: '[::1]:80', management: '[0::1]:80' }, 'published ports must differ'],
    [
      [5672],
      'the ports to publish must be an IPv4 address, or ports by name, e.g. { amqp: 5672 }, got a list',
    ],
    [undefined, 'got nothing'],
    ...[
      0,
      65_536,
      1.5,
      '5672:5672',
      'localhost:5672',
      '127.0.0.256:5672',
      '[:]:1',
      '5672/udp',
      true,
      null,
    ].map((amqp): [unknown, string] => [
      { amqp },
      `after an IP address of the machine, got ${String(amqp)}: write`,
    ]),
    [{ amqp: '${var.port}' }, 'got a Terraform expression'],
  ])('%j', (ports, message) => {
    const { platform, front } = rabbitMq();
    expect(() => {
      platform.publish(front, ports as PublishedPorts);
    }).toThrow(message);
  });

  it('a listener or a port of an earlier call', () => {
    const { platform, front, cluster } = rabbitMq();
    platform.publish(front, { amqp: 5672 });
    expect(() => {
      platform.publish(front, { amqp: 5673 });
    }).toThrow('amqp of front must be published once, got 127.0.0.1:5672 and 127.0.0.1:5673');
    expect(() => {
      platform.publish(cluster, { amqp: 5672 });
    }).toThrow('and 127.0.0.1:5672 for amqp of mq');
  });

  it('a group on another platform', () => {
    const { platform } = rabbitMq();
    const rejection = 'publish needs a HaproxyPair or a cluster on this platform, got';
    expect(() => {
      platform.publish(rabbitMq().front, { amqp: 5672 });
    }).toThrow(`${rejection} stack/front`);
    expect(() => {
      platform.publish('front' as unknown as IPublishable, {});
    }).toThrow(`${rejection} a string`);
  });

  it('brokers that expect the PROXY protocol', () => {
    const { of, platform, cluster, front } = rabbitMq(true);
    platform.publish(front, { amqp: 5672 });
    platform.publish(cluster, { amqp: 5673, management: 15_672 });
    expect(of.node.findAll().flatMap(({ node }) => node.validate())).toEqual([
      expect.stringContaining(
        'amqp of mq cannot be published, because its brokers expect the PROXY protocol',
      ),
    ]);
  });
});

describe("RocketMQ's proxies advertise to remoting clients", () => {
  function told(
    declare: (platform: DockerPlatform, cluster: RocketMqCluster, front: HaproxyPair) => void,
  ): string[] {
    const { of, platform } = platformWith();
    const cluster = new RocketMqCluster(of, 'mq', { platform });
    const listeners = [
      HaproxyListener.tcp(cluster, { name: 'grpc', targetPort: cluster.grpcPort }),
      HaproxyListener.tcp(cluster, { name: 'old', targetPort: cluster.remotingPort }),
    ];
    declare(platform, cluster, new HaproxyPair(of, 'front', { platform, listeners }));
    synthWithRequests(of);
    const proxies = listDeliveredTexts(of, 'proxy.json').map(
      (text) => JSON.parse(text) as { remotingAccessAddr: string },
    );
    return [...new Set(proxies.map(({ remotingAccessAddr }) => remotingAccessAddr))];
  }

  it('the published address of their pair, or their own published address', () => {
    expect(
      told((platform, _, front) => {
        platform.publish(front, { old: '10.0.0.5:8080' });
      }),
    ).toEqual(['10.0.0.5']);
    expect(
      told((platform, mq) => {
        platform.publish(mq, { remoting: '10.0.0.5:8080' });
      }),
    ).toEqual(['10.0.0.5']);
  });

  it('127.0.0.1 for a number alone', () => {
    expect(
      told((platform, mq) => {
        platform.publish(mq, { remoting: 8080 });
      }),
    ).toEqual(['127.0.0.1']);
  });

  it('the published address instead of the VIP', () => {
    const addresses = told((platform, cluster, front) => {
      platform.publish(front, { old: '10.0.0.5:8080' });
      cluster.sendRemotingClientsTo(front.floatingAddress);
    });
    expect(addresses).toEqual(['10.0.0.5']);
  });

  it('the name that the user gives', () => {
    const addresses = told((platform, cluster, front) => {
      cluster.sendRemotingClientsTo('mq.example.com');
      platform.publish(front, { old: '0.0.0.0:8080' });
    });
    expect(addresses).toEqual(['mq.example.com']);
  });

  it('their hosts while only gRPC is published', () => {
    expect(
      told((platform, _, front) => {
        platform.publish(front, { grpc: 18_081 });
      }),
    ).toEqual(['172.29.0.11', '172.29.0.12', '172.29.0.13']);
  });

  it.each([
    ['0.0.0.0:8080', "on all addresses of the machine: publish it as 'ADDRESS:8080', or set the address"],
    ['10.0.0.5:18080', 'a proxy can advertise only its own port to remoting clients, got 18080'],
  ])('no address that clients could not use: %s', (old, message) => {
    expect(() =>
      told((platform, _, front) => {
        platform.publish(front, { old });
      }),
    ).toThrow(message);
  });
});
