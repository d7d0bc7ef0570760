import { parse } from 'yaml';
import { Warren } from '../../../lib';
import { parseSettings } from '../../../lib/environments';
import { errorOf } from '../../error-of';
import { NETWORK } from '../../stacks/fewest-settings';
import { build, stackOf } from '../stack/built-environment';

const SERVERS = { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], clients: ['10.0.0.0/16'] };
const WARREN = { product: 'rabbitmq', warren: true, frontEnd: 'haproxy-keepalived' };
const onEcs = (keys: object) => ({ ...NETWORK, clusters: { mq: { ...WARREN, slot: 1, ...keys } } });
const onServers = (keys: object) => ({
  ...SERVERS,
  clusters: { mq: { ...WARREN, floatingAddress: '10.0.0.100', ...keys } },
});

describe.each([
  ['on ECS', onEcs, '10.0.0.20:5672'],
  ['on servers', onServers, '10.0.0.100:6672'],
])('a warren %s', (_, describeWarren, endpoint) => {
  const values = describeWarren({
    applications: ['shop'],
    queues: { jobs: null },
    users: { worker: { consume: ['jobs'] } },
  });
  const { json, text } = build(values);

  it('has two brokers, and its pair sends clients to the first', () => {
    const warren = stackOf(values).node.findChild('mq');
    expect(warren).toBeInstanceOf(Warren);
    expect(warren).toMatchObject({ active: { name: 'prod-mq-1' }, standby: { name: 'prod-mq-2' } });
    expect(json.output['mq_amqp_endpoint']?.value).toBe(endpoint);
  });

  it('declares its queues, users and applications, and outputs the passwords', () => {
    const parts = [
      'vhost:/,name:jobs',
      'user:worker,vhost:/,configure:^$,write:^$,read:^jobs$',
      'user:shop,vhost:shop',
    ];
    expect(parts.filter((part) => !text.includes(part))).toEqual([]);
    expect(json.output).toMatchObject({
      mq_user_worker_password: { sensitive: true },
      mq_user_shop_password: { sensitive: true },
    });
  });

  it.each([
    [undefined, true],
    ['at-once', true],
    ['as-connections-end', false],
  ])("with handBack %s closes the standby's connections: %s", (handBack, closes) => {
    expect(build(describeWarren({ handBack })).text.includes('shutdown-backup-sessions')).toBe(closes);
  });
});

it('warren: false is a cluster', () => {
  expect(stackOf(onEcs({ warren: false })).node.findChild('mq')).not.toBeInstanceOf(Warren);
});

const MOVE = '{ move: { source: { queue: a }, destination: { queue: b } } }';

it.each([
  ['hosts: 3', 'hosts: must be 2 for a warren, got 3: remove hosts, or remove warren'],
  ['frontEnd: slb', 'frontEnd: must be haproxy-keepalived for a warren, got slb'],
  ['frontEnd: nlb', 'frontEnd: must be haproxy-keepalived for a warren, got nlb'],
  ['ramNodes: [2]', 'ramNodes: cannot be used with a warren'],
  [`shovels: ${MOVE}`, 'shovels: cannot be used with a warren'],
  [`staticShovels: ${MOVE}`, 'staticShovels: cannot be used with a warren'],
  ['siteLinks: { type: shovel, queues: [a] }', 'siteLinks: cannot be used with a warren'],
  ['handBack: later', 'handBack: must be as-connections-end or at-once'],
  ['{ warren: false, handBack: at-once }', 'handBack: has no effect without warren'],
  ['{ warren: false, hosts: 2 }', 'hosts: must be'],
])('a warren with %s is rejected', (keys, problem) => {
  const [, ...problems] = errorOf(() => parseSettings('prod.yaml', onEcs(parse(keys) as object))).split('\n');
  expect(problems).toEqual([expect.stringContaining(`clusters.mq.${problem}`)]);
});

it('a warren has no streams', () => {
  expect(() => stackOf(onEcs({ queues: { log: { type: 'stream' } } }))).toThrow('(in YAML, remove warren)');
});
