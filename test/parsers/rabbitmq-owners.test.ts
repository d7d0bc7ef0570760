// Hands objects over between stacks, which reach one real broker in each of the three ways.
import { secretPlaceholder } from '../../lib/core/model/secrets/secret';
import { sourceOf } from '../../lib/core/node/script';
import { compare, declare } from '../../lib/rabbitmq/agent/declare';
import { listObjects } from '../../lib/rabbitmq/agent/entries';
import { ManagementRequest, OtherStacks } from '../../lib/rabbitmq/agent/request';
import { parseWithoutValues } from '../../lib/rabbitmq/agent/secrets';
import { DefinitionsDocument } from '../../lib/rabbitmq/config/definitions';
import { vhostDefinition } from '../../lib/rabbitmq/declarations/vhost';
import { nodeCommand, readErlang } from '../../lib/rabbitmq/service/node-scripts';
import { IO } from '../../lib/rollout/agent/process/console';
import { UNKNOWN } from '../../lib/rollout/agent/request';
import { provideSeries } from '../e2e/support/test-images';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const NODE = '/opt/brokers/bin/rabbitmq-node';
const ALL = { configure: '.*', write: '.*', read: '.*' };
const NOTHING: DefinitionsDocument = {
  vhosts: [],
  users: [],
  permissions: [],
  policies: [],
  exchanges: [],
  queues: [],
  bindings: [],
};

/** Synth gives every queue its type. */
const CLASSIC = { 'x-queue-type': 'classic' };

let broker: Broker;
/** What the stacks of one app declare in the code. All other stacks belong to apps of their own. */
let program: Record<string, DefinitionsDocument> = {};

function listOtherStacks(own: string): OtherStacks {
  const others = Object.entries(program).filter(([stack]) => stack !== own);
  return Object.fromEntries(
    others.map(([stack, document]) => [stack, listObjects(document).map(({ entry }) => entry)]),
  );
}

/** Declares one object of each kind. All of them are deleted when they are removed from the code. */
function declareEachKind(name: string, password = 'pässword'): DefinitionsDocument {
  const [vhost, user] = [name, name];
  const holder = {
    vhost,
    name,
    durable: true,
    auto_delete: false,
    arguments: {},
    removalPolicy: 'delete',
  } as const;
  const binding = { vhost, source: name, destination: name, destination_type: 'queue' } as const;
  const definition = { 'max-length': 5 };
  return {
    vhosts: [vhostDefinition('test', vhost, { removalPolicy: 'delete' })],
    users: [{ name, password, tags: ['monitoring', 'management'], limits: { 'max-channels': 3 } }],
    permissions: [user, ADMINISTRATOR.name].map((each) => ({ user: each, vhost, ...ALL })),
    topic_permissions: [{ user, vhost, exchange: name, write: '^a', read: '^b' }],
    policies: [{ vhost, name, pattern: '.', 'apply-to': 'queues', priority: 0, definition }],
    parameters: [{ vhost, component: 'vhost-limits', name: 'limits', value: { 'max-queues': 9 } }],
    global_parameters: [{ name, value: { a: 1 } }],
    exchanges: [{ ...holder, type: 'topic', internal: false }],
    queues: [{ ...holder, arguments: CLASSIC }],
    bindings: [
      { ...binding, routing_key: '#', arguments: {} },
      {
        ...binding,
        routing_key: '订单',
        arguments: { z: true, a: -300, big: 2 ** 40, half: 0.5, text: 'ü' },
      },
    ],
  };
}

function createRequest(owner: string, document: DefinitionsDocument): ManagementRequest {
  const { name: user, password } = ADMINISTRATOR;
  const access = { urls: [`http://${broker.address}:15672`], user, password, timeoutSeconds: 1 };
  return { name: 'mq', owner, stack: owner, ...access, definitions: JSON.stringify(document), secrets: [] };
}

