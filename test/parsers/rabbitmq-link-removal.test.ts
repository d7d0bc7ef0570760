// Ends federation links in each way on a real broker, whose vhost `near` fetches from its vhost `far`.
import { eventually } from '../../scripts/command';
import { ADMINISTRATOR } from './rabbitmq-broker';
import { BIN, broker, call, clearRecords, deploy, findDrift, run, startBroker } from './rabbitmq-stacks';

const PLUGINS = '/etc/rabbitmq/enabled_plugins';
const WITH_PLUGIN = '[rabbitmq_management,rabbitmq_federation].';
const WITHOUT_PLUGIN = '[rabbitmq_management].';
const LOCAL = 'amqp:///far';
const OVER_TCP = `amqp://${ADMINISTRATOR.name}:${ADMINISTRATOR.password}@127.0.0.1/far`;
const VHOSTS = ['near', 'far'];
const EXCHANGES = ['events', 'audit'];

interface Links {
  /** The settings of each upstream. */
  readonly upstreams?: Readonly<Record<string, object>>;
  /** @default both exchanges */
  readonly pattern?: string;
  /** @default exchanges */
  readonly applyTo?: string;
}

function define({ upstreams = {}, pattern = '^(events|audit)$', applyTo = 'exchanges' }: Links): object {
  const inBoth = (items: readonly object[]): object[] =>
    VHOSTS.flatMap((vhost) => items.map((item) => ({ vhost, ...item })));
  const parameters = Object.entries(upstreams).map(([name, settings]) => ({
    vhost: 'near',
    component: 'federation-upstream',
    name,
    value: { 'resource-cleanup-mode': 'never', 'reconnect-delay': 1, ...settings },
  }));
  const definition = { 'federation-upstream-set': 'all' };
  const policy = { vhost: 'near', name: 'federated', pattern, 'apply-to': applyTo, priority: 0, definition };
  const durable = { durable: true, auto_delete: false, arguments: {} };
  return {
    vhosts: VHOSTS.map((name) => ({ name })),
    permissions: inBoth([{ user: ADMINISTRATOR.name, configure: '.*', write: '.*', read: '.*' }]),
    exchanges: inBoth(EXCHANGES.map((name) => ({ name, type: 'fanout', ...durable }))),
    queues: inBoth([{ name: 'copies', ...durable }]),
    bindings: inBoth(
      EXCHANGES.map((source) => ({
        source,
        destination: 'copies',
        destination_type: 'queue',
        routing_key: '',
        arguments: {},
      })),
    ),
    parameters,
    policies: parameters.length === 0 ? [] : [policy],
  };
}

async function evaluate(expression: string): Promise<string> {
  return (await run(`${BIN}/rabbitmq-eval`, `${expression}.`)).trim();
}

/** Lists what links have at the upstream, without the name of the cluster. */
async function listLeftovers(kind = 'queues'): Promise<string[]> {
  const names = (await call('GET', `${kind}/far?disable_stats=true`)).map(({ name }) => String(name));
  return names.flatMap((name) => /^federation: (\w+)/.exec(name)?.[1] ?? []).sort();
}

async function publish(count: number): Promise<void> {
  const message = {
    properties: { delivery_mode: 2 },
    routing_key: '',
    payload: 'x',
    payload_encoding: 'string',
  };
  for (let sent = 0; sent < count; sent++) await call('POST', 'exchanges/far/events/publish', message);
}

async function awaitCopies(vhost: string, count: number): Promise<void> {
  const queue = `element(2, rabbit_amqqueue:lookup(rabbit_misc:r(<<"${vhost}">>, queue, <<"copies">>)))`;
  await eventually('the copies', 30, async () => {
    expect(await evaluate(`element(2, rabbit_amqqueue:stat(${queue}))`)).toBe(String(count));
    return true;
  });
}

