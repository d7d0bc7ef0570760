import * as fc from 'fast-check';
import { exactPattern } from '../../lib/core/model/text/regular-expression';
import { renderAdvancedConfig } from '../../lib/rabbitmq/config/advanced-config';
import { renderDefinitions } from '../../lib/rabbitmq/config/definitions';
import { parseSetting, renderExtraConf } from '../../lib/rabbitmq/config/extra-conf';
import {
  DEFINITIONS_PATH,
  renderPeerDiscovery,
  renderRabbitMqConf,
} from '../../lib/rabbitmq/config/rabbitmq-conf';
import { DefinitionsBuilder } from '../../lib/rabbitmq/declarations/definitions-builder';
import { patternProblem } from '../../lib/rabbitmq/declarations/pattern';
import { rabbitMqPorts } from '../../lib/rabbitmq/listeners/ports';
import { nodeConfigurationFiles } from '../../lib/rabbitmq/service/node-configuration';
import { RabbitMqPlugin, resolvePlugins, withRequired } from '../../lib/rabbitmq/service/plugins';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { engineImages } from '../../scripts/engine-images';
import { anyPeerDiscovery, anyRabbitMqConf, TYPICAL } from '../rabbitmq/config/rabbitmq-confs';
import { anyPattern, BROKEN, DEEP } from '../rabbitmq/declarations/patterns';
import { ADMINISTRATOR as SECRETS, anyTopology, declare, shop } from '../rabbitmq/declarations/topologies';
import { ADMINISTRATOR, Broker, PUBLISH_API } from './rabbitmq-broker';
import { CONFIGURATION, ERLANG_TERMS, forEachFile, LINE, PATTERN } from './rabbitmq-readers';

const HOST = 'broker-1';
/** All the characters that are special in JSON, shells and configuration files. */
const ODD_PASSWORD = 'q"uo\\te ü€😀 \' $ ${x} %{y} #';
const { rabbitmqVersion } = engineImages();
const VERSION = RabbitMqVersion.of(rabbitmqVersion);
const PLUGINS = resolvePlugins('test', VERSION, [
  'rabbitmq_consistent_hash_exchange',
  'rabbitmq_event_exchange',
  'rabbitmq_random_exchange',
  'rabbitmq_shovel_prometheus',
  'rabbitmq_stream_management',
  'rabbitmq_web_mqtt_examples',
  'rabbitmq_web_stomp_examples',
]);
const EXTRA = [
  '# one more',
  "product.name = 'a # b'",
  'event_exchange.vhost = shop',
  'distribution.listener.port_range.min = 25700',
  'distribution.listener.port_range.max = 25710',
  'listeners.tcp.more = 5673',
  'mqtt.listeners.tcp.local = 127.0.0.1:1900',
  'stomp.listeners.tcp = none',
  'stream.listeners.tcp.default = 5600',
  'stream.replication.port_range.min = 6100',
  'stream.replication.port_range.max = 6200',
  'web_stomp.tcp.port = 15600',
];

/** A binding from the exchange that a plugin creates, in the vhost that a line of `EXTRA` configures. */
const EVENTS = {
  vhost: 'shop',
  source: 'amq.rabbitmq.event',
  destination: 'orders.urgent',
  routingKey: 'user.#',
};

/** Replaces the secret placeholders, as `install-files` does. */
function withPasswords(definitions: string): string {
  const inner = (password: string): string => JSON.stringify(password).slice(1, -1);
  return definitions
    .replace(`@@secret-json:${SECRETS.passwordSecretName}@@`, inner(ADMINISTRATOR.password))
    .replaceAll(/@@secret-json:[a-z0-9-]+@@/g, () => inner(ODD_PASSWORD));
}

