import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import {
  Definitions,
  DockerPlatform,
  PolicyOptions,
  RabbitMqCluster,
  RabbitMqVersion,
  Secret,
} from '../../lib';
import { EnvironmentStack, parseSettings, parseSitesSettings } from '../../lib/environments';
import { errorOf } from '../error-of';
import { LINEAR_LIMIT } from '../linear-limit';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';

const MIRRORING = { 'ha-mode': 'exactly', 'ha-params': 2, 'ha-sync-mode': 'automatic' };
const MIRRORING_KEYS = '"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"';
const LIMIT = { 'max-length': 7000 };

function createCluster(): RabbitMqCluster {
  const stack = new TerraformStack(Testing.app(), 'messaging');
  const platform = new DockerPlatform(stack, 'docker');
  return new RabbitMqCluster(stack, 'mq', { platform, hosts: 3, version: RabbitMqVersion.of('3.13') });
}

function listWarnings(scope: Construct): readonly string[] {
  return scope.node.findAll().flatMap(({ node }) => {
    node.validate();
    return node.metadata.map(({ data }) => String(data)).filter((text) => text.startsWith('Policy '));
  });
}

function warnAbout(mirrored: Partial<PolicyOptions>, limit: Partial<PolicyOptions>): readonly string[] {
  const cluster = createCluster();
  cluster.addVhost('shop');
  cluster.addPolicy('limit', { pattern: '^orders', definition: LIMIT, priority: 5, ...limit });
  cluster.addPolicy('ha', { pattern: '.*', definition: MIRRORING, priority: 3, ...mirrored });
  return listWarnings(cluster);
}

describe.each([
  [
    'mirrored',
    { version: '3.10', queues: { orders: { type: 'classic' } } },
    { mirrored: { pattern: '^(?!amq\\.)', applyTo: 'queues', definition: MIRRORING } },
    {},
    '"ha-mode": "exactly", "ha-params": 2',
    1,
  ],
  [
    'federated-queue',
    { siteLinks: { type: 'federation', queues: ['orders'] } },
    {},
    { sites: { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } } },
    '"federation-upstream-set": "sites"',
    2,
  ],
])('a YAML policy beside the policy %s', (hidden, entry, policies, top, keys, clusters) => {
  const build = (priority: number, more: object = {}): TerraformStack => {
    const limit = { pattern: '^orders', applyTo: 'queues', definition: { ...LIMIT, ...more }, priority };
    const values = {
      ...NETWORK,
      ...top,
      ...oneCluster('rabbitmq', { ...entry, policies: { ...policies, limit } }),
    };
    const settings =
      'sites' in values ? parseSitesSettings('prod.yaml', values) : parseSettings('prod.yaml', values);
    return new EnvironmentStack(new App(), 'prod', settings);
  };

  it('gets a warning with the keys to copy if its priority is higher', () => {
    const warning: unknown = expect.stringMatching(
      `"limit" hides .*"${hidden}" from queue "orders".*: ${keys}`,
    );
    expect(listWarnings(build(1))).toEqual(Array.from({ length: clusters }, () => warning));
  });

  it('gets an error for the same priority, whose advice leads to no warning', () => {
    const error = errorOf(() => Testing.synth(build(0), true));
    const [, advised = ''] = /and only then raise its priority: (.*)/.exec(error) ?? [];
    expect(advised).toContain(keys);
    const corrected = build(1, parse(`{ ${advised} }`) as object);
    expect(listWarnings(corrected)).toEqual([]);
    expect(Testing.synth(corrected, true)).toContain('max-length');
  });
});

