import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import {
  AddDefinitionsOptions,
  Definitions,
  RabbitMqCluster,
  RabbitMqClusterProps,
  RabbitMqVersion,
} from '../../../lib';
import { platformIn as ecsPlatformIn } from '../../alicloud/ecs-fixture';
import { platformIn } from '../../docker/fixture';
import { errorOf } from '../../error-of';
import { documentOf, filesOf, oneNode } from '../handles/declared';
import { EXPORTED, HASHES, LEFT_OUT, PASSWORDS } from './exported';

const folder = mkdtempSync(join(tmpdir(), 'definitions-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function file(content: object | string): Definitions {
  const path = join(folder, 'old.json');
  writeFileSync(
    path,
    typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content),
  );
  return Definitions.fromFile(path);
}

const NO_GUEST = { without: { users: ['guest'] } };
const warningsOf = (cluster: RabbitMqCluster): string =>
  cluster.node.metadata.map(({ data }) => String(data)).join('\n');

function imported(content: object, options: AddDefinitionsOptions = {}, cluster = oneNode()) {
  const taken = cluster.addDefinitions(file(content), options);
  return {
    ...documentOf(cluster),
    taken,
    leftOut: taken.leftOut.map(({ item }) => item),
    warnings: warningsOf(cluster),
  };
}

describe('Definitions.fromFile', () => {
  const text = '{\r\n"rabbit_version": "3.8.1",\r\n"queues": [{"name": "größe"}]\r\n}\r\n';
  it.each([text, `\ufeff${text}`])('reads UTF-8 with CRLF (%#)', (content) => {
    const definitions = file(content);
    expect(definitions.version).toBe('3.8.1');
    expect(definitions.entries('queues')).toEqual([{ name: 'größe' }]);
  });

  it.each([
    ['', 'must be JSON'],
    ['{\n"users": [{"password": "hunter2",}]}', 'a syntax error in line 2'],
    ['{"users": [{"password": hunter2}]}', 'must be JSON'],
    ['[]', 'must have lists such as "users" or "queues"'],
    ['{"queues": {}}', 'queues must be a list of objects, got an object'],
    ['{"users": ["hunter2"]}', 'got a list with other values'],
    [Buffer.from('{"queues": [{"name": "ö"}]}', 'latin1'), 'must be text in UTF-8'],
  ])('rejects %j without quoting it', (content, message) => {
    const rejection = errorOf(() => file(content));
    expect(rejection).toContain(message);
    expect(rejection).not.toContain('hunter2');
  });

  it('rejects a file that is missing, and a path in the place of its result', () => {
    expect(() => Definitions.fromFile(join(folder, 'none'))).toThrow('there is no file');
    expect(() => oneNode().addDefinitions('old.json' as never)).toThrow(
      'what Definitions.fromFile(path) returns',
    );
  });
});