describe('a real broker', () => {
  let broker: Broker;

  beforeAll(async () => {
    const files = nodeConfigurationFiles('test', {
      version: VERSION,
      plugins: PLUGINS,
      clusterName: 'orders',
      nodes: [HOST],
      nodeType: 'disc',
      memoryMiB: 1024,
      heartbeatSeconds: 33,
      extraLines: EXTRA,
    });
    const definitions = shop(
      new DefinitionsBuilder(VERSION, { nodes: 3, plugins: PLUGINS, extraLines: EXTRA }),
    );
    definitions.addBinding(EVENTS);
    const contents = {
      ...Object.fromEntries(files.map(({ path, text }) => [path, text])),
      [DEFINITIONS_PATH]: withPasswords(renderDefinitions(definitions.toDocument(SECRETS))),
    };
    broker = await Broker.start(HOST, contents, [PUBLISH_API]);
  });
  afterAll(() => broker.remove());

  it('counts its messages, whatever files the image has', async () => {
    expect(JSON.parse(await broker.overview())).toHaveProperty('queue_totals');
  });

  /** Runs `check` on the broker, and returns its result for each of `texts`. */
  async function ask(check: string, texts: readonly string[]): Promise<readonly string[]> {
    const files = texts.map((text, index) => [String(index).padStart(5, '0'), text]);
    const out = await broker.evaluate(
      forEachFile(check),
      Object.fromEntries(files) as Record<string, string>,
    );
    return out.trimEnd().split('\n');
  }

  /** Configurations that the broker rejects, with its error. */
  async function complaints(check: string, texts: readonly string[]): Promise<readonly string[]> {
    const answers = await ask(check, texts);
    expect(answers).toHaveLength(texts.length);
    return texts.flatMap((text, index) =>
      answers[index] === 'ok' ? [] : [`${answers[index] ?? ''}\n${text}`],
    );
  }

  async function queueOf(vhost: string, name: string): Promise<unknown> {
    const path = `queues/${encodeURIComponent(vhost)}/${encodeURIComponent(name)}`;
    return JSON.parse((await broker.api('GET', path)).text);
  }

  it("boots with the rendered files, the user's own lines included", async () => {
    const settings = await broker.evaluate(`fun(_) ->
      Environment = [application:get_env(rabbit, Key, none) || Key <- [heartbeat, quorum_cluster_size, product_name]],
      io_lib:format("~0tp", [Environment ++ [rabbit_nodes:cluster_name(), net_kernel:get_net_ticktime(),
        vm_memory_monitor:get_total_memory(), rabbit_disk_monitor:get_disk_free_limit()]])
    end`);
    expect(settings).toBe('[33,7,"a # b",<<"orders">>,8,1073741824,1073741824]');
  });

  it('lets in whom the definitions name, whatever is in the password, and not guest', async () => {
    const login = async (name: string, password: string): Promise<number> =>
      (await broker.api('GET', 'whoami', undefined, { name, password })).status;
    expect(await login('Ops Team', ODD_PASSWORD)).toBe(200);
    expect(await login('Ops Team', 'wrong')).toBe(401);
    expect(await login('guest', 'guest')).toBe(401);
    const users = JSON.parse((await broker.api('GET', 'users')).text) as { name: string }[];
    expect(users.map(({ name }) => name).sort()).toEqual(['Ops Team', 'administrator', 'orders']);
  });

  it('has what was declared', async () => {
    expect(await queueOf('shop', 'orders.created')).toMatchObject({
      type: 'quorum',
      durable: true,
      arguments: {
        'x-delivery-limit': 5,
        'x-dead-letter-strategy': 'at-least-once',
        'x-message-ttl': 86_400_000,
      },
    });
    expect(await queueOf('shop', 'orders.log')).toMatchObject({
      type: 'stream',
      arguments: { 'x-max-age': '604800s' },
    });
    expect(JSON.parse((await broker.api('GET', 'vhosts/shop')).text)).toMatchObject({
      description: 'orders & payments',
      tags: ['prod'],
      default_queue_type: 'quorum',
    });
    const bindings = JSON.parse(
      (await broker.api('GET', 'bindings/shop/e/orders/q/orders.created')).text,
    ) as object[];
    expect(bindings).toMatchObject([{ routing_key: 'created.#' }]);
    const { vhost, source, destination, routingKey } = EVENTS;
    const events = JSON.parse(
      (await broker.api('GET', `bindings/${vhost}/e/${source}/q/${destination}`)).text,
    ) as object[];
    expect(events).toMatchObject([{ routing_key: routingKey }]);
  });

  it('listens where we say, to others than itself, for all plugins that listen', async () => {
    const listeners = await broker.evaluate(`fun(_) ->
      Ports = [element(6, L) || L <- rabbit_networking:node_listeners(node()), element(5, L) =/= {127,0,0,1}],
      io_lib:format("~w", [{lists:usort(Ports), application:get_env(osiris, port_range, none)}])
    end`);
    const ports = rabbitMqPorts(withRequired(PLUGINS), EXTRA);
    const asked = ports.filter(({ name, audience }) => audience !== 'group' || name === 'clustering');
    const streams = ports.find(({ name }) => name === 'streams');
    expect(listeners).toBe(
      `{[${asked
        .map(({ from }) => from)
        .sort((a, b) => a - b)
        .join(',')}],{${streams?.from},${streams?.to}}}`,
    );
    expect(asked.map(({ name, from }) => `${name} ${from}`)).toEqual([
      'amqp 5672',
      'amqp-5673 5673',
      'management 15672',
      'prometheus 15692',
      'stream 5600',
      'web-mqtt 15675',
      'web-stomp 15600',
      'examples 15670',
      'clustering 25700',
    ]);
  });

  describe('its configuration parser', () => {
    it('would say no to wrong settings', async () => {
      expect(await complaints(CONFIGURATION, ['bogus.key = 1\n', 'heartbeat = x\n', 'heartbeat\n'])).toEqual([
        expect.stringContaining('unknown_variable'),
        expect.stringContaining('conversion'),
        expect.stringContaining('conf_syntax'),
      ]);
    });

    it('takes any configuration that we render', async () => {
      const confs = (await fc.sample(anyRabbitMqConf, { numRuns: 40 })).map((conf) =>
        renderRabbitMqConf('test', conf),
      );
      const peers = (await fc.sample(anyPeerDiscovery, { numRuns: 10 })).map(renderPeerDiscovery);
      const texts = [...confs, ...peers, renderRabbitMqConf('test', TYPICAL)];
      expect(await complaints(CONFIGURATION, texts)).toEqual([]);
    });

    it('takes the advanced.config that we render', async () => {
      expect(await complaints(ERLANG_TERMS, [renderAdvancedConfig([]), '[broken.'])).toEqual([
        expect.stringContaining('[broken.'),
      ]);
    });

    it('reads the same from a line as we do, and nothing where we reject it', async () => {
      const piece = fc.constantFrom(
        'a',
        'B.c',
        '.',
        '=',
        ' ',
        "'",
        '#',
        '"',
        '$',
        '${x}',
        '%{y}',
        '-',
        '_',
        '1',
        'ü',
        ':',
        '\t',
        '\\',
        '  ',
      );
      const anyLine = fc.oneof(
        fc.array(piece, { minLength: 1, maxLength: 9 }).map((pieces) => pieces.join('')),
        fc.array(piece, { maxLength: 7 }).map((pieces) => `a.b = ${pieces.join('')}`),
      );
      const lines = (await fc.sample(anyLine, { numRuns: 700 }))
        // A backslash in a key escapes a dot for the broker. No known key has one, so such lines are skipped.
        .filter((line) => line.trim() !== '' && !/^[^=]*\\/.test(line));
      const answers = await ask(
        LINE,
        lines.map((line) => `${line}\n`),
      );
      const ours = lines.map((line) => {
        const setting = parseSetting(line);
        return setting === undefined ? 'refused' : `${setting.key} = ${setting.value}`;
      });
      const differences = lines.flatMap((line, index) => {
        const theirs = answers[index] ?? '';
        const same =
          ours[index] === 'refused' ? ['error', 'nothing'].includes(theirs) : ours[index] === theirs;
        return same ? [] : [{ line, ours: ours[index], theirs }];
      });
      expect(differences).toEqual([]);
      expect(ours.filter((line) => line !== 'refused').length).toBeGreaterThan(100);
    });

    it("reads our file with a user's lines as it reads the lines", async () => {
      const text = renderExtraConf(
        'test',
        [],
        ['# why', '  frame_max = 8192  ', "product.name = 'a # b' # c", 'product.version=${x}'],
      );
      const answers = await ask(LINE, text.trimEnd().split('\n'));
      expect(answers).toEqual([
        'nothing',
        'frame_max = 8192',
        'product.name = a # b',
        'product.version = ${x}',
      ]);
    });
  });

  describe('its regular expressions', () => {
    it('take every pattern that we take', async () => {
      const taken = [...(await fc.sample(anyPattern, { numRuns: 30_000 })), ...DEEP].filter(
        (pattern) => patternProblem(pattern) === undefined,
      );
      expect(taken.length).toBeGreaterThan(500);
      expect(await complaints(PATTERN, taken)).toEqual([]);
    });

    it('find exactly the names that a pattern was made of', async () => {
      const names = ['a+b', 'jobs.v1', 'x|y', '(z)', '[q]{2}', 'a\\b', '^c$', 'd?*', 'für-ü_1'];
      const found = await ask(
        `fun(Path) ->
          {ok, Text} = file:read_file(Path),
          [Pattern | Names] = binary:split(Text, <<"\n">>, [global]),
          [$0 + length([Name || Name <- Names, re:run(Name, Pattern, [{capture, none}]) =:= match])]
        end`,
        names.map((name) =>
          [exactPattern([name]), ...names, `${name}x`, `x${name}`, 'jobsXv1', 'aab'].join('\n'),
        ),
      );
      expect(found).toEqual(names.map(() => '1'));
    });

    it('reject what we reject as broken', async () => {
      const answers = await ask(PATTERN, BROKEN);
      expect(answers).toHaveLength(BROKEN.length);
      expect(answers.filter((answer) => answer === 'ok' || answer === '')).toEqual([]);
      expect(BROKEN.filter((pattern) => patternProblem(pattern) === undefined)).toEqual([]);
    });
  });

  describe('its import of definitions', () => {
    it('takes any definitions that we render, and has every queue afterwards', async () => {
      const definitions = new DefinitionsBuilder(VERSION, { nodes: 3, plugins: PLUGINS });
      (await fc.sample(anyTopology, { numRuns: 24 })).forEach((topology, index) => {
        declare(definitions, `v${index}`, topology);
      });
      const document = definitions.toDocument(SECRETS);
      const text = renderDefinitions(document);
      expect([await broker.importComplaint(withPasswords(text)), text]).toEqual(['', text]);
      expect(document.queues.length).toBeGreaterThan(20);
      for (const { vhost, name, durable } of document.queues) {
        expect(await queueOf(vhost, name)).toMatchObject({ vhost, name, durable });
      }
    });

    it('takes a user with 600 grants, and allows exactly those', async () => {
      const names = Array.from(
        { length: 900 },
        (_, n) => `${['billing', '订单', 'a+b'][n % 3]}.region-${n}.v1`,
      );
      const definitions = new DefinitionsBuilder(VERSION, { nodes: 3, plugins: PLUGINS });
      definitions.addUser('many', { passwordless: true });
      const granted = names.filter((_, n) => n % 3 === 0 || n < 450);
      for (const name of granted) definitions.users.grant('many', '/', 'read', name);
      const text = withPasswords(renderDefinitions(definitions.toDocument(SECRETS)));
      expect(await broker.importComplaint(text)).toBe('');
      const allowed = await ask(
        `fun(Path) ->
          {ok, Name} = file:read_file(Path),
          User = {auth_user, <<"many">>, [], none},
          Queue = rabbit_misc:r(<<"/">>, queue, Name),
          atom_to_list(rabbit_auth_backend_internal:check_resource_access(User, Queue, read, #{}) =:= true)
        end`,
        names,
      );
      expect(names.filter((_, index) => allowed[index] === 'true')).toEqual(granted);
    });

    it('would say no to a wrong one', async () => {
      const definitions = new DefinitionsBuilder(VERSION, { nodes: 3, plugins: PLUGINS });
      definitions.addQueue('wrong', { arguments: { 'x-own': 1 } });
      const text = withPasswords(renderDefinitions(definitions.toDocument(SECRETS)));
      expect(await broker.importComplaint(text.replace('"x-own"', '"x-max-priority"'))).toContain(
        'invalid arg',
      );
      expect(await broker.importComplaint(text)).toBe('');
    });

    it.each<[RabbitMqPlugin]>([['rabbitmq_consistent_hash_exchange'], ['rabbitmq_random_exchange']])(
      'takes exchanges of %s',
      async (plugin) => {
        const definitions = new DefinitionsBuilder(VERSION, { nodes: 3, plugins: [plugin] });
        const type = plugin === 'rabbitmq_random_exchange' ? 'x-random' : 'x-consistent-hash';
        definitions.addQueue('q');
        definitions.addExchange(plugin, { type });
        definitions.addBinding({ source: plugin, destination: 'q', routingKey: '10' });
        const text = withPasswords(renderDefinitions(definitions.toDocument(SECRETS)));
        expect(await broker.importComplaint(text)).toBe('');
      },
    );
  });
});
