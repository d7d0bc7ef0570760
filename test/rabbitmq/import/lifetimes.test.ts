import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AddDefinitionsOptions, Definitions, RabbitMqCluster, RabbitMqVersion } from '../../../lib';
import { DefinitionsBuilder } from '../../../lib/rabbitmq/declarations/definitions-builder';
import { PolicyLevels } from '../../../lib/rabbitmq/declarations/lifetime';
import { operatorPolicies } from '../../../lib/rabbitmq/declarations/policy-entries';
import { errorOf } from '../../error-of';
import { documentOf, oneNode } from '../handles/declared';

const folder = mkdtempSync(join(tmpdir(), 'lifetimes-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const QUORUM = { 'x-queue-type': 'quorum' };
const CONVERT = { classicToQuorum: true };
const MIRRORED = { 'ha-mode': 'all' };
const queue = (name: string, values: object = {}): object => ({ name, arguments: values });
const policy = (name: string, pattern: string, definition: object, priority = 0, scope = 'queues') => ({
  name,
  pattern,
  definition,
  priority,
  'apply-to': scope,
});
const operator = ({ name, ...value }: ReturnType<typeof policy>): object => ({
  name,
  component: 'operator_policy',
  value,
});

function add(cluster: RabbitMqCluster, content: object, options: AddDefinitionsOptions = {}) {
  const path = join(folder, 'old.json');
  writeFileSync(path, JSON.stringify({ rabbit_version: '3.13.7', ...content }));
  return cluster.addDefinitions(Definitions.fromFile(path), options);
}

/** Imports an export of 3.13. `settings` returns the effective settings of a queue on the brokers. */
function imported(content: object, options: AddDefinitionsOptions = {}, cluster = oneNode()) {
  const { leftOut } = add(cluster, content, options);
  const { declarations } = cluster;
  if (!(declarations instanceof DefinitionsBuilder)) throw new Error('no builder');
  const document = declarations.toDocument({ name: 'a', passwordSecretName: 'a' });
  const levels = new PolicyLevels(
    [document.policies, operatorPolicies(document.parameters ?? [])],
    cluster.version,
  );
  const settings = (name: string, type = 'classic'): object => {
    const declared = document.queues.find((each) => each.name === name);
    const lifetime = levels.lifetimeOf(declared ?? { vhost: '/', name, arguments: { 'x-queue-type': type } });
    return Object.fromEntries(
      Object.entries(lifetime).filter(([, value]) => value !== undefined && !(Number(value) > 2 ** 52)),
    );
  };
  const warnings = cluster.node.metadata.map(({ data }) => String(data)).join('\n');
  return { ...document, leftOut, settings, warnings };
}

const bounds = ({ overflow: _, 'delivery-limit': __, ...others }: Record<string, unknown>): object => others;

describe('the messages of an imported queue live as long as before', () => {
  it.each([
    ['ha-mode', MIRRORED, { 'message-ttl': 2000 }],
    ['queue-mode', { 'queue-mode': 'lazy' }, { 'max-length': 3 }],
    ['queue-master-locator', { 'queue-master-locator': 'random' }, { expires: 60_000 }],
  ])('behind a policy with only %s, also if a client declares it later', (_, only, limit) => {
    const policies = [policy('keep', '^orders', only, 10), policy('rest', '.*', limit)];
    const { settings, warnings } = imported({ policies, queues: [queue('orders'), queue('other')] });
    expect(['orders', 'orders.new', 'other'].map((name) => bounds({ ...settings(name) }))).toEqual([
      {},
      {},
      limit,
    ]);
    expect(warnings).toContain('policy "keep" in vhost "/" is kept although it sets no limit');
  });

  it('behind an operator policy with only ha-mode', () => {
    const parameters = [policy('keep', '^orders$', MIRRORED, 1), policy('rest', '.*', { expires: 9 })];
    const { settings } = imported({ parameters: parameters.map(operator), queues: [queue('orders')] });
    expect(bounds({ ...settings('orders') })).toEqual({});
  });

  it('where a quorum queue or stream ignored a whole policy for its ha-mode', () => {
    const { settings, warnings } = imported({
      policies: [
        policy('ha', '.*', { ...MIRRORED, 'max-length-bytes': 9 }, 5),
        policy('below', '^parked$', { 'dead-letter-exchange': '' }),
      ],
      queues: [queue('ledger', QUORUM), queue('parked', QUORUM), queue('log', { 'x-queue-type': 'stream' })],
    });
    expect(['ledger', 'log'].map((name) => bounds({ ...settings(name) }))).toEqual([{}, {}]);
    expect(settings('parked')).toMatchObject({ 'dead-letter-exchange': '' });
    expect(warnings).toContain(
      'queue "ledger" in vhost "/" and 1 more would get different settings than before',
    );
  });

  it.each([
    ['a policy', {}, { 'max-length': 5, overflow: 'reject-publish-dlx' }],
    [
      'an argument that a policy overrides',
      { 'x-overflow': 'reject-publish' },
      { 'max-length': 5, overflow: 'drop-head' },
    ],
  ])('where its overflow by %s is not for quorum queues', (_, values, definition) => {
    const content = { policies: [policy('full', '^jobs$', definition)], queues: [queue('jobs', values)] };
    const { queues, leftOut, warnings } = imported(content, CONVERT);
    expect(queues[0]?.arguments['x-queue-type']).toBe('classic');
    expect(leftOut.map(({ item }) => item)).toEqual(['the type quorum of queue "jobs" in vhost "/"']);
    expect(warnings).toContain('"jobs" in vhost "/" stays classic');
  });

  it('where a converted queue leaves the policies of classic queues, and meets those of quorum queues', () => {
    const kept = { 'dead-letter-exchange': '', overflow: 'reject-publish' };
    const { settings } = imported(
      {
        policies: [
          policy('classic', '.*', kept, 0, 'classic_queues'),
          policy('quorum', '.*', { 'message-ttl': 1 }, 0, 'quorum_queues'),
        ],
        parameters: [operator(policy('cap', '.*', { 'max-length': 9 }, 0, 'classic_queues'))],
        queues: [queue('jobs')],
      },
      CONVERT,
    );
    expect(settings('jobs')).toEqual({ ...kept, 'max-length': 9, 'delivery-limit': 20 });
  });

  it('where a converted queue would ignore a mirroring policy of RabbitMQ 3', () => {
    const policies = [policy('ha', '.*', { ...MIRRORED, 'dead-letter-exchange': '' })];
    const cluster = oneNode({ version: RabbitMqVersion.V3_13 });
    const { settings } = imported({ policies, queues: [queue('jobs')] }, CONVERT, cluster);
    expect(settings('jobs')).toEqual({ 'dead-letter-exchange': '' });
  });

  it('but for the delivery limit of a queue with a dead letter exchange, of which it warns', () => {
    const queues = [queue('converted'), queue('parking', { 'x-dead-letter-exchange': '' })];
    const { parameters, warnings } = imported({ queues }, CONVERT);
    expect(parameters).toBeUndefined();
    expect(warnings).toContain('queue "parking" in vhost "/": messages will be dead-lettered');
  });

  it('for many queues by policies whose patterns a broker takes', () => {
    const queues = Array.from({ length: 400 }, (_, index) => queue(`größe.${index}`));
    const content = {
      queues,
      policies: [policy('classic', '.*', { 'message-ttl': 7 }, 0, 'classic_queues')],
    };
    const { policies, settings } = imported(content, CONVERT);
    expect(policies.length).toBeLessThanOrEqual(9);
    expect(Math.max(...policies.map(({ pattern }) => Buffer.byteLength(pattern)))).toBeLessThanOrEqual(1024);
    expect(settings('größe.399')).toMatchObject({ 'message-ttl': 7 });
  });

  it('without an added policy where nothing differs', () => {
    const policies = [policy('ha', '.*', MIRRORED), policy('brief', '^a', { 'message-ttl': 1 }, 1)];
    const document = imported({ policies, queues: [queue('a'), queue('b')] });
    expect([document.policies.map(({ name }) => name), document.parameters]).toEqual([['brief'], undefined]);
  });

  it('or the synth fails, if the option without excludes a shielding policy', () => {
    const cluster = oneNode();
    const policies = [
      policy('long', '^a', { 'message-ttl': 9000 }, 1),
      policy('brief', '.*', { 'message-ttl': 1 }),
    ];
    add(cluster, { policies, queues: [queue('a')] }, { without: { policies: ['long'] } });
    const synth = (): string => Testing.synth(TerraformStack.of(cluster), true);
    expect(synth).toThrow('queue "a" in vhost "/" would get message-ttl 1 without policy "long"');
    cluster.addPolicy('long', { pattern: '^a', priority: 1, definition: { 'message-ttl': 5 } });
    expect(synth).not.toThrow();
  });
});

it.each([
  ['classic', {}],
  ['quorum', CONVERT],
])(
  'the clients of an imported classic queue get %s queues with %j, so they can declare it',
  (type, options) => {
    const { vhosts } = imported({ queues: [queue('jobs')] }, options);
    expect(vhosts).toMatchObject([{ metadata: { default_queue_type: type } }]);
  },
);

it('leaves out the policies that the brokers of this library generate', () => {
  const generated = policy('cdktf-brokers.declared.0', '^jobs$', { overflow: 'reject-publish' }, 1e10);
  const content = { policies: [generated], parameters: [operator(generated)], queues: [queue('jobs')] };
  const { policies, parameters, warnings } = imported(content);
  expect([policies, parameters, warnings]).toEqual([[], undefined, '']);
  expect(() => oneNode().addPolicy(generated.name, { pattern: 'a', definition: { expires: 1 } })).toThrow(
    'name must not begin with "cdktf-brokers."',
  );
});

it('rejects an overflow in the code that a quorum queue would turn into a loss', () => {
  const cluster = oneNode();
  cluster.addQueue('jobs');
  cluster.addPolicy('full', {
    pattern: '.*',
    definition: { 'max-length': 5, overflow: 'reject-publish-dlx' },
  });
  expect(() => documentOf(cluster)).toThrow(
    'got the quorum queue "jobs", which would drop its oldest messages',
  );
});

describe('the export of a live broker passes', () => {
  it('with the bindings of exclusive queues and of federation links', () => {
    const bindings = [
      ...['amq.gen-abc', 'named'].map((destination) => ({ source: 'amq.fanout', destination })),
      { source: 'amq.topic', destination: 'federation: a -> b B', destination_type: 'exchange' },
    ];
    const taken = imported({ bindings });
    expect([taken.bindings.length, taken.leftOut.length]).toEqual([0, 3]);
    expect(() => imported({ bindings, rabbit_version: undefined })).toThrow(
      '"named" is not a declared queue',
    );
  });

  it('with settings that brokers accept but that cannot work', () => {
    const { warnings, permissions, policies, queues } = imported({
      users: [{ name: 'u' }],
      permissions: [{ user: 'u', configure: '(?i)^a', write: '\\Aa++', read: '' }],
      exchanges: [{ name: 'x', type: 'topic', arguments: { 'alternate-exchange': 'none' } }],
      policies: [
        policy('one', '(?i)^Q', { 'message-ttl': 1 }),
        policy('two', '^q', { 'dead-letter-routing-key': 'k' }),
        policy('odd', '^z', { 'max-age': '1D' }, 0, 'exchanges'),
      ],
      queues: [
        queue('q', { 'x-dead-letter-exchange': 'gone', 'x-max-priority': 0 }),
        queue('r', { ...QUORUM, 'x-max-priority': 5, 'x-dead-letter-strategy': 'at-least-once' }),
      ],
    });
    expect(permissions[1]).toMatchObject({ configure: '(?i)^a', write: '\\Aa++' });
    expect(policies[0]?.pattern).toBe('(?i)^Q');
    expect(queues.map((each) => each.arguments['x-max-priority'])).toEqual([0, undefined]);
    expect(warnings).toMatch(
      /needs dead-letter-exchange[^]*has no effect[^]*"none", which is not in the file/,
    );
  });

  it('with mirrors on named nodes, for RabbitMQ 3', () => {
    const policies = [policy('ha', '.*', { 'ha-mode': 'nodes', 'ha-params': ['rabbit@a', 'rabbit@b'] })];
    const taken = imported({ policies }, {}, oneNode({ version: RabbitMqVersion.V3_13 }));
    expect(taken.policies[0]?.definition).toEqual({ 'ha-mode': 'exactly', 'ha-params': 1 });
  });

  it('with an upstream of RabbitMQ 3, and reports users and files that links are missing here', () => {
    const uris = {
      'src-uri': 'amqp://guest:hunter2@localhost',
      'dest-uri': 'amqps://far?cacertfile=/ca.pem',
    };
    const { parameters, warnings } = imported(
      {
        parameters: [
          { name: 'u', component: 'federation-upstream', value: { uri: 'amqp://', 'ha-policy': 'all' } },
          { name: 's', component: 'shovel', value: uris },
        ],
      },
      { links: ['s'] },
    );
    expect(parameters?.[0]?.value).toEqual({ uri: 'amqp://', 'resource-cleanup-mode': 'never' });
    expect(warnings).toMatch(/logs in here as "guest"[^]*reads the file "\/ca.pem"/);
    expect(warnings).not.toContain('hunter2');
  });

  it.each([
    ['amqp://localhost:5672', ['guest']],
    ['amqp://me%40shop:hunter2@127.0.0.1/%2F', ['me@shop']],
    ['amqp://me:hunter2@/%2F', []],
    ['amqp://me:hunter2@localhost.example.com', []],
  ])('with an upstream at %s, and reports that it logs in here as %j', (uri, users) => {
    const parameters = [{ name: 'u', component: 'federation-upstream', value: { uri: [uri] } }];
    const { warnings } = imported({ parameters }, { links: ['u'] });
    expect(warnings.match(/(?<=logs in here as ")[^"]*/g) ?? []).toEqual(users);
  });

  it('of one vhost, and reports its name and its default type', () => {
    const metadata = { default_queue_type: 'quorum' };
    const { warnings, leftOut } = imported({ original_vhost_name: 'shop', metadata, queues: [] });
    expect(warnings).toContain('the export of vhost "shop" goes into "/"');
    expect(leftOut.map(({ item }) => item)).toEqual(['default_queue_type quorum']);
  });

  it('and keeps an inline option away from a grant', () => {
    const cluster = oneNode();
    const permissions = [{ user: 'u', configure: '', write: '', read: '(?i)^a' }];
    cluster.addQueue('b').grantConsume(add(cluster, { users: [{ name: 'u' }], permissions }).user('u'));
    expect(documentOf(cluster).permissions[1]?.read).toBe('(?:(?i)^a)|^b$');
  });
});

describe('the report of an import', () => {
  it('rejects a number of a binding that would be rounded', () => {
    const bindings = [{ source: 'amq.headers', destination: 'q', arguments: { id: 2 ** 60 } }];
    expect(() => imported({ queues: [queue('q')], bindings })).toThrow('argument id must be below 2^53');
  });

  it('shows every kind of warning among many', () => {
    const policies = Array.from({ length: 40 }, (_, index) => policy(`ha-${index}`, `^${index}$`, MIRRORED));
    const { warnings } = imported({ policies, queues: [queue('q', { 'x-max-priority': 5 })] }, CONVERT);
    expect(warnings).toContain('stays classic, with one replica');
    expect(warnings.split('\n').length).toBeLessThan(35);
  });

  it('stays short among many names', () => {
    const queues = Array.from({ length: 2000 }, (_, index) => queue(`queue-${index}`));
    const bindings = queues.map((_, index) => ({ source: 'amq.topic', destination: `none-${index}` }));
    const rejection = errorOf(() =>
      imported({ queues, bindings: bindings.slice(0, 50), rabbit_version: null }),
    );
    expect(rejection.length).toBeLessThan(10_000);
  });
});
