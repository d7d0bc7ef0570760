import { LoadBalancer } from '../../lib/alicloud/load-balancer/load-balancer';
import { LoadBalancerListener } from '../../lib/alicloud/load-balancer/load-balancer-listener';
import { Peer } from '../../lib/core/connections/peer';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { HaproxyPairProps } from '../../lib/proxy/haproxy-pair-props';
import { platformIn, PROXY } from '../alicloud/ecs-fixture';
import { stackOf } from '../alicloud/synthesis';
import { certificateFor } from '../rabbitmq/certificates';
import { Testing } from 'cdktf';
import { Network } from '../../lib/alicloud/network/network';
import { brokers, placePair } from './fake-platform';

const KEEPALIVED = '/etc/keepalived/keepalived.conf';

describe('proxies with a VIP', () => {
  it('list each other as peers, and have distinct priorities', () => {
    const { pair, platform } = placePair({ hosts: 4 });
    const texts = pair.nodes.map((_, host) => platform.file(host, KEEPALIVED));
    expect(texts.map((text) => /priority (\d+)/.exec(text)?.[1])).toEqual(['250', '240', '230', '220']);
    expect(texts[2]).toContain('unicast_peer {\n    10.0.0.21\n    10.0.0.22\n    10.0.0.24\n  }');
    expect(pair.endpoints('amqp')).toEqual(['10.0.0.20:5672']);
  });

  it('change nothing on the first host when a second joins', () => {
    const { pair, platform } = placePair({ hosts: 1 });
    expect(pair.nodes).toEqual([{ name: 'proxy-1', address: '10.0.0.21' }]);
    expect(platform.group.hosts).toHaveLength(1);
    expect(platform.service(0).files).toEqual(placePair().platform.service(0).files);
  });
});

describe('proxies without a VIP', () => {
  const { pair, platform } = placePair({ hosts: 3, floatingAddress: false });

  it('are reached on their own addresses', () => {
    expect(pair.endpoints('amqp')).toEqual(['10.0.0.21:5672', '10.0.0.22:5672', '10.0.0.23:5672']);
    expect(pair.endpoint('amqp')).toBe('10.0.0.21:5672');
    expect(pair.statisticsUrl).toBe('http://10.0.0.21:1080/haproxy_stats');
    expect(() => pair.floatingAddress).toThrow('there is no virtual IP, got floatingAddress: false');
    expect(platform.floating).toEqual([]);
    expect(pair.describeTopology()).toEqual({ links: [expect.objectContaining({ from: pair.nodes })] });
  });

  it('have no Keepalived and no network capabilities', () => {
    const service = platform.service(0);
    expect(JSON.stringify({ ...service, scripts: [] })).not.toMatch(/keepalived|vrrp|FLOATING|transparent/);
    expect(service.capabilities).toEqual(['KILL', 'SETGID', 'SETUID']);
  });

  it('need a certificate for the address of each', () => {
    const listeners = [HaproxyListener.amqps(brokers(1), { tls: certificateFor('10.0.0.21') })];
    expect(() => placePair({ listeners, floatingAddress: false })).toThrow('must name 10.0.0.22');
  });
});

it.each<[object, string]>([
  [{ hosts: 0 }, 'hosts must be a whole number from 1 to 4, got 0'],
  [{ hosts: 5 }, 'hosts must be a whole number from 1 to 4, got 5'],
  [{ hosts: 3, addresses: ['10.0.0.31'] }, 'addresses must name 3 hosts, got 1'],
  [{ hosts: 1, addresses: ['10.0.0.31'] }, 'a pair with a virtual IP reserves an address for a second host'],
  [{ floatingAddress: true }, 'floatingAddress must be a string or false, got true'],
  [{ floatingAddress: false, vrrp: {} }, 'vrrp needs a virtual IP'],
])('proxies reject %j', (props, message) => {
  expect(() => placePair(props)).toThrow(message);
});

describe('proxies on Alibaba Cloud', () => {
  /** Returns the resources, by type, of proxies that terminate TLS. */
  function resources(
    props: Partial<HaproxyPairProps>,
    zoneSpread: number,
  ): Record<string, object | undefined> {
    const stack = stackOf(() => undefined);
    const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
    const network = new Network(stack, 'network', { cidr: '10.0.0.0/16', zones });
    const platform = platformIn(stack, { network, machines: { proxy: { ...PROXY, zoneSpread } } });
    const tls = { ...certificateFor('mq.example.com'), serverName: 'mq.example.com' };
    const listeners = [
      HaproxyListener.amqps({ nodes: [{ name: 'mq-a', address: 'a.corp.example' }] }, { tls }),
    ];
    const proxies = new HaproxyPair(stack, 'proxy', { platform, listeners, ...props });
    if (props.floatingAddress === false) {
      const target = { nodes: proxies.nodes, connections: proxies.connections, ready: proxies.ready };
      new LoadBalancer(stack, 'balancer', {
        network,
        servers: platform,
        allowFrom: [Peer.ipv4('10.0.0.0/16')],
        listeners: [LoadBalancerListener.tcp(target, { name: 'amqps', targetPort: 5671 })],
      });
    }
    return (JSON.parse(Testing.synth(stack, true)) as { resource: Record<string, object> }).resource;
  }
  const count = (ofType: object = {}): number => Object.keys(ofType).length;

  it('span zones without a VIP, and can stand behind a load balancer', () => {
    const made = resources({ hosts: 4, floatingAddress: false }, 3);
    expect(count(made['alicloud_instance'])).toBe(4);
    expect(count(made['alicloud_slb_server_group_server_attachment'])).toBe(4);
    expect(made['alicloud_vpc_ha_vip']).toBeUndefined();
  });

  it('share a VIP as one or two', () => {
    expect(count(resources({ hosts: 1 }, 1)['alicloud_havip_attachment'])).toBe(1);
    expect(count(resources({}, 1)['alicloud_havip_attachment'])).toBe(2);
    expect(() => resources({ hosts: 3 }, 1)).toThrow('a HaVip can have at most 2 hosts');
  });
});
