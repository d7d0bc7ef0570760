import { TerraformStack } from 'cdktf';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { Secret } from '../../../lib/core/secret';
import { HaproxyListener } from '../../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../../lib/proxy/haproxy-pair';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { DefinitionsDocument } from '../../../lib/rabbitmq/config/definitions';
import { LinkEndpoint } from '../../../lib/rabbitmq/links/link-endpoint';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { HandBack, Warren, WarrenProps, WarrenStore } from '../../../lib/rabbitmq/warren/warren';
import { agentRequests, agentService } from '../../docker/agent-view';
import { platformIn, platformOf, Resources, resourcesOf, stack, volumesIn } from '../../docker/fixture';
import { deliveredTexts } from '../../rollout/requests';

function warren(s: TerraformStack, props: Partial<WarrenProps> = {}): Warren {
  return new Warren(s, 'orders', { platform: platformIn(s), version: RabbitMqVersion.V4_3, ...props });
}

function resources(props: Partial<WarrenProps> = {}): Resources {
  const s = stack();
  warren(s, props);
  return resourcesOf(s);
}

/** A file of a host as it appears in the diff. */
function file(found: Resources, host: string, path: string): string {
  const files = deliveredTexts(found['terraform_data'], host);
  const text = files[path];
  if (text === undefined) throw new Error(`${host} has no ${path}`);
  return text;
}

/** Lists the AMQP servers in the proxies' configuration. */
function servers(props: Partial<WarrenProps>): string[] {
  const s = stack();
  const brokers = warren(s, props);
  new HaproxyPair(s, 'proxy', {
    platform: brokers.node.scope?.node.tryFindChild('docker') as ReturnType<typeof platformIn>,
    listeners: [HaproxyListener.amqp(brokers)],
  });
  return file(resourcesOf(s), 'proxy-1', '/etc/haproxy/haproxy.cfg')
    .split('\n')
    .filter((line) => /^ {2}server /.test(line));
}