describe('queues that clients declare', () => {
  it.each([
    ['.*', '^orders', 'orders'],
    ['^orders\\.eu', '^orders', 'orders.eu'],
    ['^orders', '\\.dead$', 'orders.dead'],
    ['\\.ha$', '^jobs', 'jobs.ha'],
    ['^ha\\.', '^(tmp|ha)\\.[0-9]{2}-\\w+$', 'ha.00-x'],
    ['^(?!amq\\.)', '.*', 'x'],
    ['^(?!amq\\.|jobs$)', '^jobs', 'jobsx'],
    ['^mail', { names: ['audit', 'mails'] }, 'mails'],
  ])('lose the mirroring of %s to %j', (mirrored, pattern, name) => {
    expect(warnAbout({ pattern: mirrored }, { pattern })).toEqual([
      `Policy "limit" hides the mirroring keys of policy "ha" from queues with a name such as "${name}" in vhost "/", ` +
        'because only one policy applies. To keep them, copy these keys into the definition of "limit", ' +
        `where they apply to everything that it matches: ${MIRRORING_KEYS}`,
    ]);
  });

  it('may lose it to a policy of the same priority', () => {
    expect(warnAbout({}, { priority: 3 }).join()).toMatch(/"limit" may hide .* a higher priority and copy/);
  });

  it('lose it to a policy whose keys are only for exchanges', () => {
    expect(warnAbout({}, { definition: { 'alternate-exchange': 'amq.fanout' } })).toHaveLength(1);
  });

  it('lose the synchronisation to a policy that has only its own mode', () => {
    expect(warnAbout({}, { definition: { 'ha-mode': 'all' } }).join()).toMatch(
      /matches: "ha-sync-mode": "automatic"$/,
    );
  });

  it.each<[string, Partial<PolicyOptions>, Partial<PolicyOptions>]>([
    ['other names', { pattern: '^jobs' }, {}],
    ['names that the mirroring excludes', { pattern: '^(?!orders)' }, {}],
    ['a lower priority', {}, { priority: 2 }],
    ['another vhost', {}, { vhost: 'shop' }],
    ['only exchanges', {}, { applyTo: 'exchanges', definition: { 'alternate-exchange': 'amq.fanout' } }],
    ['only quorum queues', {}, { applyTo: 'quorum_queues' }],
    ['a key that makes classic queues skip it', {}, { definition: { 'delivery-limit': 9 } }],
    ['its own mirroring', {}, { definition: { 'ha-mode': 'all', 'ha-sync-mode': 'manual' } }],
  ])('keep it beside a policy with %s', (_, mirrored, limit) => {
    expect(warnAbout(mirrored, limit)).toEqual([]);
  });
});

it('an imported policy that hides the federation of an exchange gets the warning', () => {
  const folder = mkdtempSync(join(tmpdir(), 'hidden-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const policies = [
    { name: 'fetch', pattern: '^events', priority: 1, definition: { 'federation-upstream': 'east' } },
    {
      name: 'spill',
      pattern: '(?i)^EVENTS',
      priority: 4,
      definition: { 'alternate-exchange': 'amq.fanout' },
    },
  ];
  const path = join(folder, 'definitions.json');
  writeFileSync(path, JSON.stringify({ policies, exchanges: [{ name: 'events.eu', type: 'topic' }] }));
  const cluster = createCluster();
  cluster.addDefinitions(Definitions.fromFile(path));
  expect(listWarnings(cluster)).toEqual([
    expect.stringMatching(
      /"spill" hides the federation .* exchange "events.eu".*: "federation-upstream": "east"$/,
    ),
  ]);
});

it("a policy of another stack that hides one of the cluster's stack gets the warning there", () => {
  const cluster = createCluster();
  cluster.addPolicy('ha', { pattern: '.*', definition: MIRRORING });
  const billing = cluster.declareIn(new TerraformStack(App.of(cluster), 'billing'));
  billing.addPolicy('limit', { pattern: '^bills', definition: LIMIT, priority: 1 });
  expect(listWarnings(billing)).toEqual([expect.stringContaining(MIRRORING_KEYS)]);
  expect(listWarnings(cluster)).toEqual([]);
});

it('the policies of an existing cluster get the warning', () => {
  const stack = new TerraformStack(Testing.app(), 'billing');
  const existing = RabbitMqCluster.fromAttributes(stack, 'old', {
    nodes: ['mq.example.com'],
    version: RabbitMqVersion.of('3.13'),
    management: { user: 'deploy', password: Secret.fromVariable(stack, 'password') },
  });
  existing.addPolicy('ha', { pattern: '.*', definition: { 'ha-mode': 'all' } });
  existing.addPolicy('limit', { pattern: '^bills', definition: LIMIT, priority: 1 });
  expect(listWarnings(existing)).toEqual([expect.stringMatching(/: "ha-mode": "all"$/)]);
});

it('compares thousands of policies in linear time', LINEAR_LIMIT, () => {
  const cluster = createCluster();
  for (let index = 0; index < 2000; index += 1) {
    cluster.addPolicy(`ha-${index}`, { pattern: `^jobs-${index}\\.`, definition: MIRRORING });
    cluster.addPolicy(`limit-${index}`, { pattern: `^mails-${index}\\.`, definition: LIMIT, priority: 1 });
  }
  cluster.addPolicy('late', { pattern: '^jobs-1999', definition: LIMIT, priority: 2 });
  expect(listWarnings(cluster)).toEqual([expect.stringContaining('"ha-1999"')]);
});
