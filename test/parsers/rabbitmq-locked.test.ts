// Locks a user out by hand on a real broker, and deploys it again in each of the three ways.
import { Connection } from 'rabbitmq-client';
import { sourceOf } from '../../lib/core/node/script';
import { hasOtherPassword } from '../../lib/rabbitmq/agent/drift';
import { readAccess, toDocument } from '../../lib/rabbitmq/agent/user-access';
import { parseWithoutValues } from '../../lib/rabbitmq/agent/secrets';
import { vhostDefinition } from '../../lib/rabbitmq/declarations/vhost';
import { readErlang } from '../../lib/rabbitmq/service/node-scripts';
import { UNKNOWN } from '../../lib/rollout/agent/request';
import { Access, DECLARED, LOCKED_CASES, toUserAccess, withHash } from '../decisions/rabbitmq-locked-cases';
import { ADMINISTRATOR } from './rabbitmq-broker';
import {
  BIN,
  broker,
  call,
  clearRecords,
  deploy,
  findDrift,
  listRecords,
  run,
  Stack,
  STACKS,
  startBroker,
} from './rabbitmq-stacks';

const ALL = { configure: '.*', write: '.*', read: '.*' };
const ROTATED = { password: 'hush new@' };
const PLUGINS = '/etc/rabbitmq/enabled_plugins';
const DELETED = 'clerk was deleted';
const [ROTATE, RESTORE] = [true, false].map((isRotation) => ({ names: ['clerk'], isRotation }));

/** The first user of a cluster is its administrator, which is `boss` here. */
function define(changes: Partial<Access> = {}, ...others: string[]): ReturnType<typeof toDocument> {
  const users = ['boss', ...others].map((name) => toUserAccess(DECLARED, name));
  return toDocument([...users, toUserAccess({ ...DECLARED, ...changes })]);
}

async function setByHand(byHand: Partial<Access> | 'deleted'): Promise<void> {
  await broker.api('DELETE', 'users/clerk');
  if (byHand !== 'deleted')
    await call('POST', 'definitions', toDocument([withHash(toUserAccess({ ...DECLARED, ...byHand }))]));
}

async function expectUser(expected: Partial<Access> | 'deleted'): Promise<void> {
  const running = (await readAccess(({ path }) => call('GET', path.join('/'))))?.users.get('clerk');
  if (running === undefined || expected === 'deleted') {
    expect(running ?? 'deleted').toBe(expected);
    return;
  }
  const { user, permissions, topics } = toUserAccess({ ...DECLARED, ...expected });
  const normalise = (value: unknown): unknown => JSON.parse(JSON.stringify(value).replaceAll('"^$"', '""'));
  const byExchange = (list: typeof topics) => Object.fromEntries(list.map((each) => [each.exchange, each]));
  expect(
    normalise([running.user.tags, running.user.limits, running.permissions, byExchange(running.topics)]),
  ).toEqual(normalise([user.tags, user.limits, permissions, byExchange(topics)]));
  if (user.password === '') expect(running.user.password_hash).toBe('');
  else expect(hasOtherPassword(user, running.user)).toBe(false);
}

async function listLocked(
  stack: Stack,
  document: object = define(),
  action = 'drift',
): Promise<readonly string[]> {
  const { revertible, locked } = await findDrift(stack, document, action);
  expect(revertible).toEqual([]);
  return locked.map(({ user, change }) => `${user} ${change}`);
}

async function logIn(username: string): Promise<Connection> {
  const connection = new Connection({ hostname: broker.address, username, password: DECLARED.password });
  connection.on('error', () => undefined);
  await connection.onConnect(10_000);
  return connection;
}

async function reset(): Promise<void> {
  await clearRecords();
  await broker.copy({ '/etc/rabbitmq/definitions.json': '{}' });
  for (const name of ['boss', 'clerk', 'other']) await broker.api('DELETE', `users/${name}`);
}