async function run(...command: string[]): Promise<string> {
  const { code, stdout, stderr } = await broker.exec(...command);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

async function runWithInput(input: object, command: readonly string[]): Promise<string> {
  await broker.copy({ '/tmp/input.json': JSON.stringify(input) });
  return run('bash', '-c', '"$@" <"$0"', '/tmp/input.json', ...command);
}

/** Deploys as the `cluster`'s stack, as an `api…` stack, or as one with `declareIn`. Returns the output. */
async function deploy(stack: string, document = NOTHING, action = 'declare'): Promise<string> {
  const otherStacks = listOtherStacks(stack);
  if (stack.startsWith('api')) {
    const request = { ...createRequest(stack, document), otherStacks: JSON.stringify(otherStacks) };
    if (action === 'drift') return (await compare(request, IO)).revertible.map(({ text }) => text).join('\n');
    const lines: string[] = [];
    await declare(request, { ...IO, print: (line) => void lines.push(line) });
    return lines.join('\n');
  }
  if (stack === 'cluster') {
    const users = [{ ...ADMINISTRATOR, tags: ['administrator'] }, ...document.users];
    await broker.copy({ '/etc/rabbitmq/definitions.json': JSON.stringify({ ...document, users }) });
    if (!(stack in program)) return run(NODE, action);
    return runWithInput(otherStacks, nodeCommand('other-stacks', NODE, action));
  }
  const input = { ...document, otherStacks, owner: { id: stack, stack } };
  return runWithInput(input, nodeCommand('for-stack', action));
}

/** Lists what the plan of the stack `app` reports. */
async function plan(definitions: string, isChanged = false): Promise<readonly string[]> {
  const input = { ...parseWithoutValues(definitions), isChanged, owner: { id: 'app', stack: 'app' } };
  return (await runWithInput(input, nodeCommand('for-stack', 'plan'))).match(/.+/g) ?? [];
}

const findDrift = async (document: DefinitionsDocument) =>
  (await compare(createRequest('reader', document), IO)).revertible.map(({ text }) => text);

async function expectGone(document: DefinitionsDocument): Promise<void> {
  const missing = (await findDrift(document)).filter((line) => line.endsWith('is missing'));
  expect(missing).toHaveLength(listObjects(document).length);
}

describe.each(['3.10', '4.3'])('stacks that share RabbitMQ %s', (series) => {
  beforeAll(async () => {
    const files = {
      '/etc/brokers/cluster': 'khepri\nrabbit@solo\n',
      '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management].',
      '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}\n`,
    };
    const options = ['--env', 'RABBITMQ_NODENAME=rabbit@solo'];
    broker = await Broker.start('solo', files, options, await provideSeries(series));
    await broker.overview();
    await deploy('cluster');
  });
  afterAll(() => broker.remove());
  afterEach(() => void (program = {}));

  it.each([
    ['cluster', 'app'],
    ['cluster', 'api'],
    ['app', 'cluster'],
    ['app', 'api'],
    ['app', 'app-2'],
    ['api', 'cluster'],
    ['api', 'app'],
    ['api', 'api-2'],
  ])('keeps what %s hands to %s, until that removes it too', async (oldOwner, newOwner) => {
    const document = declareEachKind(`${oldOwner}/${newOwner} ü`);
    await deploy(oldOwner, document);
    expect(await deploy(newOwner, document)).not.toContain('WARNING');
    expect(await deploy(oldOwner)).toMatch(/user .* is kept for/);
    expect(await findDrift(document)).toEqual([]);
    await deploy(newOwner);
    await expectGone(document);
  });

  it.each([
    ['cluster', 'app'],
    ['cluster', 'api'],
    ['app', 'app-2'],
    ['app', 'api'],
    ['api', 'app'],
  ])('moves objects from %s to %s and back, each in one change', async (oldOwner, newOwner) => {
    const name = `${oldOwner} to ${newOwner} ü`;
    const [before, after] = [declareEachKind(name), declareEachKind(name, 'new')];
    await deploy(oldOwner, before);
    program = { [oldOwner]: NOTHING, [newOwner]: after };
    expect(await deploy(oldOwner)).toContain(`is kept for stack ${newOwner}`);
    expect(await findDrift(before)).toEqual([]);
    expect(await deploy(newOwner, after)).not.toContain('WARNING');
    expect(await findDrift(after)).toEqual([]);
    // On the way back, the receiving stack deploys first.
    program = { [oldOwner]: before, [newOwner]: NOTHING };
    expect(await deploy(oldOwner, before)).not.toContain('WARNING');
    await deploy(newOwner);
    expect(await findDrift(before)).toEqual([]);
    program = {};
    await deploy(oldOwner);
    await expectGone(before);
  });

  it.each(['cluster', 'app', 'api'])(
    'lets %s remove access that no stack has taken over',
    async (oldOwner) => {
      const document = declareEachKind(`offered by ${oldOwner}`);
      const { users, bindings, queues } = document;
      const many = queues.flatMap((queue) =>
        Array.from({ length: 5000 }, (_, n) => ({ ...queue, name: `q${n}` })),
      );
      await deploy(oldOwner, document);
      program = { [oldOwner]: NOTHING, never: document, large: { ...NOTHING, queues: many } };
      for (const action of ['declare', 'repair']) await deploy(oldOwner, NOTHING, action);
      expect(await deploy(oldOwner, NOTHING, 'drift')).toBe('');
      expect(await findDrift(document)).toEqual([]);
      program = {};
      expect(await deploy(oldOwner, NOTHING, 'drift')).toMatch(/^user .* is not declared/m);
      await deploy(oldOwner, NOTHING, 'repair');
      await expectGone({ ...NOTHING, users, bindings });
      expect(await findDrift({ ...NOTHING, queues })).toEqual([]);
    },
  );

  it.each([
    ['cluster', 'app'],
    ['cluster', 'api'],
    ['api', 'app'],
  ])('removes what %s has kept for %s once that drops it', async (oldOwner, newOwner) => {
    const document = declareEachKind(`${oldOwner} kept for ${newOwner}`);
    await deploy(oldOwner, document);
    program = { [oldOwner]: NOTHING, [newOwner]: document };
    await deploy(oldOwner);
    await deploy(newOwner, document);
    program = {};
    await deploy(newOwner);
    await expectGone(document);
    expect(await deploy(oldOwner, NOTHING, 'drift')).toBe('');
  });

  it.each(['cluster', 'api'])('keeps a vhost of %s in which another stack has a queue', async (oldOwner) => {
    const document = declareEachKind(`used by ${oldOwner}`);
    const queue = { ...NOTHING, queues: document.queues };
    await deploy(oldOwner, { ...document, queues: [], bindings: [] });
    await deploy('app', queue);
    await deploy(oldOwner);
    expect(await findDrift(queue)).toEqual([]);
    await deploy('app');
  });

  it('respects and takes over the record of an earlier release', async () => {
    const document = { ...NOTHING, users: [{ name: 'old', password: 'old', tags: [] }] };
    const value = JSON.stringify({ 'api-old': [{ path: ['users', 'old'] }] });
    await broker.api('PUT', 'global-parameters/cdktf_brokers_managed', JSON.stringify({ value }));
    for (const stack of ['cluster', 'api']) {
      await deploy(stack, document);
      expect(await deploy(stack)).toContain('is kept for another stack');
    }
    await deploy('api-old');
    await expectGone(document);
  });

  it('loses no record when stacks deploy in parallel', async () => {
    const stacks = ['api-a', 'api-b', 'api-c'];
    const withUsers = (...names: string[]) => ({
      ...NOTHING,
      users: names.map((name) => ({ name, password: name, tags: [] })),
    });
    await deploy('api-a', withUsers('common'));
    await Promise.all(stacks.map((stack) => deploy(stack, withUsers(stack, 'common'))));
    await Promise.all(stacks.map((stack) => deploy(stack)));
    await expectGone(withUsers(...stacks, 'common'));
  });

  it("rejects another stack's user with other values, and lets its owners change it", async () => {
    const [first, second] = [declareEachKind('twice'), declareEachKind('twice', 'second')];
    await deploy('app', first);
    for (const stack of ['app-2', 'cluster'])
      await expect(deploy(stack, second)).rejects.toThrow(
        /user twice is also declared by stack app .* differs in password/,
      );
    await deploy('cluster');
    expect(await findDrift(first)).toEqual([]);
    await deploy('api', first);
    expect(await deploy('app', second)).toContain('WARNING: user twice is also declared by stack api');
    expect(await deploy('api', first)).toContain('user twice was given another password');
    expect(await deploy('api', declareEachKind('twice', 'third'))).toContain(
      'WARNING: user "twice" is also declared by stack app',
    );
    for (const stack of ['api', 'app']) await deploy(stack);
  });

  it("leaves another stack's permission alone in a repair, and its user in an undo", async () => {
    for (const name of ['rabbitmq_import', 'rabbitmq_backup_plan'])
      await broker.copy({ [`/opt/brokers/bin/${name}`]: readErlang(name, sourceOf(`${name}.erl`)).text });
    await run(NODE, 'import', 'export', '/tmp/before.json');
    const document = declareEachKind('granted');
    await deploy('app', document);
    await run(NODE, 'import', 'restore', '/tmp/before.json', '0', 'undo');
    await deploy('cluster', { ...NOTHING, users: document.users, vhosts: document.vhosts }, 'repair');
    expect(await findDrift(document)).toEqual([]);
    for (const stack of ['cluster', 'app']) await deploy(stack);
  });

  it('tells a plan of drift, but not of unknown values or of changes in the code', async () => {
    const document = declareEachKind('plan');
    await deploy('app', document);
    const code = JSON.stringify(document)
      .replace('pässword', secretPlaceholder('password', 'json'))
      .replace('^a', `^${secretPlaceholder('pattern', 'uri')}`)
      .replace('"max-length":5', `"max-length":${UNKNOWN}`)
      .replace('订单', UNKNOWN);
    const changed = code.replace('"#"', '"new"').replace('"priority":0', '"priority":1');
    expect([await plan(code), await plan(changed, true)]).toEqual([[], []]);

    const control = (...args: string[]) =>
      run('/opt/brokers/bin/rabbitmq-cli', 'rabbitmqctl', '-p', 'plan', ...args);
    await control('delete_queue', 'plan');
    await control('set_policy', '--apply-to=queues', 'plan', '.', '{"max-length":5,"max-length-bytes":9}');
    expect(await plan(code)).toEqual([
      'binding of plan to plan by "#" in vhost plan is missing',
      'queue plan in vhost plan is missing',
      'policy plan in vhost plan differs in definition: max-length-bytes is 9, but the code declares unset',
    ]);
    expect(await plan(changed, true)).toEqual(['queue plan in vhost plan is missing']);
    await deploy('app', document, 'repair');
    expect(await plan(code)).toEqual([]);
    await deploy('app');
  });

  it('keeps a policy that protects messages when it is handed over, or its stack is destroyed', async () => {
    const { policies, users } = declareEachKind('bounded');
    const kept = {
      ...NOTHING,
      policies: policies.map((each) => ({ ...each, vhost: '/', definition: { overflow: 'reject-publish' } })),
      queues: [
        {
          vhost: '/',
          name: 'bounded',
          durable: true,
          auto_delete: false,
          arguments: { ...CLASSIC, 'x-max-length': 5 },
        },
      ],
    };
    await deploy('app', { ...kept, users });
    for (const stack of ['cluster', 'api']) {
      await deploy(stack, kept);
      await deploy(stack);
    }
    const planWith = (change: object) => plan(JSON.stringify({ ...kept, ...change }), true);
    const limit = (length: unknown) =>
      kept.queues.map((each) => ({ ...each, arguments: { ...CLASSIC, 'x-max-length': length } }));
    expect([await planWith({ policies: [] }), await planWith({ queues: limit(6) })]).toEqual([
      [expect.stringMatching(/^rejected\t.* would drop messages sooner/)],
      [expect.stringMatching(/^rejected\tqueue bounded .* 5 in the broker and 6 in the code/)],
    ]);
    const unnamed = kept.policies.map((each) => ({ ...each, name: UNKNOWN }));
    expect(await planWith({ policies: unnamed, queues: limit(UNKNOWN) })).toEqual([]);
    await expect(deploy('app')).rejects.toThrow('would drop messages sooner');
    expect(await deploy('app', NOTHING, 'destroy')).toContain('the policies of this stack are kept');
    expect(await findDrift(kept)).toEqual([]);
    await expectGone({ ...NOTHING, users });
  });
});