async function link(links: Links, count = 2): Promise<void> {
  await deploy('cluster', define(links));
  await eventually('the links', 30, async () => {
    expect(
      (await call('GET', 'bindings/far')).filter(({ destination_type: to }) => to === 'exchange'),
    ).toHaveLength(count);
    return true;
  });
}

/** Runs the check of a roll-out. Resolves to its objection. */
async function check(links: Links, plugins = WITH_PLUGIN): Promise<string> {
  await broker.copy({
    '/tmp/new/etc/rabbitmq/definitions.json': JSON.stringify(define(links)),
    [`/tmp/new${PLUGINS}`]: plugins,
  });
  return (await broker.exec(`${BIN}/rabbitmq-definitions-check`, '/tmp/new')).stderr;
}

async function deliver(plugins: string): Promise<void> {
  await broker.copy({
    [PLUGINS]: plugins,
    [`/etc/brokers/delivered${PLUGINS}`]: plugins,
    '/run/brokers/unapplied': `reload ${PLUGINS}\n`,
  });
}

async function rollOut(links: Links, plugins = WITH_PLUGIN): Promise<string> {
  expect(await check(links, plugins)).toBe('');
  await run(`${BIN}/rabbitmq-kept-plugins`, 'remember');
  await deliver(plugins);
  return `${await deploy('cluster', define(links), 'reload')}\n${await deploy('cluster', define(links))}`;
}

/** Ends the links without cleaning up, as earlier releases did. */
async function abandon(): Promise<void> {
  await call('DELETE', 'policies/near/federated');
  await call('DELETE', 'parameters/federation-upstream/near/up');
}

function setLinks(state: 'suspend' | 'resume'): Promise<string> {
  return evaluate(`[sys:${state}(Pid) || Pid <- processes(),
    {rabbit_federation_exchange_link, _, _} <- [proc_lib:translate_initial_call(Pid)]]`);
}

async function hasPlugin(): Promise<boolean> {
  return (await evaluate('lists:member(rabbitmq_federation, rabbit_plugins:active())')) === 'true';
}