describe.each(['3.10', '4.3'])('RabbitMQ %s', (series) => {
  beforeAll(async () => {
    await startBroker(series);
    await broker.copy({ '/etc/brokers/amqp-port': '5672\n' });
  });
  afterAll(() => broker.remove());
  beforeEach(reset);

  describe.each(STACKS)('the stack %s', (stack) => {
    // A stack with `declareIn` decides with the same module as the cluster's.
    const cases = Object.entries(LOCKED_CASES);
    it.each(stack === 'app' ? cases.slice(-2) : cases)('%s', async (_, [byHand, change]) => {
      await deploy(stack, define());
      await setByHand(byHand);
      const output = await deploy(stack, define({}, 'other'), 'repair');
      await expectUser(change === '' ? {} : byHand);
      expect(output).not.toContain('hush');
      expect(await listLocked(stack, define({}, 'other'))).toEqual(change === '' ? [] : [`clerk ${change}`]);
      if (change === '') return;
      await deploy(stack, define({}, 'other'), 'repair', RESTORE);
      await expectUser({});
    });

    it.each<Partial<Access> | 'deleted'>(['deleted', { permission: [] }])(
      'keeps a user locked out whose declaration changes, or returns after its removal: %j',
      async (byHand) => {
        await deploy(stack, define());
        await setByHand(byHand);
        for (const change of [{ permission: [] }, { tags: [], permission: ['.*', '.*', '.*'] }])
          await deploy(stack, define(change), stack === 'cluster' ? 'reload' : 'declare');
        await expectUser(byHand);
        await deploy(stack, toDocument([toUserAccess(DECLARED, 'boss')]));
        await deploy(stack, define());
        expect(await listLocked(stack)).toEqual([DELETED]);
        await deploy(stack, define(ROTATED));
        await expectUser(ROTATED);
      },
    );

    it('closes the connections of a user with a new password, and no others', async () => {
      await deploy(stack, define({}, 'other'));
      const [clerk, other] = await Promise.all([logIn('clerk'), logIn('other')]);
      await deploy(stack, define({ tags: [] }, 'other'));
      expect(clerk.ready).toBe(true);
      await deploy(stack, define(ROTATED, 'other'), stack === 'cluster' ? 'reload' : 'declare');
      await expect.poll(() => clerk.ready, { timeout: 10_000 }).toBe(false);
      expect(other.ready).toBe(true);
      for (const each of [clerk, other]) each.unsafeDestroy();
    });

    it('ends the restrictions of a user with its new password', async () => {
      await deploy(stack, define());
      await setByHand({ limits: { 'max-connections': 0 }, permission: [] });
      await deploy(stack, define(ROTATED));
      await expectUser(ROTATED);
    });

    it('rotates one user and the URIs with its password, and reverts nothing else', async () => {
      const upstream = (password: string, hops: number) => ({
        vhost: '/',
        component: 'federation-upstream',
        name: 'up',
        value: { uri: `amqp://clerk:${encodeURIComponent(password)}@localhost`, 'max-hops': hops },
      });
      const defineAll = ({ password }: typeof ROTATED) => ({
        ...define({ password }, 'other'),
        parameters: [upstream(password, 2)],
      });
      await deploy(stack, defineAll(DECLARED));
      await setByHand('deleted');
      await call('DELETE', 'users/other');
      await call('PUT', 'permissions/%2F/boss', ALL);
      await call('POST', 'definitions', { parameters: [upstream(DECLARED.password, 1)] });
      for (const action of [stack === 'cluster' ? 'reload' : 'repair', 'declare'])
        await deploy(stack, defineAll(ROTATED), action, ROTATE);
      await expectUser(ROTATED);
      expect(await call('GET', 'parameters/federation-upstream')).toEqual([upstream(ROTATED.password, 1)]);
      const { revertible, locked } = await findDrift(stack, defineAll(ROTATED));
      expect([revertible.length, locked]).toMatchObject([2, [{ user: 'other' }]]);
      await deploy(stack, define());
    });

    it('applies the old password after a failed import of a new one', async () => {
      await deploy(stack, define());
      const policies = [
        { vhost: '/', name: 'bad', pattern: '.', 'apply-to': 'all', priority: 0, definition: { unknown: 1 } },
      ];
      await expect(deploy(stack, { ...define(ROTATED), policies })).rejects.toThrow('unknown');
      await deploy(stack, define());
      await expectUser({});
    });

    it('creates a deleted vhost with its permissions', async () => {
      const own = define();
      const permissions = [
        ...own.permissions,
        ...['clerk', ADMINISTRATOR.name].map((user) => ({ user, vhost: 'shop', ...ALL })),
      ];
      const document = { ...own, vhosts: [vhostDefinition('test', 'shop', {})], permissions };
      await deploy(stack, document);
      await call('DELETE', 'vhosts/shop');
      await deploy(stack, document, 'repair');
      expect(await listLocked(stack, document)).toEqual([]);
      await call('DELETE', 'vhosts/shop');
    });

    it.each([
      ['deleted', DELETED],
      [{ password: 'hush-hand' }, 'clerk was given another password'],
      [{ permission: ['^$', '^$', '^$'] }, 'clerk was left without any permission'],
    ] as const)('keeps a user locked that an earlier release has deployed: %j', async (byHand, line) => {
      await deploy(stack, define());
      await clearRecords('users');
      await setByHand(byHand);
      await deploy(stack, define({}, 'other'));
      expect(await listLocked(stack, define({}, 'other'))).toEqual([line]);
    });

    it('creates all users on a broker that starts empty, and leaves no record of none', async () => {
      await deploy(stack, define());
      await reset();
      await deploy(stack, define());
      await expectUser({});
      await deploy(stack, toDocument([]));
      expect(await listRecords('users')).toEqual([]);
    });
  });

  it('reports a topic permission that was added by hand, which a repair removes', async () => {
    const document = { ...define(), vhosts: [{ name: '/' }] };
    await deploy('cluster', document);
    await setByHand({ topics: { ...DECLARED.topics, 'amq.rabbitmq.trace': '^$' } });
    expect((await findDrift('cluster', document)).revertible).toMatchObject([
      { text: expect.stringMatching(/amq.rabbitmq.trace.* is not declared/) as string },
    ]);
    await deploy('cluster', document, 'repair');
    await expectUser({});
  });

  it('keeps the lock-outs in a record of 0.7.0', async () => {
    await deploy('cluster', define({}, 'other'));
    await broker.evaluate(`fun(_) ->
      {Id, Cookie, Users} = binary_to_term(base64:decode(rabbit_runtime_parameters:value_global(cdktf_brokers_users))),
      Old = maps:map(fun(Name, User) -> (maps:with([password, salt], User))#{items => #{
        {<<"users">>, #{<<"name">> => Name}} => 1, {<<"permissions">>, #{<<"user">> => Name, <<"vhost">> => <<"/">>}} => 2}}
      end, Users),
      ok = rabbit_runtime_parameters:set_global(cdktf_brokers_users, base64:encode(term_to_binary({Id, Cookie, Old})), <<"test">>), ""
    end`);
    await setByHand({ permission: [] });
    await call('DELETE', 'users/other');
    for (const change of [{ permission: [] }, {}]) await deploy('cluster', define(change, 'other'));
    expect(await listLocked('cluster', define({}, 'other'))).toEqual([
      'clerk was left without any permission',
      'other was deleted',
    ]);
  });

  it('applies a wider permission in the first deploy after an upgrade', async () => {
    const wider = { permission: ['.*', '.*', '.*'] };
    await deploy('cluster', define());
    await clearRecords('users');
    await run(`${BIN}/rabbitmq-remember`);
    await deploy('cluster', define(wider));
    await expectUser(wider);
  });

  it.each(['cluster', 'app'] as const)('%s tells a new password from a new cookie', async (stack) => {
    await deploy(stack, define({}, 'other'));
    await call('DELETE', 'users/other');
    await call('PUT', 'users/boss', { password: 'hush-hand', tags: 'monitoring' });
    // A record with the digests of another cookie.
    await broker.evaluate(`fun(_) ->
      Name = ${stack === 'app' ? 'cdktf_brokers_users_app' : 'cdktf_brokers_users'},
      {Id, Cookie, Users} = binary_to_term(base64:decode(rabbit_runtime_parameters:value_global(Name))),
      Old = {Id, Cookie + 1, maps:map(fun(_, #{password := Digest} = User) -> User#{password := Digest + 1} end, Users)},
      ok = rabbit_runtime_parameters:set_global(Name, base64:encode(term_to_binary(Old)), <<"test">>), ""
    end`);
    await deploy(stack, define(ROTATED, 'other'));
    await expectUser(ROTATED);
    expect(await listLocked(stack, define(ROTATED, 'other'))).toEqual([
      'boss was given another password',
      'other was deleted',
    ]);
  });

  it('keeps the administrator deleted when a stack adds a vhost', async () => {
    const grant = (vhost: string) => ({
      vhosts: [{ name: vhost }],
      permissions: [{ user: 'boss', vhost, ...ALL }],
    });
    await deploy('cluster', define());
    await call('DELETE', 'users/boss');
    const [own, added] = [define(), grant('one')];
    const document = { ...own, ...added, permissions: [...own.permissions, ...added.permissions] };
    await deploy('cluster', document);
    await deploy('app', grant('two'));
    expect([await listLocked('cluster', document), await listLocked('app', grant('two'))]).toEqual([
      ['boss was deleted'],
      ['boss was deleted'],
    ]);
  });

  it('tells a plan of a locked user, which is nothing to apply', async () => {
    await deploy('app', define());
    const plan = (change: Partial<Access>) =>
      listLocked('app', parseWithoutValues(JSON.stringify(define(change))), 'plan');
    const unknown = { topics: { [UNKNOWN]: '^eu' } };
    expect([await plan({}), await plan(unknown)]).toEqual([[], []]);
    await setByHand('deleted');
    expect([await plan({}), await plan(unknown)]).toEqual([[DELETED], [DELETED]]);
  });

  it('leaves a user deleted when a node rejoins, and when a backup has more permissions for it', async () => {
    for (const name of ['rabbitmq_import', 'rabbitmq_backup_plan'])
      await broker.copy({ [`${BIN}/${name}`]: readErlang(name, sourceOf(`${name}.erl`)).text });
    await deploy('cluster', define());
    await setByHand({ topics: { 'amq.rabbitmq.trace': '^$' } });
    await run(`${BIN}/rabbitmq-node`, 'import', 'export', '/tmp/saved.json');
    await setByHand('deleted');
    await run(`${BIN}/rabbitmq-node`, 'import', 'restore', '/tmp/saved.json', '0');
    await run(`${BIN}/rabbitmq-node`, 'rejoin');
    await expectUser('deleted');
  });

  it.each([
    ['keeps federation that was enabled by hand while an upstream exists', '[rabbitmq_management].', true],
    [
      'disables federation that was removed from the code',
      '[rabbitmq_management,rabbitmq_federation].',
      false,
    ],
  ])('%s', async (_, before, isKept) => {
    const deliver = async (text: string): Promise<void> => {
      await broker.copy({ [`/etc/brokers/delivered${PLUGINS}`]: text });
    };
    const isActive = async (): Promise<boolean> =>
      (await run(`${BIN}/rabbitmq-eval`, 'rabbit_plugins:active().')).includes('rabbitmq_federation');
    await run(`${BIN}/rabbitmq-cli`, 'rabbitmq-plugins', 'enable', 'rabbitmq_federation');
    await call('PUT', 'parameters/federation-upstream/%2F/-far', { value: { uri: 'amqp://localhost' } });
    await deliver(before);
    await run(`${BIN}/rabbitmq-kept-plugins`, 'remember');
    await deliver('[rabbitmq_management].');
    await broker.copy({
      [PLUGINS]: '[rabbitmq_management].',
      '/run/brokers/unapplied': `reload ${PLUGINS}\n`,
    });
    for (const action of ['reload', 'declare']) await deploy('cluster', define(), action);
    const { kept } = await findDrift('cluster', define());
    expect([await isActive(), kept.map(({ code }) => code)]).toEqual([
      isKept,
      isKept ? ["addPlugin('rabbitmq_federation')"] : [],
    ]);
    for (const { revertCommand } of kept)
      await run('sh', '-c', revertCommand.replace(/^.*?(?=rabbitmqctl)/, `${BIN}/rabbitmq-cli `));
    await deploy('cluster', define(), 'repair');
    expect(await isActive()).toBe(false);
  });
});