describe('addDefinitions', () => {
  it('skips only what the series does not support, and reports it', () => {
    const { leftOut, policies, warnings, taken } = imported(EXPORTED, NO_GUEST);
    expect(leftOut).toEqual(LEFT_OUT);
    expect(policies[0]?.definition).toEqual({ 'dead-letter-exchange': 'dead', 'max-in-memory-length': 10 });
    expect(warnings).toContain(
      'ha-mode of policy "invoices" in vhost "billing" is left out: it was removed in RabbitMQ 4.0',
    );
    expect(warnings).not.toContain('guest');
    expect(taken.vhosts.map(({ name }) => name)).toEqual(['/', 'billing']);
    expect(taken.queues.map(({ type }) => type)).toEqual(['quorum', 'quorum', 'classic', 'stream', 'quorum']);
  });

  it('leaves out of an operator policy what the series does not support', () => {
    const value = { pattern: '.*', definition: { 'ha-mode': 'all', 'max-length': 9 } };
    const { parameters } = imported({ parameters: [{ name: 'caps', component: 'operator_policy', value }] });
    expect(parameters?.map((each) => each.value)).toEqual([
      { pattern: '.*', definition: { 'max-length': 9 } },
    ]);
  });

  it('keeps mirroring, lazy and transient queues for a series that has them', () => {
    const content = {
      policies: [{ name: 'ha', pattern: '.*', definition: { 'ha-mode': 'all' } }],
      queues: [{ name: 'q', durable: false, arguments: { 'x-queue-mode': 'lazy' } }],
    };
    expect(imported(content, {}, oneNode({ version: RabbitMqVersion.V3_13 }))).toMatchObject({
      ...content,
      leftOut: [],
    });
  });

  it('enables the plugins of shovels and upstreams', () => {
    const cluster = oneNode();
    cluster.addDefinitions(file(EXPORTED), NO_GUEST);
    expect(filesOf(cluster)['/etc/rabbitmq/enabled_plugins']).toMatch(
      /federation,[^]*rabbitmq_shovel,[^]*shovel_management/,
    );
  });

  it.each([
    ['amqp://', '/', RabbitMqVersion.V4_0, { 'src-predeclared': true }],
    ['amqp:///%2F?heartbeat=5', '/', RabbitMqVersion.V4_0, { 'src-predeclared': true }],
    [['amqps://me:p%40ss@localhost:5671/a%20b'], 'a b', RabbitMqVersion.V4_0, { 'src-predeclared': true }],
    ['amqp://127.0.0.1', '/', RabbitMqVersion.V3_13, { 'src-queue-args': { 'x-queue-type': 'quorum' } }],
    ['amqp:///other', '/', RabbitMqVersion.V4_0, {}],
    ['amqp://localhost.example.com', '/', RabbitMqVersion.V4_0, {}],
  ])(
    'keeps a shovel at %j from creating a queue that vhost %s declares (%#)',
    (uri, vhost, version, added) => {
      const value = { 'src-uri': uri, 'src-queue': 'q', 'dest-uri': 'amqp://', 'dest-queue': 'undeclared' };
      const content = {
        vhosts: [{ name: 'a b' }],
        parameters: [{ name: 's', component: 'shovel', value }],
        queues: [{ name: 'q', vhost, durable: true, arguments: { 'x-queue-type': 'quorum' } }],
      };
      const { parameters } = imported(content, { links: ['s'] }, oneNode({ version }));
      expect(parameters?.[0]?.value).toEqual({ ...value, 'src-uri': expect.anything() as unknown, ...added });
    },
  );

  it('wants an upstream for a federation policy, from the file or from the stack', () => {
    const content = {
      policies: [{ name: 'p', pattern: '^x', definition: { 'federation-upstream-set': 'all' } }],
    };
    expect(() => imported(content)).toThrow('federation-upstream-set all is empty: call addUpstream');
    const parameters = [{ name: 'u', component: 'federation-upstream', value: { uri: 'amqp://far' } }];
    expect(imported({ ...content, parameters }, { links: ['u'] }).parameters).toMatchObject(parameters);
  });

  it.each([
    ['Docker', platformIn],
    ['ECS', ecsPlatformIn],
  ])('writes no password and no hash into any file for %s, and prints none', (name, platformOf) => {
    const outdir = join(folder, name);
    const app = new App({ outdir, skipValidation: true });
    const stack = new TerraformStack(app, 'stack');
    const uri = 'amqps://far?keyfile=/key.pem&password=hunter2';
    const global_parameters = [
      { name: 'a', value: { uri, apiToken: 'hunter2', b: [['password', 'hunter2']] } },
    ];
    const definitions = file({ ...EXPORTED, global_parameters });
    new RabbitMqCluster(stack, 'orders', { platform: platformOf(stack), hosts: 1 }).addDefinitions(
      definitions,
      NO_GUEST,
    );
    app.synth();
    const texts = readdirSync(outdir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
    const everything = [...texts, inspect(definitions, { depth: 9 }), JSON.stringify(definitions)].join();
    expect(everything).toContain('invoices.urgent');
    const secrets = [...Object.values(HASHES), PASSWORDS.link, 'it is ${x}', 'hunter2'];
    expect(secrets.filter((secret) => everything.includes(secret))).toEqual([]);
  });

  it('returns handles', () => {
    const cluster = oneNode();
    const taken = cluster.addDefinitions(file(EXPORTED), NO_GUEST);
    taken
      .queue('outbox', 'billing')
      .bindTo(taken.exchange('dead', 'billing'))
      .grantConsume(taken.user('billing'));
    const { permissions, bindings } = documentOf(cluster);
    expect(permissions.find(({ user }) => user === 'billing')?.read).toBe('^invoices|^outbox$');
    expect(bindings.at(-1)).toMatchObject({ source: 'dead', destination: 'outbox' });
    expect(taken.user('plain').password.value).toContain('TfToken');
    expect(() => taken.user('billing').password).toThrow('only the hash of its password is known');
    expect(() => taken.user('guest')).toThrow('user "guest": is not declared');
  });

  it('lists every rejected item at once, and not what depends on one', () => {
    const rejection = errorOf(() =>
      imported({
        users: [
          { name: 'guest' },
          { name: 'a', password_hash: '{{hunter2}}' },
          { name: 'b', password: 'hunter2', password_hash: 'AAAA' },
        ],
        permissions: ['guest', 'c'].map((user) => ({ user, configure: '', write: '', read: '' })),
        parameters: [{ name: 's', component: 'shovel', value: 'hunter2' }],
        policies: [{ name: 'p', pattern: '(', definition: { expires: 1 } }],
        exchanges: [{ name: 'x', type: 'x-random' }, { name: 'y', type: 'tpoic' }, { type: 'topic' }],
        queues: [
          { name: 'q', arguments: { 'x-message-ttl': -1 } },
          { name: 'r', arguments: { own: '@@secret:erlang-cookie@@' } },
          { name: 's', vhost: 'none' },
          { name: 't', type: 'stream', arguments: { 'x-max-age': 7 } },
        ],
        bindings: [{ source: 'x', destination: 'q' }],
      }),
    );
    expect(rejection.split('\n  - ')).toEqual(
      [
        'orders: old.json has items that cannot be declared',
        'user "guest": name must not be "guest"',
        'password_hash must be in Base64',
        'got both',
        'user "c" is neither in the file nor declared',
        'value must be an object or a list',
        'pattern must be a regular expression',
        'needs the plugin rabbitmq_random_exchange',
        'type must be one that comes with RabbitMQ, got "tpoic"',
        'exchange: name must be a string, got nothing',
        'x-message-ttl must be',
        'reserved marker',
        'vhost "none" is not declared',
        'x-max-age must be a number and one of',
      ].map((part) => expect.stringContaining(part) as unknown),
    );
    expect(rejection).not.toContain('hunter2');
  });

  it('passes the exchange type of a community plugin, with a warning', () => {
    const exchanges = [
      { name: 'later', type: 'x-delayed-message', arguments: { 'x-delayed-type': 'topic' } },
    ];
    expect(imported({ exchanges })).toMatchObject({
      exchanges,
      warnings: expect.stringContaining('without its community plugin') as unknown,
    });
  });

  it('names the hashing algorithm that the release of the file used', () => {
    const users = [{ name: 'u', password_hash: HASHES.legacy }];
    expect(imported({ rabbit_version: '3.5.7', users }).users[1]?.hashing_algorithm).toMatch(/md5$/);
    expect(imported({ rabbit_version: '3.6.0', users }).users[1]?.hashing_algorithm).toMatch(/sha256$/);
    expect(imported({ rabbit_version: '3.12.0', users }).users[1]).not.toHaveProperty('hashing_algorithm');
  });

  it('puts the export of one vhost into the given one, whose default type counts', () => {
    const cluster = oneNode();
    cluster.addVhost('shop', { defaultQueueType: 'quorum' });
    const bound = { source: 'amq.topic', destination: 'a' };
    const content = {
      queues: [{ name: 'a' }, { name: 'b', auto_delete: true }],
      bindings: [bound, bound],
      extras: [1],
    };
    const { taken, bindings, leftOut } = imported(content, { vhost: 'shop' }, cluster);
    expect(['a', 'b'].map((name) => taken.queue(name))).toMatchObject([
      { vhost: 'shop', type: 'quorum' },
      { type: 'classic' },
    ]);
    expect(bindings).toHaveLength(1);
    expect(leftOut).toEqual(['list "extras"']);
  });

  it.each<[string, Partial<RabbitMqClusterProps>, AddDefinitionsOptions, readonly string[]]>([
    ['the queues that would lose their mirrors', {}, {}, ['quorum', 'classic']],
    ['no queue that keeps its mirrors', { version: RabbitMqVersion.V3_13 }, {}, ['classic', 'classic']],
    ['none with classicToQuorum: false', {}, { classicToQuorum: false }, ['classic', 'classic']],
  ])('converts %s', (_, props, options, types) => {
    const content = {
      rabbit_version: '3.10.8',
      queues: [{ name: 'mirrored' }, { name: 'single' }],
      policies: [{ name: 'ha', pattern: '^mirrored$', definition: { 'ha-mode': 'all' } }],
    };
    expect(imported(content, options, oneNode(props)).taken.queues.map(({ type }) => type)).toEqual(types);
  });

  it('runs a link to other brokers only if it is named', () => {
    const link = (component: string, name: string, value: object): object => ({ component, name, value });
    const parameters = [
      link('shovel', 'inner', { 'src-uri': 'amqp://', 'dest-uri': 'amqp:///%2F' }),
      link('shovel', 'relay', { 'src-uri': ['amqp://old.example.com'], 'dest-uri': 'amqp://' }),
      link('federation-upstream', 'old', { uri: 'amqp://old.example.com' }),
    ];
    const error = errorOf(() => imported({ parameters }, { links: [{ name: 'old', vhost: 'other' }] }));
    expect(error.match(/links: \[.*?\]/g)).toEqual(['links: ["relay"]', 'links: ["old"]']);
    expect(
      imported({ parameters }, { links: ['old'], without: { parameters: ['relay'] } }).parameters,
    ).toMatchObject([{ name: 'inner' }, { name: 'old', value: { 'resource-cleanup-mode': 'never' } }]);
  });

  it('makes quorum queues of the classic ones that can be', () => {
    const { taken, warnings } = imported(EXPORTED, { ...NO_GUEST, classicToQuorum: true });
    expect(taken.queues.filter(({ type }) => type === 'classic').map(({ name }) => name)).toEqual([
      'invoices.urgent',
    ]);
    expect(warnings).toContain(
      '"invoices.urgent" in vhost "billing" stays classic, with one replica: it has x-max-priority',
    );
  });
});

describe('without', () => {
  it('takes the contents of a vhost along', () => {
    const { vhosts, queues, parameters, topic_permissions } = imported(EXPORTED, {
      without: { users: ['guest'], vhosts: ['billing'] },
    });
    expect([vhosts.length, queues, parameters, topic_permissions]).toEqual([1, [], undefined, undefined]);
  });

  it('keeps the bindings of a queue that the stack declares instead', () => {
    const cluster = oneNode();
    cluster.addVhost('billing').addQueue('invoices.new');
    const without = {
      users: ['guest'],
      queues: [{ name: 'invoices.new', vhost: 'billing' }, 'invoices.urgent'],
    };
    const { bindings } = imported(EXPORTED, { without }, cluster);
    expect(bindings.map(({ destination }) => destination)).toEqual([
      'invoices.new',
      'by-header',
      'invoices.dead',
    ]);
  });

  it('warns of a name that the file does not have, and rejects what is not a name', () => {
    const content = { queues: [{ name: 'q' }] };
    expect(imported(content, { without: { queues: ['p'] } }).warnings).toContain(
      'without.queues names "p", which the file does not have',
    );
    expect(() => imported(content, { without: { queue: ['q'] } as never })).toThrow(
      'did you mean without.queues?',
    );
    expect(() => imported(content, { without: { queues: 'q' as never } })).toThrow('must be a list');
    expect(() => imported(content, { without: { queues: [7 as never] } })).toThrow(
      'without.queues.name must be a string',
    );
  });
});