describe.each(['3.10', '4.0', '4.3'])('RabbitMQ %s', (series) => {
  const type = series === '3.10' ? {} : { 'queue-type': 'quorum' };
  const up = { uri: OVER_TCP, ...type };

  beforeAll(() => startBroker(series));
  afterAll(() => broker.remove());
  beforeEach(async () => {
    await deliver(WITH_PLUGIN);
    await evaluate(`rabbit_plugins:ensure("${PLUGINS}")`);
    for (const vhost of VHOSTS) await broker.api('DELETE', `vhosts/${vhost}`);
    await clearRecords();
  });

  it.each([LOCAL, OVER_TCP])('removes the last upstream %#, and then the plugin', async (uri) => {
    await link({ upstreams: { up: { uri, ...type } } });
    await publish(3);
    expect(await rollOut({}, WITHOUT_PLUGIN)).toMatch(/deleted the empty queue[^]*disabled plugin/);
    await publish(3);
    await awaitCopies('near', 3);
    await awaitCopies('far', 6);
    expect([await listLeftovers(), await listLeftovers('exchanges'), await hasPlugin()]).toEqual([
      [],
      [],
      false,
    ]);
    expect(await findDrift('cluster', define({}))).toMatchObject({ revertible: [], kept: [] });
  });

  it('ends only the link of a removed upstream, or of an exchange that leaves the policy', async () => {
    const pattern = '^events$';
    await link({ upstreams: { up, other: { ...up, exchange: 'amq.fanout' } } }, 4);
    await rollOut({ upstreams: { up } });
    expect(await listLeftovers()).toEqual(['audit', 'events']);
    await rollOut({ upstreams: { up }, pattern });
    expect(await listLeftovers()).toEqual(['events']);
  });

  it('compares the broker with the code while a link deletes an exchange', async () => {
    await deploy('cluster', define({}));
    const marker = '<<"far">>, <<"exchange-delete-in-progress">>, <<"x">>';
    await evaluate(`ok = rabbit_runtime_parameters:set(${marker}, true, <<"link">>),
      timer:apply_after(3000, rabbit_runtime_parameters, clear, [${marker}, <<"link">>])`);
    expect((await findDrift('cluster', define({}))).revertible).toEqual([]);
  });

  it('keeps the queues of an upstream that gets another name', async () => {
    await link({ upstreams: { up } });
    expect(await rollOut({ upstreams: { renamed: up } })).not.toContain('queue');
    await publish(1);
    await awaitCopies('near', 1);
  });

  it('stops for the messages of a link that hangs, until they are dropped', async () => {
    await link({ upstreams: { up } });
    await setLinks('suspend');
    await publish(5);
    const objection = await check({});
    expect(objection).toMatch(
      /cannot be removed while its queue "federation: events .* has messages \([1-5]\)/,
    );
    await setLinks('resume');
    await run('sh', '-c', objection.replace(/^.*?(?=rabbitmqctl)/, `${BIN}/rabbitmq-cli `));
    await rollOut({});
    expect(await listLeftovers()).toEqual([]);
  });

  it('removes an upstream that does not answer, and says what is left there', async () => {
    await deploy('cluster', define({ upstreams: { up: { uri: 'amqp://link:hush@127.0.0.1:1/far' } } }));
    const output = await rollOut({});
    expect(output).toContain('is kept, since that upstream does not answer');
    expect(output).not.toContain('hush');
  });

  it('leaves the messages of a federated queue at its upstream', async () => {
    await deploy('cluster', define({ upstreams: { up }, pattern: '^copies$', applyTo: 'queues' }));
    await publish(3);
    await rollOut({}, WITHOUT_PLUGIN);
    await awaitCopies('far', 3);
    expect(await hasPlugin()).toBe(false);
  });

  it.each([WITH_PLUGIN, WITHOUT_PLUGIN])(
    'reports and unbinds what an earlier removal has left %#',
    async (plugins) => {
      await link({ upstreams: { up } });
      await abandon();
      await publish(2);
      await deliver(plugins);
      await evaluate(`rabbit_plugins:ensure("${PLUGINS}")`);
      const { revertible } = await findDrift('cluster', define({}));
      expect(revertible.map(({ kind }) => kind)).toEqual(['durability', 'durability']);
      await rollOut({}, plugins);
      await publish(1);
      await awaitCopies('far', 3);
      expect([await listLeftovers(), await listLeftovers('exchanges')]).toEqual([['events'], []]);
      expect(await findDrift('cluster', define({}))).toMatchObject({
        revertible: [],
        kept: [{ running: 'holding 2 messages' }],
      });
    },
  );

  it("leaves the queue of another cluster's link that is down, and warns of it", async () => {
    await deploy('cluster', define({}));
    const name = 'federation: events -> elsewhere';
    const purpose = { 'x-internal-purpose': 'federation' };
    const resource = (kind: string, suffix = ''): string =>
      `rabbit_misc:r(<<"far">>, ${kind}, <<"${name}${suffix}">>)`;
    await call('PUT', `queues/far/${encodeURIComponent(name)}`, { durable: true, arguments: purpose });
    await evaluate(`rabbit_exchange:declare(${resource('exchange', ' A')}, 'x-federation-upstream', true, true, true,
      [{<<"x-max-hops">>, long, 1}], <<"link">>),
      [ok = rabbit_binding:add({binding, From, <<>>, To, []}, <<"link">>) || {From, To} <- [
        {rabbit_misc:r(<<"far">>, exchange, <<"events">>), ${resource('exchange', ' A')}},
        {${resource('exchange', ' A')}, ${resource('queue')}}]]`);
    await rollOut({});
    await publish(2);
    expect(await run(`${BIN}/rabbitmq-node`, 'link-queues')).toContain(`"${name}" in vhost far (2 messages)`);
    expect(await check({}, WITHOUT_PLUGIN)).toContain('has messages (2)');
  });
});
