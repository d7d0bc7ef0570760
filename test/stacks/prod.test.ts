import { App, Testing } from 'cdktf';
import { parseSettings } from '../../lib/environments/settings/settings';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { prodFile } from './prod-file';
import { Synthesised } from './synthesised';

/** The stack `prod` as the file in this repository describes it, with changes in its cluster's entry and at its top level. */
function prod(keys: object = {}, top: object = {}): { readonly text: string; readonly stack: Synthesised } {
  const settings = parseSettings('test', prodFile(keys, top));
  const text = Testing.synth(new ProdStack(new App(), 'prod', settings), true);
  return { text, stack: JSON.parse(text) as Synthesised };
}

const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived'] as const;
const AMQP_ENDPOINTS = {
  slb: /^10\.0\.0\.10:5671$/,
  nlb: /^\$\{alicloud_nlb_load_balancer\.\S+\.dns_name\}:5671$/,
  'haproxy-keepalived': /^10\.0\.0\.20:5671$/,
} as const;
const SECRETS = ['generated', 'kms', 'oos'];

it("a load balancer of prod has addresses outside the machines' range, so that the cloud cannot give it one of theirs", () => {
  const { resource, output } = prod({ frontEnd: 'slb' }).stack;
  expect(Object.values(resource['alicloud_slb_load_balancer'] ?? {})).toMatchObject([
    { address: '10.0.0.10' },
  ]);
  expect(output['rabbitmq_amqps_endpoint']?.value).toBe('10.0.0.10:5671');
  const [layer4] = Object.values(
    prod({ frontEnd: 'nlb' }).stack.resource['alicloud_nlb_load_balancer'] ?? {},
  );
  const mappings = layer4?.['zone_mappings'] as { readonly private_ipv4_address: string }[];
  const addresses = mappings.map((mapping) => mapping.private_ipv4_address);
  expect(addresses).toEqual(['10.0.0.10', '10.0.1.10', '10.0.2.10']);
  const machines = Object.values(resource['alicloud_instance'] ?? {}).map((machine) => machine['private_ip']);
  expect(machines).toHaveLength(3);
  expect(machines).not.toEqual(expect.arrayContaining([expect.stringMatching(/\.10$/)]));
});

it('prod can keep the listeners of a minority open', () => {
  expect(prod({ closeListenersInMinority: false }).text).toContain('/etc/brokers/keep-listeners-open');
});

it('prod replicates the queues of clients, and takes applications, plugins and a disk limit', () => {
  expect(prod().text).toContain('default_queue_type quorum');
  const { text, stack } = prod({
    applications: ['shop'],
    plugins: ['rabbitmq_shovel'],
    diskFreeLimit: { absoluteMiB: 4096 },
  });
  expect(stack.output['rabbitmq_user_shop_password']?.sensitive).toBe(true);
  expect(text).toContain('rabbitmq_shovel');
  expect(text).toContain('"disk_free_limit.absolute": "4096MiB"');
});

