import { TerraformStack, Testing } from 'cdktf';
import {
  EcsPlatform,
  LoadBalancer,
  LoadBalancerListener,
  Network,
  NetworkLoadBalancer,
} from '../../lib/alicloud';
import { Peer } from '../../lib/core/connections/peer';
import { Port } from '../../lib/core/connections/port';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { BROKER, platformIn, PROXY } from '../alicloud/ecs-fixture';
import { stackOf } from '../alicloud/synthesis';
import { brokerLines, clusterOf, fileOf, proxySettings, warningsOf } from './cluster-fixture';

describe('topics created by clients', () => {
  it('pass the proxies, which know no type of a new topic', () => {
    const cluster = clusterOf({ topics: 'made-by-clients' });
    expect(brokerLines(cluster)).toEqual(
      expect.arrayContaining(['autoCreateTopicEnable=true', 'autoCreateSubscriptionGroup=true']),
    );
    expect(proxySettings(cluster)).toMatchObject({ enableTopicMessageTypeCheck: false });
  });

  it.each([
    ['made-by-clients', 'Pub', true],
    ['made-by-clients', 'Sub', false],
    ['declared', 'Pub', false],
  ] as const)('%s: a user with %s may read the route of new topics: %s', (topics, action, may) => {
    const cluster = clusterOf({ topics });
    cluster.addUser('shop', { password: Secret.generate(cluster, 'shop') });
    cluster.addAcl('shop', { topics: ['shop-*'], actions: [action] });
    expect(fileOf(cluster, 'name-server', 'declared.json')?.includes('Topic:TBW102')).toBe(may);
  });
});

describe('authentication: false', () => {
  it('opens brokers and proxies, keeps the users, and says so once', () => {
    const cluster = clusterOf({ authentication: false });
    cluster.addUser('shop', { password: Secret.generate(cluster, 'shop') });
    expect(brokerLines(cluster)).toEqual(
      expect.arrayContaining(['authenticationEnabled=false', 'authorizationEnabled=false']),
    );
    expect(warningsOf(cluster)).toEqual([
      expect.stringMatching(/^authentication is false: .* users such as shop .* not enforced$/),
    ]);
    expect(proxySettings(cluster)).toMatchObject({
      authenticationEnabled: false,
      authorizationEnabled: false,
    });
    expect(fileOf(cluster, 'name-server', 'declared.json')).toContain('"shop"');
  });

  interface Site {
    readonly cluster: RocketMqCluster;
    readonly platform: EcsPlatform;
    readonly network: Network;
    readonly peer: Peer;
  }
  type Opening = (site: Site) => unknown;

  function synthesised(authentication: boolean, peer: Peer, open: Opening): string {
    const stack = stackOf((scope) => {
      const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
      const network = new Network(scope, 'network', { cidr: '10.0.0.0/16', zones });
      const images = Images.fromRegistry({ rocketmq: 'example.com/mq:5.5', proxy: 'example.com/proxy:3.2' });
      const platform = platformIn(scope, { network, images, machines: { rocketmq: BROKER, proxy: PROXY } });
      const cluster = new RocketMqCluster(scope, 'mq', { platform, authentication });
      cluster.connections.allowFrom(Peer.anyIpv4(), Port.tcp(5557));
      open({ cluster, platform, network, peer });
    });
    return Testing.synth(stack, true);
  }

  const GRPC = { name: 'grpc', port: 9000, targetPort: 8081 };
  const balanced =
    (Balancer: typeof LoadBalancer | typeof NetworkLoadBalancer): Opening =>
    ({ cluster, platform, network, peer }) =>
      new Balancer(TerraformStack.of(cluster), 'front', {
        network,
        servers: platform,
        listeners: [LoadBalancerListener.tcp(cluster, GRPC)],
        allowFrom: [peer],
      });

  it.each<[string, Opening, RegExp]>([
    [
      'a proxy',
      ({ cluster, peer }) => {
        cluster.connections.allowFrom(peer, Port.tcp(8080));
      },
      /port 8080 of mq-1/,
    ],
    [
      'the brokers',
      ({ cluster, peer }) => {
        cluster.allowDirectClientsFrom(peer);
      },
      /port 9876 of mq-1/,
    ],
    [
      'a pair in front',
      ({ cluster, platform, peer }) => {
        const listeners = [HaproxyListener.tcp(cluster, GRPC)];
        const pair = new HaproxyPair(TerraformStack.of(cluster), 'front', { platform, listeners });
        pair.connections.allowFrom(peer, Port.tcp(GRPC.port));
      },
      /port 9000 of front-1/,
    ],
    ['a classic load balancer', balanced(LoadBalancer), /port (8081 of mq-1|9000 of \S*front)/],
    ['a network load balancer', balanced(NetworkLoadBalancer), /port 9000 of \S*front/],
  ])('is rejected on Alibaba Cloud when every address reaches %s', (_, open, where) => {
    expect(() => synthesised(false, Peer.anyIpv4(), open)).toThrow(
      new RegExp(`authentication: false needs a firewall, got ${where.source} open to 0.0.0.0/0`),
    );
    expect(synthesised(false, Peer.ipv4('10.9.0.0/24'), open)).toContain('10.9.0.0/24');
    expect(synthesised(true, Peer.anyIpv4(), open)).toContain('"authenticationEnabled": "true"');
  });
});