describe('a Warren with independent stores', () => {
  it('does not take the PROXY protocol, which the standby would have to send when it hands back', () => {
    const s = stack();
    const brokers = warren(s);
    const platform = platformOf(s);
    const listeners = [HaproxyListener.amqp(brokers, { proxyProtocol: true })];
    expect(() => new HaproxyPair(s, 'front', { platform, listeners })).toThrow(
      /proxyProtocol would block the standby, .*: use store 'moving' or a RabbitMqCluster/,
    );
  });

  it('is two clusters of one node, each with all definitions', () => {
    const s = stack();
    const brokers = warren(s);
    brokers.addQueue('invoices');
    expect([brokers.active.name, brokers.standby.name]).toEqual(['orders-1', 'orders-2']);
    const found = resourcesOf(s);
    for (const host of ['orders-1', 'orders-2']) {
      expect(file(found, host, '/etc/brokers/cluster')).toBe(`khepri\nrabbit@${host}\n`);
      expect(file(found, host, '/etc/rabbitmq/definitions.json')).toContain('"name": "invoices"');
      expect(agentService(found, host).settings.environment).toMatchObject({
        RABBITMQ_NODENAME: `rabbit@${host}`,
      });
    }
    expect(volumesIn(found)).toHaveLength(2);
  });

  it('has no commands for cluster membership', () => {
    const commands = (found: Resources): (readonly string[])[] =>
      agentRequests(found).map(({ joinedCommand, leaveCommand, settleCommand, hosts }) =>
        [
          joinedCommand,
          leaveCommand,
          settleCommand,
          ...hosts.map(({ services }) => services[0]?.operations.ready),
        ]
          .flatMap((command) => command ?? [])
          .flatMap((word) => /^(?:ready|joined|leave)$/.exec(word)?.[0] ?? []),
      );
    const s = stack();
    new RabbitMqCluster(s, 'orders', { platform: platformIn(s), hosts: 3, version: RabbitMqVersion.V4_3 });
    const ready = ['ready', 'ready'];
    expect(commands(resourcesOf(s))).toEqual([['joined', 'leave', ...ready, 'ready']]);
    expect(commands(resources())).toEqual([ready]);
  });

  it('lets only the standby hand back, to the active broker', () => {
    const found = resources();
    expect(agentService(found, 'orders-1').settings.command).toEqual([
      '/opt/brokers/bin/rabbitmq-entrypoint',
    ]);
    const { command, environment } = agentService(found, 'orders-2').settings;
    expect(command).toEqual(['/opt/brokers/bin/warren-standby']);
    expect(environment).toMatchObject({ ACTIVE_HOST: 'orders-1' });
  });

  it('enables what a hand-back needs, also where the default plugins are not wanted', () => {
    const found = resources({ defaultPlugins: [] });
    expect(file(found, 'orders-2', '/etc/rabbitmq/enabled_plugins')).toBe('[rabbitmq_shovel].\n');
  });

  it('opens AMQP of one broker to the other, besides what members of a cluster need', () => {
    const group = warren(stack()).ports.filter(({ audience }) => audience === 'group');
    expect(group.map(({ name, from }) => [name, from])).toEqual([
      ['epmd', 4369],
      ['clustering', 25_672],
      ['tools', 35_672],
      ['streams', 6000],
      ['hand-back', 5672],
    ]);
  });

  it.each<[HandBack | undefined, string]>([
    [undefined, ' on-marked-up shutdown-backup-sessions'],
    ['at-once', ' on-marked-up shutdown-backup-sessions'],
    ['as-connections-end', ''],
  ])('with handBack %s: clients get the standby only while the active broker is gone', (handBack, mark) => {
    const [active = '', standby = ''] = servers(omitUndefined({ handBack }));
    expect(active).toMatch(/server orders-1 172\.29\.0\.11:5672 /);
    expect(active).toContain(' inter 1s fastinter 500ms rise 2 fall 3 ');
    expect(active.endsWith(`on-marked-down shutdown-sessions${mark}`)).toBe(true);
    expect(standby).toMatch(
      /server orders-2 172\.29\.0\.12:5672 .* on-marked-down shutdown-sessions backup$/,
    );
  });

  it.each<[string, (brokers: Warren) => unknown]>([
    ['addQueue', (brokers) => brokers.addQueue('log', { type: 'stream' })],
    ["a vhost's handle", (brokers) => brokers.addVhost('shop').addQueue('log', { type: 'stream' })],
  ])('rejects a stream from %s, of which each broker would have a part', (_, declare) => {
    expect(() => declare(warren(stack()))).toThrow(
      'stack/orders: a stream would be split over two independent stores, got "log": ' +
        "use store 'moving' or a RabbitMqCluster (in YAML, remove warren)",
    );
  });

  it('returns handles, whose bindings and permissions reach both brokers', () => {
    const s = stack();
    const brokers = warren(s);
    const user = brokers.addUser('app');
    brokers
      .addQueue('incoming')
      .bindTo(brokers.addExchange('shop').grantProduce(user), 'order')
      .grantConsume(user);
    const found = resourcesOf(s);
    for (const host of ['orders-1', 'orders-2']) {
      const { bindings, permissions } = JSON.parse(
        file(found, host, '/etc/rabbitmq/definitions.json'),
      ) as DefinitionsDocument;
      expect(bindings).toMatchObject([{ source: 'shop', destination: 'incoming', routing_key: 'order' }]);
      expect(permissions.filter((each) => each.user === 'app')).toMatchObject([
        { read: '^incoming$', write: '^shop$' },
      ]);
    }
  });

  it.each<[string, readonly string[], boolean]>([
    ['proxy_protocol = true', ['proxy_protocol = true'], false],
    ['auth_mechanisms EXTERNAL', ['auth_mechanisms.1 = EXTERNAL'], false],
    ['', ['auth_mechanisms.1 = EXTERNAL', 'auth_mechanisms.2 = PLAIN', 'proxy_protocol = false'], true],
  ])('a hand-back logs in as a user of RabbitMQ itself: %s %j, taken: %s', (got, extraLines, taken) => {
    const make = (store: WarrenStore) => () => warren(stack(), { store, extraLines });
    if (taken) expect(make('independent')).not.toThrow();
    else expect(make('independent')).toThrow(`to hand messages back, got "${got}": `);
    expect(make('moving')).not.toThrow();
  });

  it('rejects the name of the user that a hand-back makes', () => {
    const s = stack();
    const brokers = warren(s);
    const password = Secret.generate(s, 'password');
    expect(() => {
      brokers.addUser('hand-back', { password });
    }).toThrow(/user "hand-back" is reserved for the hand-back: choose another name/);
    expect(() => brokers.addApplication('hand-back')).toThrow('user "hand-back" is reserved');
    expect(() => warren(stack(), { administrator: { name: 'hand-back' } })).toThrow(
      /administrator\.name must not be "hand-back"/,
    );
  });

  it('shows that messages go from the standby to the active broker', () => {
    const [link] = warren(stack()).describeTopology().links ?? [];
    expect(link).toMatchObject({
      kind: 'messages',
      from: [{ name: 'orders-2' }],
      to: [{ name: 'orders-1' }],
    });
  });
});

