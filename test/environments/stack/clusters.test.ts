import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { issueServerCertificate } from '../../../lib/command/certificates/issue';
import { parseSettings } from '../../../lib/environments';
import { mergeIntoStarter, readYamlBlock } from '../../docs/starter-file';
import { NETWORK } from '../../stacks/fewest-settings';
import { all, openPorts, synthesised } from '../../stacks/synthesised';
import { build, readMachines, stackOf } from './built-environment';

const folder = mkdtempSync(join(tmpdir(), 'clusters-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe("the clusters of the manual's example", () => {
  const { json, text } = build(mergeIntoStarter(readYamlBlock('docs/environments.md', 'Several clusters')));

  it('share one network, each with its own machines and front end', () => {
    const counts = ['alicloud_vpc', 'alicloud_instance', 'alicloud_slb_load_balancer'].map(
      (type) => all(json, type).length,
    );
    expect(counts).toEqual([1, 3 + 5 + 3 + 2, 1]);
    expect(all(json, 'alicloud_ecs_disk').filter(({ size }) => size === 500)).toHaveLength(5);
    expect(openPorts(json, 'prod-events')).toEqual(['9092/9092']);
  });

  it.each([
    'consumer_timeout=600000',
    'x-delivery-limit:5',
    'routing_key:order.*',
    'read:^billing$',
    'log.retention.hours=72',
    'compression.type:zstd',
    '~cart:*',
  ])('carry %s to the servers', (part) => {
    expect(text.includes(part)).toBe(true);
  });

  it('output each password as sensitive', () => {
    const passwords = Object.entries(json.output).filter(([name]) => name.endsWith('_password'));
    expect(passwords.map(([name]) => name)).toContain('events_user_reports_password');
    expect(passwords.filter(([, { sensitive }]) => sensitive !== true)).toEqual([]);
  });
});

it('RocketMQ and ZooKeeper get their users from KMS, and their names from one zone', () => {
  const clusters = parse(`
    jobs:
      product: rocketmq
      slot: 1
      frontEnd: nlb
      topics: { mails: { type: FIFO } }
      consumerGroups: { mailer: }
      users: { web: { produce: [mails], consume: [mails], groups: [mailer] } }
    locks: { product: zookeeper, slot: 2, users: { web: } }`) as unknown;
  const { json, text } = build({
    ...NETWORK,
    clusters,
    secrets: 'kms',
    ramRole: 'r',
    dnsZone: 'brokers.internal',
  });
  expect(json.output['locks_user_web_password_is_in']?.value).toContain('prod-locks-user-web-password');
  expect(json.output['jobs_grpc_endpoint']?.value).toMatch(/^jobs\.brokers\.internal:/);
  expect(all(json, 'alicloud_pvtz_zone')).toHaveLength(1);
  expect(['FIFO', 'mailer', 'prod-jobs-user-web-password'].filter((part) => !text.includes(part))).toEqual(
    [],
  );
});

it('a cluster keeps its addresses by its slot, and when the one before it gets a pair', () => {
  const [first, second] = [
    { product: 'valkey', slot: 1 },
    { product: 'zookeeper', slot: 2 },
  ];
  const of = (clusters: object) => readMachines(synthesised(stackOf({ ...NETWORK, clusters })), 'private_ip');
  const alone = of({ second });
  expect(Object.keys(alone)).toHaveLength(3);
  expect(of({ first, second })).toMatchObject(alone);
  expect(of({ second, first })).toMatchObject(alone);
  expect(of({ first: { ...first, frontEnd: 'haproxy-keepalived' }, second })).toMatchObject(alone);
});

it("a cluster has the product's defaults, and the image of its series", () => {
  const rabbitmq = { product: 'rabbitmq', slot: 1, frontEnd: 'slb', hosts: 1 };
  const { text } = build({
    ...NETWORK,
    clusters: { new: rabbitmq, old: { ...rabbitmq, slot: 2, version: '3.10' } },
  });
  const parts = [
    /brokers\/rabbitmq:4\.3-/,
    /brokers\/rabbitmq:3\.10-/,
    /(?:nofile|openFiles|OPEN_FILES)\W+65536/,
  ];
  expect(parts.map((part) => part.test(text))).toEqual([true, true, false]);
});

