import { DEFINITIONS_PATH } from '../../lib/rabbitmq/config/rabbitmq-conf';
import { GENERATED_PREFIX } from '../../lib/rabbitmq/declarations/policy-entries';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const ALL = { configure: '.*', write: '.*', read: '.*' };
const DECLARED = {
  users: [
    { ...ADMINISTRATOR, tags: ['administrator'] },
    { name: 'app', password: 'declared', tags: [], limits: { 'max-connections': 5 } },
  ],
  vhosts: [{ name: '/', metadata: { description: '', tags: [] } }],
  permissions: [{ user: ADMINISTRATOR.name, vhost: '/', ...ALL }],
};
const LIST = { a: [1, 2], b: { c: [[72, 105], []], d: {} } };
const SHOVEL = {
  ...{ 'src-uri': 'amqp://app:link-secret@127.0.0.1:1', 'src-queue': 'orders' },
  ...{ 'dest-uri': 'amqp://', 'dest-exchange': 'amq.fanout' },
};

let broker: Broker;

async function api(method: string, path: string, body?: object): Promise<unknown> {
  const { status, text } = await broker.api(method, path, body && JSON.stringify(body));
  expect(status, `${path}: ${text}`).toBeLessThan(300);
  return text === '' ? undefined : JSON.parse(text);
}

async function program(words: string): Promise<string> {
  const { code, stdout, stderr } = await broker.exec(
    'bash',
    '-c',
    `/opt/brokers/bin/rabbitmq-backup ${words}`,
  );
  expect(code, stderr).toBe(0);
  return stdout;
}

/** Returns the broker's own definitions export, with each list sorted. */
async function definitions(): Promise<object> {
  const all = (await api('GET', 'definitions')) as Readonly<Record<string, unknown>>;
  const sorted = (items: readonly unknown[]) =>
    items
      .map((item) => JSON.stringify(item))
      .filter((text) => !text.includes(`"name":"${GENERATED_PREFIX}`))
      .sort();
  return Object.fromEntries(
    Object.entries(all).map(([kind, items]) => [kind, Array.isArray(items) ? sorted(items) : items]),
  );
}

beforeAll(async () => {
  const files = {
    [DEFINITIONS_PATH]: JSON.stringify(DECLARED),
    '/etc/brokers/cluster': 'khepri\nrabbit@solo\n',
    '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management,rabbitmq_shovel].',
    '/etc/rabbitmq/rabbitmq.conf': `load_definitions = ${DEFINITIONS_PATH}\ncluster_formation.classic_config.nodes.1 = rabbit@solo\n`,
  };
  broker = await Broker.start('solo', files, ['--env', 'RABBITMQ_NODENAME=rabbit@solo']);
});

afterAll(() => broker.remove());