describe.each(FRONT_ENDS)('prod behind %s', (frontEnd) => {
  it.each(SECRETS)('with secrets %s is accepted by the provider', (secrets) => {
    const { stack } = prod({ frontEnd }, { secrets, ramRole: 'brokers' });
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    expect(Object.keys(stack.resource['alicloud_instance'] ?? {})).toHaveLength(
      frontEnd === 'haproxy-keepalived' ? 5 : 3,
    );
    expect(stack.output['rabbitmq_amqps_endpoint']?.value).toMatch(AMQP_ENDPOINTS[frontEnd]);
  });

  it('has private names, a role and a remote state where they are asked for', () => {
    const { text, stack } = prod(
      { frontEnd },
      {
        dnsZone: 'brokers.internal',
        assumeRole: 'acs:ram::1234567890123456:role/deploy',
        providerVersion: '>= 1.291.0, < 1.300.0',
        backend: { bucket: 'acme-states', lockInstance: 'acme-locks', lockTable: 'locks' },
      },
    );
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    expect(stack.output['rabbitmq_amqps_endpoint']?.value).toBe('rabbitmq.brokers.internal:5671');
    expect(Object.values(stack.resource['alicloud_pvtz_zone_record'] ?? {}).map(({ rr }) => rr)).toEqual([
      'prod-rabbitmq-1',
      'prod-rabbitmq-2',
      'prod-rabbitmq-3',
      'rabbitmq',
    ]);
    expect(text).toContain('acs:ram::1234567890123456:role/deploy');
    expect(text).toContain('"version": ">= 1.291.0, < 1.300.0"');
    expect(text).toContain('"tablestore_table": "locks"');
  });

  it('keeps its state at addresses of a VPC, with credentials that outlast an hour', () => {
    const { text } = prod(
      { frontEnd },
      {
        assumeRole: 'acs:ram::1234567890123456:role/deploy',
        backend: {
          bucket: 'acme-states',
          endpoint: 'oss-cn-hangzhou-internal.aliyuncs.com',
          lockInstance: 'acme-locks',
          lockTable: 'locks',
          lockEndpoint: 'https://acme-locks.cn-hangzhou.vpc.tablestore.aliyuncs.com',
          assumeRole: false,
        },
      },
    );
    const { terraform } = JSON.parse(text) as { readonly terraform: { readonly backend: object } };
    expect(terraform.backend).toEqual({
      oss: {
        bucket: 'acme-states',
        region: 'cn-hangzhou',
        prefix: 'prod',
        key: 'terraform.tfstate',
        acl: 'private',
        encrypt: true,
        endpoint: 'oss-cn-hangzhou-internal.aliyuncs.com',
        tablestore_endpoint: 'https://acme-locks.cn-hangzhou.vpc.tablestore.aliyuncs.com',
        tablestore_table: 'locks',
      },
    });
  });

  it('is the same bytes each time', () => {
    expect(prod({ frontEnd }).text).toBe(prod({ frontEnd }).text);
  });

  it('opens nothing to everyone', () => {
    const { stack } = prod({ frontEnd }, { operators: ['10.9.0.0/16'] });
    const open = Object.values(stack.resource['alicloud_security_group_rule'] ?? {})
      .filter(({ policy, cidr_ip: cidr }) => policy !== 'drop' && cidr !== undefined)
      .map(({ cidr_ip: cidr, port_range: ports }) => `${String(cidr)} ${String(ports)}`);
    const checks = /^(100\.64\.0\.0\/10|10\.0\.\d+\.0\/24) 15672\//;
    expect(open.length).toBeGreaterThan(0);
    expect(
      open.filter(
        (rule) =>
          !checks.test(rule) &&
          !/^(10\.[09]\.0\.0\/(8|16)|100\.64\.0\.0\/10|10\.0\.\d+\.0\/24) (5671|15671|1080)\//.test(rule),
      ),
    ).toEqual([]);
  });
});

describe('prod', () => {
  it('names where a person finds a secret that Terraform does not know, and prints no value', () => {
    const { text, stack } = prod({ tls: false }, { secrets: 'kms', ramRole: 'brokers' });
    expect(stack.output['rabbitmq_administrator_password']).toBeUndefined();
    expect(stack.output['rabbitmq_administrator_password_is_in']?.value).toBe(
      'KMS secret "prod-rabbitmq-administrator-password"',
    );
    expect(prod().text).toContain('sensitive(');
    expect(text).not.toContain('sensitive(');
  });

  it('marks the password as sensitive where Terraform knows it', () => {
    expect(prod().stack.output['rabbitmq_administrator_password']).toMatchObject({ sensitive: true });
  });

  it('runs the images that are pushed, under the names that they have then', () => {
    const { text } = prod(
      { frontEnd: 'haproxy-keepalived' },
      { imageBucket: undefined, registry: 'registry.example.com/mq' },
    );
    for (const kind of ['rabbitmq', 'proxy'])
      expect(text).toMatch(new RegExp(String.raw`registry.example.com/mq/${kind}:[\d.]+-\w{12}-amd64`));
  });

  it('gives the brokers the heartbeat that its front end was checked against', () => {
    expect(prod({ heartbeatSeconds: 45 }).text).toContain('"heartbeat": "45"');
  });

  it.each([
    [
      'a heartbeat above the idle limit',
      { heartbeatSeconds: 900 },
      {},
      'heartbeatSeconds must be at least 1 and less than the idle timeout of 900 s, got 900',
    ],
    ['no heartbeat', { heartbeatSeconds: 0 }, {}, 'heartbeatSeconds must be at least 1'],
    ['no clients', {}, { clients: [] }, /clients: must name at least one network/],
    [
      'more zones asked for than there are',
      {},
      { zones: ['cn-hangzhou-h'] },
      'hosts of prod-rabbitmq are spread over 3 zones, but the network has 1',
    ],
    [
      'a VPC without room for its zones',
      {},
      { cidr: '10.0.0.0/24' },
      'zone cn-hangzhou-i has no address space, cidr 10.0.0.0/24 holds 1 of /24',
    ],
    ['an even number of hosts', { hosts: 4 }, {}, /hosts: must be odd/],
    [
      'zones of another region',
      {},
      { region: 'cn-beijing' },
      'zones.0: must be a zone of cn-beijing, got cn-hangzhou-h',
    ],
  ])('rejects %s', (_, keys, top, message) => {
    expect(() => prod(keys, top)).toThrow(message);
  });
});
