import { Balancer } from '../lib/balancers/balancer';
import { classicLoadBalancers } from '../lib/balancers/classic-load-balancers';
import { renderConfiguration } from '../lib/balancers/haproxy-configuration';
import { networkLoadBalancers } from '../lib/balancers/network-load-balancers';
import { StoredResource } from '../lib/provider/provider';

const ALWAYS = '10.0.0.1';
const INSTANCES = { 'i-1': { private_ip: '10.0.1.11' }, 'i-2': { private_ip: '10.0.1.12' } };

type Resources = Readonly<Record<string, Readonly<Record<string, StoredResource['values']>>>>;

/** A cloud in which these resources exist, by type and id. */
function cloudOf(all: Resources): { readonly resources: (type: string) => readonly StoredResource[] } {
  return {
    resources: (type) =>
      Object.entries(all[type] ?? {}).map(([id, values]) => ({ type, id, region: 'cn-hangzhou', values })),
  };
}

/** Returns the configuration lines of the only listener of the only load balancer. */
function listenerLines([balancer]: readonly Balancer[]): readonly string[] {
  if (balancer === undefined) throw new Error('there is no load balancer');
  const text = renderConfiguration(balancer, ALWAYS);
  return text
    .slice(text.indexOf('listen '))
    .trim()
    .split('\n')
    .map((line) => line.trim());
}

describe('a classic load balancer', () => {
  const resources: Resources = {
    alicloud_instance: INSTANCES,
    alicloud_slb_load_balancer: { 'lb-1': { address: '10.0.1.250' } },
    alicloud_slb_acl_entry_attachment: { a: { acl_id: 'acl-1', entry: '10.8.0.0/16' } },
    alicloud_slb_listener: {
      'lb-1:tcp:5672': {
        ...{ load_balancer_id: 'lb-1', protocol: 'tcp', frontend_port: 5672, server_group_id: 'rsp-1' },
        ...{ scheduler: 'wrr', established_timeout: 180, acl_status: 'on', acl_type: 'white' },
        ...{ acl_ids: ['acl-1'], health_check_type: 'http', health_check_uri: '/health' },
        ...{ health_check_connect_port: 15672, health_check_interval: 5, health_check_timeout: 7 },
        ...{ healthy_threshold: 2, unhealthy_threshold: 4 },
      },
    },
    alicloud_slb_server_group_server_attachment: {
      one: { server_group_id: 'rsp-1', server_id: 'i-1', port: 5672, weight: 100 },
      other: { server_group_id: 'rsp-2', server_id: 'i-2', port: 15672, weight: 100 },
      gone: { server_group_id: 'rsp-1', server_id: 'i-3', port: 5672, weight: 100 },
    },
  };

  it('passes its listener on to the servers of its group, for those on its access list', () => {
    expect(listenerLines(classicLoadBalancers(cloudOf(resources)))).toEqual([
      'listen port-5672',
      'bind :5672',
      'timeout client 180s',
      'timeout server 180s',
      'tcp-request connection accept if { src 10.0.0.1 }',
      'tcp-request connection accept if { src 10.8.0.0/16 }',
      'tcp-request connection reject',
      'balance roundrobin',
      'timeout check 7s',
      'option httpchk',
      'http-check send meth HEAD uri /health',
      'http-check expect status 200-299',
      'server i-1-5672 10.0.1.11:5672 weight 100 check port 15672 inter 5s rise 2 fall 4',
    ]);
  });

  it('lets everybody in when its access list is empty', () => {
    const open = cloudOf({ ...resources, alicloud_slb_acl_entry_attachment: {} });
    const lines = listenerLines(classicLoadBalancers(open));
    expect(lines.filter((line) => line.startsWith('tcp-request'))).toEqual([
      'tcp-request connection accept if { src 10.0.0.1 }',
    ]);
  });
});

describe('a network load balancer', () => {
  const rule = { type: 'ingress', security_group_id: 'sg-1', ip_protocol: 'tcp', policy: 'accept' };
  const resources: Resources = {
    alicloud_instance: INSTANCES,
    alicloud_nlb_load_balancer: {
      'nlb-1': {
        security_group_ids: ['sg-1'],
        zone_mappings: [{ private_ipv4_address: '10.0.1.250' }, { private_ipv4_address: '10.0.2.250' }],
      },
    },
    alicloud_nlb_listener: {
      'lsn-1': {
        ...{ load_balancer_id: 'nlb-1', listener_protocol: 'TCP', listener_port: 5672 },
        ...{ server_group_id: 'sgp-1', idle_timeout: 300 },
      },
    },
    alicloud_nlb_server_group: { 'sgp-1': { scheduler: 'Wlc', health_check: [] } },
    alicloud_nlb_server_group_server_attachment: {
      one: { server_group_id: 'sgp-1', server_id: 'i-1', server_ip: '10.0.1.11', port: 5672, weight: 0 },
    },
    alicloud_security_group_rule: {
      deny: {
        ...rule,
        ip_protocol: 'all',
        port_range: '-1/-1',
        policy: 'drop',
        priority: 99,
        cidr_ip: '0.0.0.0/0',
      },
      clients: { ...rule, port_range: '5672/5672', priority: 1, cidr_ip: '10.8.0.0/16' },
      operators: { ...rule, port_range: '15672/15672', priority: 1, cidr_ip: '10.9.0.0/16' },
    },
  };

  it('has an address in each zone, and admits whom the rules of its security groups admit to the port', () => {
    const balancers = networkLoadBalancers(cloudOf(resources));
    expect(balancers.map(({ addresses }) => addresses)).toEqual([['10.0.1.250', '10.0.2.250']]);
    expect(listenerLines(balancers)).toEqual([
      'listen port-5672',
      'bind :5672',
      'timeout client 300s',
      'timeout server 300s',
      'tcp-request connection accept if { src 10.0.0.1 }',
      'tcp-request connection accept if { src 10.8.0.0/16 }',
      'tcp-request connection reject if { src 0.0.0.0/0 }',
      'balance leastconn',
      'server i-1-5672 10.0.1.11:5672 weight 0',
    ]);
  });
});