describe('a Warren whose store moves', () => {
  const found = resources({ store: 'moving' });

  it('is one node in two places: each host takes its name for its own address', () => {
    expect(file(found, 'orders-1', '/etc/hosts')).toContain('172.29.0.11 orders\n');
    expect(file(found, 'orders-2', '/etc/hosts')).toContain('172.29.0.12 orders\n');
    for (const host of ['orders-1', 'orders-2']) {
      const { command, environment } = agentService(found, host).settings;
      expect(environment).toMatchObject({ RABBITMQ_NODENAME: 'rabbit@orders' });
      expect(file(found, host, '/etc/brokers/cluster')).toBe('khepri\nrabbit@orders\n');
      expect(command).toEqual(['/opt/brokers/bin/warren-store']);
    }
  });

  it('mounts one store on both, and keeps what is a host’s own apart', () => {
    expect(volumesIn(found)).toEqual(['orders-1-data', 'orders-2-data', 'orders-store']);
    for (const host of ['orders-1', 'orders-2']) {
      expect(agentService(found, host).settings.volumes).toEqual({
        'orders-store': '/var/lib/rabbitmq/mnesia',
        [`${host}-data`]: '/var/lib/rabbitmq',
      });
    }
  });

  it('does not query the broker on the standby host', () => {
    const { settings, operations } = agentService(found, 'orders-2');
    expect(settings.healthCheck.command).toEqual([
      '/opt/brokers/bin/warren-if-active',
      '/opt/brokers/bin/rabbitmq-health',
    ]);
    expect(operations.ready).toEqual([
      '/opt/brokers/bin/warren-if-active',
      '/opt/brokers/bin/rabbitmq-node',
      'ready',
    ]);
  });

  it('asks about an upgrade where the broker is, which is changed last', () => {
    for (const host of ['orders-1', 'orders-2']) {
      const { upgrade, leads } = agentService(found, host).operations;
      expect(upgrade?.slice(0, 4)).toEqual([
        '/opt/brokers/bin/warren-if-active',
        '/opt/brokers/bin/rabbitmq-node',
        'upgrade-check',
        '4.3',
      ]);
      expect(leads).toEqual(['test', '-e', '/run/brokers/holds-store']);
    }
  });

  it('has nothing to hand back: no plugin for it, no port, no closed connections', () => {
    expect(file(found, 'orders-1', '/etc/rabbitmq/enabled_plugins')).not.toContain('shovel');
    expect(servers({ store: 'moving' }).map((line) => /on-marked-up .*/.exec(line)?.[0])).toEqual([
      undefined,
      undefined,
    ]);
    const ports = warren(stack(), { store: 'moving' }).ports.map(({ name }) => name);
    expect(ports.filter((name) => name.startsWith('hand-back'))).toEqual([]);
    expect(() => warren(stack(), { store: 'moving', handBack: 'at-once' })).toThrow(
      /a moving store has nothing to hand back, got handBack "at-once": leave it out/,
    );
  });

  it('takes a stream', () => {
    const s = stack();
    warren(s, { store: 'moving' }).addQueue('log', { type: 'stream' });
    expect(file(resourcesOf(s), 'orders-1', '/etc/rabbitmq/definitions.json')).toContain(
      '"x-queue-type": "stream"',
    );
  });
});

describe('a Warren rejects', () => {
  it.each([
    [3, 3],
    [1, 1],
    [4, 5],
  ])('%i brokers', (nodes, way) => {
    expect(() => warren(stack(), { hosts: nodes })).toThrow(
      `stack/orders: a Warren has one active and one standby broker, got ${nodes}: use RabbitMqCluster with hosts ${way}`,
    );
  });

  it('unknown option values', () => {
    expect(() => warren(stack(), { store: 'shared' as WarrenStore })).toThrow(
      /store must be independent or moving, got "shared"/,
    );
    expect(() => warren(stack(), { handBack: 'never' as HandBack })).toThrow(
      /handBack must be at-once or as-connections-end, got "never"/,
    );
  });

  it('more replicas of a queue than it can have', () => {
    expect(() => {
      warren(stack()).addQueue('orders', { type: 'quorum', initialGroupSize: 3 });
    }).toThrow(/stack\/orders: queue "orders"/);
  });

  it('another number of addresses than two', () => {
    expect(() => warren(stack(), { addresses: ['172.29.0.11'] })).toThrow(/got 1 for 2 hosts/);
  });
});

it('is reached by links through its pair only, unless the store moves', () => {
  const link = (props: Partial<WarrenProps>) => () =>
    LinkEndpoint.cluster(warren(stack(), props), { user: 'administrator' });
  expect(link({})).toThrow(
    'LinkEndpoint.cluster: orders is a Warren with independent stores, so a direct link would also reach the standby: ' +
      'put a HaproxyPair in front and use LinkEndpoint.pair',
  );
  expect(link({ store: 'moving' })).not.toThrow();
});
