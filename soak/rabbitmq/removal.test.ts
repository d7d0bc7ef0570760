import { once } from 'node:events';
import { eventually, must } from '../../scripts/command';
import { accessOf, ROW } from '../../test/e2e/contract/rabbitmq';
import { evaluate } from '../../test/e2e/support/broker';
import { open } from '../../test/e2e/traffic/rabbitmq';
import { provideSeries } from '../../test/e2e/support/test-images';
import { STAYS } from '../../test/e2e/life-cycle/removal';
import { RemovalCase } from '../support/removal-case';

const SUBNET = '172.31.106.0/24';
const PRODUCT = { product: 'rabbitmq', subnet: SUBNET } as const;

/** Lists the values of `key` among the exported items of `kind`. */
async function exported(container: string, kind: string, key = 'name'): Promise<readonly string[]> {
  const items = `maps:get(${kind}, rabbit_definitions:all_definitions())`;
  const pairs = 'rabbit_data_coercion:to_proplist(Item)';
  const values = `[Value || Item <- ${items}, {Key, Value} <- ${pairs}, Key =:= <<"${key}">> orelse Key =:= ${key}]`;
  const told = await evaluate(container, `[rabbit_data_coercion:to_binary(Each) || Each <- ${values}].`);
  return [...told.matchAll(/<<(?:"(.*?)")?>>/g)].map(([, name = '']) => name).sort();
}

describe.each(['4.3', '3.10'])('one broker of %s', (series) => {
  const broker = new RemovalCase({ ...PRODUCT, prefix: 'e2e-removal-rabbit', series });
  const host = broker.container('1');

  beforeAll(async () => broker.begin({ rabbitmq: await provideSeries(series) }));
  afterAll(() => broker.remove());

  it('is as declared after its deploy', async () => {
    const { code, output } = await broker.brokers('status', '--verbose');
    expect(code, output).toBe(0);
  });

  it('rejects a changed queue argument before any change, and names the fix', async () => {
    expect(await broker.errorOf({ maxLength: 1000, whole: false })).toContain(
      'queue orders in vhost / has x-max-length 5 in the broker and 1000 in the code, which cannot change in ' +
        'place: declare it as it is, or give it a new name',
    );
    expect(await exported(host, 'users')).toContain('leaver');
    expect(await broker.errorOf({ maxLength: 2 })).toContain('declare it as it is and set that by a policy');
  });

  it('removes what was removed from the code, ends its access, and leaves what it never declared', async () => {
    await evaluate(
      host,
      `rabbit_auth_backend_internal:add_user(<<"stranger">>, <<"s">>, <<"night">>),
       rabbit_policy:parse_set(<<"/">>, <<"own">>, <<"^own">>, <<"{\\"max-length\\":1}">>, "0", <<"all">>, none).`,
    );
    const connections = await Promise.all(
      ['leaver', 'app', 'administrator'].map(async (user) => {
        const connection = open(accessOf(await broker.loginOf(user)), 30_000);
        await once(connection, 'connection');
        const seen = { user, connection, closed: false };
        connection.on('error', () => (seen.closed = true));
        return seen;
      }),
    );
    const told = await broker.outputOf({ whole: false, maxLength: 5 });
    for (const { connection } of connections) connection.unsafeDestroy();

    expect(connections.filter(({ closed }) => closed).map(({ user }) => user)).toEqual(['leaver', 'app']);
    expect(await ROW.errorOf(await broker.loginOf('leaver'))).toMatch(ROW.wrongPassword);
    expect(await exported(host, 'users')).toEqual(['administrator', 'app', 'stranger']);
    expect(await exported(host, 'policies')).toEqual(['own']);
    expect(await exported(host, 'bindings', 'routing_key')).toEqual(['new']);
    expect(await exported(host, 'parameters')).toEqual([]);
    expect(await exported(host, 'global_parameters')).not.toContain('colour');
    expect(await exported(host, 'queues')).toEqual(['kept', 'log', 'orders']);
    expect(await exported(host, 'exchanges')).not.toContain('doomed');
    expect(await exported(host, 'vhosts')).toEqual(['/']);
    for (const line of ['removed user leaver', 'deleted queue doomed in vhost /', `kept in vhost / ${STAYS}`])
      expect(told).toContain(line);
    expect(await broker.command('status')).toMatchObject({ code: 0 });
  });

  it('revokes a manually granted permission in a repair, and reports what it cannot fix', async () => {
    await broker.outputOf({ whole: true });
    await evaluate(
      host,
      `rabbit_auth_backend_internal:set_permissions(<<"app">>, <<"doomed">>, <<>>, <<>>, <<".*">>, <<"night">>),
       rabbit_auth_backend_internal:change_password(<<"app">>, <<"guessable">>, <<"night">>),
       Name = {resource, <<"/">>, exchange, <<"doomed">>}, rabbit_exchange:delete(Name, false, <<"night">>),
       rabbit_exchange:declare(Name, fanout, true, false, false, [], <<"night">>), ok.`,
    );
    const status = await broker.brokers('status', '--verbose');
    expect(status.output).toContain('differs: permission of user app in vhost doomed is not declared');
    expect(status.output).toContain('differs: user app differs in password');
    const { code, output } = await broker.command('repair');
    expect(output).toMatch(/still differs:\n {2}exchange doomed in vhost \/ has type "fanout".*\n$/);
    expect(code).toBe(1);
    expect(await ROW.errorOf(await broker.loginOf('app'))).toBe(undefined);
  });
});

describe('three brokers', () => {
  const cluster = new RemovalCase({ ...PRODUCT, prefix: 'e2e-removal-three', hosts: 3 });
  const [first = '', , third = ''] = ['1', '2', '3'].map((number) => cluster.container(number));

  beforeAll(() => cluster.begin());
  afterAll(() => cluster.remove());

  it('keep a user removed when a deploy is killed, and when a host with the previous file starts', async () => {
    cluster.change({ whole: false });
    await cluster.deployUntil(/-1: reloaded/);
    expect(await exported(first, 'users')).not.toContain('leaver');
    expect(await exported(first, 'queues')).toContain('doomed');
    expect(await cluster.fails('repair')).toContain('Deploy first');

    await must('docker', 'restart', third);
    await eventually('the host serves', 120, () =>
      must('docker', 'exec', third, '/opt/brokers/bin/rabbitmq-ready').then(() => true),
    );
    expect(await exported(first, 'users')).not.toContain('leaver');

    expect(await cluster.outputOf({})).toContain('removed user leaver');
    expect(await exported(third, 'queues')).toEqual(['kept', 'log', 'orders']);
  });
});