describe('the backup of a RabbitMQ broker', () => {
  let [empty, full]: readonly object[] = [];

  beforeAll(async () => {
    await program('take >/tmp/empty.json');
    empty = await definitions();
    await api('PUT', 'global-parameters/list', { value: LIST });
    await api('PUT', 'user-limits/app/max-channels', { value: 7 });
    await api('PUT', 'users/night', { password: 'by-hand', tags: 'management' });
    await api('PUT', 'user-limits/night/max-channels', { value: 3 });
    await api('PUT', 'permissions/%2F/night', { ...ALL, write: '^手' });
    await api('PUT', 'topic-permissions/%2F/night', { exchange: 'amq.topic', write: 'a', read: 'b' });
    await api('PUT', 'policies/%2F/short', { pattern: '^orders$', definition: { 'max-length': 9 } });
    await api('PUT', 'vhost-limits/%2F/max-queues', { value: 50 });
    await api('PUT', 'queues/%2F/orders', { durable: true, arguments: { 'x-list': [1, 2] } });
    await api('PUT', 'queues/%2F/passing', { durable: true, auto_delete: true });
    await api('PUT', 'exchanges/%2F/inner', { type: 'fanout', durable: true, internal: true });
    await api('PUT', 'exchanges/%2F/shop', {
      type: 'topic',
      durable: true,
      arguments: { 'alternate-exchange': 'inner' },
    });
    await api('POST', 'bindings/%2F/e/amq.headers/q/orders', { arguments: { numbers: [1, 2] } });
    await api('POST', 'bindings/%2F/e/amq.topic/q/passing', {});
    await api('POST', 'bindings/%2F/e/amq.topic/e/amq.fanout', { routing_key: 'all' });
    await api('PUT', 'parameters/shovel/%2F/away', { value: SHOVEL });
    await program('take >/tmp/full.json');
    full = await definitions();
  });

  it('counts what outlasts the clients, without links', async () => {
    expect((await program('count')).trim().split('\n').join(', ')).toMatch(
      /^3 users, 2 permissions, 1 topic permissions, 3 limits, 1 policies, 1 parameters, [12] global parameters, 1 vhosts, 2 exchanges, 1 queues, 2 bindings$/,
    );
  });

  it('changes nothing in the broker that it was taken of', async () => {
    expect(await program('preview /tmp/full.json')).toBe('nothing to change\n');
    expect(await program('restore /tmp/full.json 0')).toBe('nothing changed\n');
    expect(await definitions()).toEqual(full);
  });

  it('removes nothing unless it is an undo', async () => {
    expect(await program('restore /tmp/empty.json 0')).toBe('nothing changed\n');
    expect(await definitions()).toEqual(full);
  });

  it('is undone but for what may hold messages, which it names', async () => {
    const preview = await program('preview /tmp/empty.json undo');
    expect(preview).toContain('users to remove: 1\n  user night\npermissions to remove: 1\n');
    expect(preview).toContain(
      'queues to leave as they are: 1\n  queue orders in vhost /: the backup does not',
    );
    expect(await definitions()).toEqual(full);
    await program('restore /tmp/empty.json 0 undo');
    const left = { queues: [], exchanges: [], bindings: [] };
    expect({ ...(await definitions()), ...left }).toEqual({ ...empty, ...left });
    expect(await api('GET', 'exchanges/%2F/amq.fanout/bindings/destination')).toEqual([]);
    expect(await api('GET', 'exchanges/%2F/amq.headers/bindings/source')).toHaveLength(1);
  });

  it('lists the users and permissions that it adds, and no secret', async () => {
    const preview = await program('preview /tmp/full.json');
    expect(preview.split('\n').slice(0, 4)).toEqual([
      'users to add: 1',
      '  user night: tags ["management"]',
      'permissions to add: 1',
      '  user night in vhost /: configure ".*", write "^手", read ".*"',
    ]);
    expect(preview).toContain('  max-channels of user app: value 7\n');
    expect(preview).toContain('  shovel away in vhost /\n');
    expect(preview).not.toContain('link-secret');
    expect(await program('preview /tmp/full.json trial')).not.toContain('shovel');
  });

  it('comes back unchanged, with lists of numbers and the limit of a declared user', async () => {
    for (const path of ['queues/%2F/orders', 'exchanges/%2F/inner']) await api('DELETE', path);
    await program('restore /tmp/full.json 0');
    expect(await api('GET', 'global-parameters/list')).toMatchObject({ value: LIST });
    expect(await api('GET', 'users/app')).toMatchObject({ limits: { 'max-channels': 7 } });
    expect(await api('GET', 'exchanges/%2F/inner')).toMatchObject({ internal: true });
    expect(await definitions()).toEqual(full);
  });

  it('lists what it replaces, and leaves what the code declares', async () => {
    await api('PUT', 'users/night', { password: 'later', tags: 'management' });
    await api('PUT', 'user-limits/app/max-connections', { value: 6 });
    expect((await program('preview /tmp/full.json')).trim().split('\n')).toEqual([
      'users to replace: 1',
      '  user night (differs in password): tags ["management"]',
      'limits to leave as they are: 1',
      '  max-connections of user app: the code declares it, and the backup has other value',
    ]);
  });

  it('gives a declared vhost the metadata that the code does not set', async () => {
    await api('PUT', 'vhosts/%2F', { description: 'by hand', default_queue_type: 'quorum' });
    await program('take >/tmp/vhost.json');
    await api('PUT', 'vhosts/%2F', { description: 'later', default_queue_type: 'classic' });
    expect(await program('restore /tmp/vhost.json 0')).toBe('vhosts replaced: 1\n');
    expect(await api('GET', 'vhosts/%2F')).toMatchObject({
      description: 'by hand',
      default_queue_type: 'quorum',
    });
  });

  it('takes the tags of an old export, limits its preview, and escapes names', async () => {
    const users = Array.from({ length: 30 }, (_, index) => ({
      name: `a\n${index}`,
      tags: 'management,monitoring',
    }));
    await broker.copy({ '/tmp/old.json': JSON.stringify({ users }) });
    const lines = (await program('preview /tmp/old.json')).trim().split('\n');
    expect([lines[1], ...lines.slice(26)]).toEqual([
      String.raw`  user a\x0a0: tags ["management","monitoring"]`,
      '  and 5 more',
    ]);
  });

  it('reports a link whose plugin is not enabled, with the reason on the same line', async () => {
    const link = { vhost: '/', component: 'federation-upstream', name: 'far', value: { uri: 'amqp://' } };
    await broker.copy({ '/tmp/link.json': JSON.stringify({ parameters: [link] }) });
    const { code, stderr } = await broker.exec(
      '/opt/brokers/bin/rabbitmq-backup',
      'restore',
      '/tmp/link.json',
      '0',
    );
    expect(stderr).toMatch(/^.*component federation-upstream not found.*"far".*$/);
    expect(code).toBe(1);
  });

  it('leaves out a binding that is not UTF-8, and an undo leaves that alone', async () => {
    const binding = `{binding, {resource, <<"/">>, exchange, <<"amq.direct">>}, <<255>>,
      {resource, <<"/">>, queue, <<"orders">>}, []}`;
    await broker.evaluate(`fun(_) -> ok = rabbit_binding:add(${binding}, <<"test">>), "" end`);
    await program('take >/tmp/bytes.json');
    expect(await program('preview /tmp/bytes.json undo')).toBe('nothing to change\n');
  });
});
