import { NETWORK } from '../../stacks/fewest-settings';
import { all } from '../../stacks/synthesised';
import { build, readMachines } from '../stack/built-environment';

function listAddresses(mirrors: object): Record<string, unknown> {
  const clusters = {
    events: { product: 'kafka', slot: 1, frontEnd: 'none', dedicatedControllers: {}, mirrors },
    carts: { product: 'valkey', slot: 2, frontEnd: 'haproxy-keepalived' },
    jobs: { product: 'rabbitmq', slot: 4, frontEnd: 'slb' },
  };
  const { json } = build({ ...NETWORK, clusters, monitoring: {} });
  return {
    ...readMachines(json, 'private_ip'),
    balancers: all(json, 'alicloud_slb_load_balancer').map((each) => each['address']),
    virtualIps: all(json, 'alicloud_vpc_ha_vip').map((each) => each['ip_address']),
  };
}

it('a mirror in an environment moves no other address', () => {
  const without = listAddresses({});
  expect(without).toMatchObject({ balancers: [expect.any(String)], virtualIps: [expect.any(String)] });
  const old = { from: { servers: ['10.7.0.1:9092'] }, topics: ['orders'], address: '10.0.0.8' };
  expect(listAddresses({ old })).toEqual({ ...without, 'prod-events-mirror-old-1': '10.0.0.8' });
});