describe('tls', () => {
  const serverName = 'orders.brokers.internal';
  const { certificate, key, authority } = issueServerCertificate({
    folder,
    name: 'orders',
    hosts: [serverName],
  });
  const tls = { certificate, key, authority: authority.certificate, serverName };
  const withTls = (more: object) => ({
    ...NETWORK,
    clusters: {
      orders: { product: 'rabbitmq', slot: 1, frontEnd: 'haproxy-keepalived', tls: { ...tls, ...more } },
    },
  });

  it.each([
    [true, ['5671/5671', '5672/5672']],
    [false, ['5671/5671']],
  ])('with plain %s opens %j, and keeps the key out of the stack', (plain, ports) => {
    const { json, text } = build(withTls({ plain }));
    expect(openPorts(json, 'prod-orders-proxy').sort()).toEqual(ports);
    expect(json.output['orders_amqps_endpoint']?.value).toMatch(/:5671$/);
    expect(json.output['orders_tls_server_name']?.value).toBe(serverName);
    const hasContent = (file: string) => text.includes(readFileSync(file, 'utf8').split('\n')[1] ?? '');
    expect([certificate, key].map(hasContent)).toEqual([true, false]);
  });

  it('rejects a file that is not there', () => {
    expect(() => stackOf(withTls({ certificate: 'none.pem' }))).toThrow(
      'clusters.orders.tls.certificate: must name a file, got none.pem',
    );
  });

  it('rejects a key in place of its path, and does not repeat it', () => {
    expect(() => stackOf(withTls({ key: readFileSync(key, 'utf8') }))).toThrow(
      /tls\.key: must be the path of a file, got its content$/,
    );
  });
});

describe('the reader', () => {
  it.each([
    ['{}', 'clusters: must name at least one cluster'],
    ['a: { product: kafka }', 'clusters.a.slot: is missing: give each cluster'],
    [
      'a: { product: redis }',
      'clusters.a.product: must name the product rabbitmq, rocketmq, kafka, zookeeper or valkey, got "redis"',
    ],
    ['ecs: { product: kafka, slot: 1 }', 'clusters.ecs: must not end in -front or -proxy, nor be one of'],
    [
      'a: { product: kafka, slot: 1, topic: {} }',
      'clusters.a.topic: is not a known setting: did you mean topics?',
    ],
    [
      'a: { product: rocketmq, slot: 1 }',
      'clusters.a.frontEnd: must be slb, nlb or haproxy-keepalived, got none',
    ],
    ['a: { product: rabbitmq, slot: 1, frontEnd: slb, hosts: 2 }', 'clusters.a.hosts: must be'],
    [
      'a: { product: rabbitmq, slot: 1, frontEnd: slb, queues: { q: }, users: { u: { produce: [q] } } }',
      'or name amq.default',
    ],
    [
      'a: { product: kafka, slot: 1, users: { u: { produce: [t] } } }',
      'clusters.a.users.u.produce: must be declared, got t: add it to topics',
    ],
    [
      'a: { product: kafka, slot: 1, topics: { t: }, users: { u: { consume: [t] } } }',
      'clusters.a.users.u.groups: is missing',
    ],
    ['a: { product: kafka, slot: 1, tls: { certificate: a.pem } }', 'clusters.a.tls.key: is missing'],
    [
      '{ a: { product: kafka, slot: 2 }, b: { product: kafka, slot: 2 } }',
      'clusters.b.slot: must be unique, got 2, which a already uses',
    ],
  ])('rejects %s', (clusters, message) => {
    expect(() => parseSettings('prod.yaml', { ...NETWORK, clusters: parse(clusters) as unknown })).toThrow(
      message,
    );
  });
});
