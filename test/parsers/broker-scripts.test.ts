import { renderDefinitions } from '../../lib/rabbitmq/config/definitions';
import { DEFINITIONS_PATH } from '../../lib/rabbitmq/config/rabbitmq-conf';
import { DefinitionsBuilder } from '../../lib/rabbitmq/declarations/definitions-builder';
import { membershipFile } from '../../lib/rabbitmq/service/cluster-files';
import { nodeConfigurationFiles } from '../../lib/rabbitmq/service/node-configuration';
import { resolvePlugins } from '../../lib/rabbitmq/service/plugins';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { engineImages } from '../../scripts/engine-images';
import { until } from './proxy-container';
import { Broker } from './rabbitmq-broker';

const HOST = 'broker-1';
const VERSION = RabbitMqVersion.of(engineImages().rabbitmqVersion);

/** Renders the declared definitions, with the password `test` in place of the administrator's placeholder. */
function definitions(declare: (builder: DefinitionsBuilder) => void): string {
  const builder = new DefinitionsBuilder(VERSION, { nodes: 3, plugins: ['rabbitmq_shovel'] });
  declare(builder);
  const text = renderDefinitions(
    builder.toDocument({ name: 'administrator', passwordSecretName: 'password' }),
  );
  return text.replaceAll('@@secret-json:password@@', 'test');
}

// Each of the extra lines below would, on its own, break a script that relied on the management API.
describe('a broker whose management API is elsewhere, and lets nobody in', () => {
  let broker: Broker;

  beforeAll(async () => {
    const files = nodeConfigurationFiles('test', {
      version: VERSION,
      plugins: resolvePlugins('test', VERSION, ['rabbitmq_auth_backend_http', 'rabbitmq_shovel']),
      clusterName: 'orders',
      nodes: [HOST],
      nodeType: 'disc',
      extraLines: [
        'management.path_prefix = /mq',
        'management.tcp.ip = 127.0.0.1',
        'auth_backends.1 = http',
        ...['user', 'vhost', 'resource', 'topic'].map(
          (what) => `auth_http.${what}_path = http://127.0.0.1:1/${what}`,
        ),
      ],
    });
    const contents = {
      ...Object.fromEntries(files.map(({ path, text }) => [path, text])),
      '/etc/brokers/cluster': membershipFile('mnesia', [HOST], []).text,
      [DEFINITIONS_PATH]: definitions(() => undefined),
    };
    broker = await Broker.start(HOST, contents, [
      ...['--env', `RABBITMQ_NODENAME=rabbit@${HOST}`],
      ...['--env', `DECLARED_VERSION=${VERSION.toString()}`],
    ]);
  });
  afterAll(() => broker.remove());

  /** Copies `text` into the broker as its definitions file, and runs the reload script. */
  async function reload(text: string): Promise<{ readonly code: number; readonly stderr: string }> {
    await broker.copy({ [DEFINITIONS_PATH]: text });
    return broker.exec('bash', '/opt/brokers/bin/rabbitmq-node', 'reload');
  }

  const queues = (): Promise<string> =>
    broker.evaluate(
      'fun(_) -> lists:join(" ", [element(4, amqqueue:get_name(Q)) || Q <- rabbit_amqqueue:list()]) end',
    );

  it('has what is declared later as soon as the reload ends', async () => {
    const answer = await reload(
      definitions((builder) => {
        builder.addQueue('late');
      }),
    );
    expect(answer).toMatchObject({ code: 0, stderr: '' });
    expect(await queues()).toBe('late');
  });

  it('keeps a password that somebody changed by hand, until another one is declared', async () => {
    const login = (password: string) =>
      broker.evaluate(
        'fun(_) -> atom_to_list(element(1, rabbit_auth_backend_internal:user_login_authentication(' +
          `<<"administrator">>, [{password, <<"${password}">>}]))) end`,
      );
    await broker.evaluate(
      'fun(_) -> ok = rabbit_auth_backend_internal:change_password(<<"administrator">>, <<"other">>, <<"test">>), "" end',
    );
    expect(await login('test')).toBe('refused');
    const declared = definitions(() => undefined);
    expect(await reload(declared)).toMatchObject({ code: 0 });
    expect([await login('test'), await login('other')]).toEqual(['refused', 'ok']);
    expect(await reload(declared.replace('"test"', '"new"'))).toMatchObject({ code: 0 });
    expect([await login('test'), await login('new')]).toEqual(['refused', 'ok']);
    // The readiness check still passes, because nothing on a node logs in with this password.
    expect(await broker.exec('/opt/brokers/bin/rabbitmq-node', 'ready')).toMatchObject({
      code: 0,
      stderr: '',
    });
    expect(await reload(declared)).toMatchObject({ code: 0 });
  });

  it.each<[string, (text: string) => string, RegExp]>([
    ['no JSON', (text) => text.slice(1), /^the definitions were rejected: not_json\n$/],
    [
      'an argument that RabbitMQ refuses',
      (text) => text.replace('"x-own"', '"x-max-length"'),
      /^the definitions were rejected: .*invalid arg 'x-max-length' for queue 'wrong'/,
    ],
  ])('says why it rejects %s', async (_, spoil, reason) => {
    const text = definitions((builder) => {
      builder.addQueue('wrong', { arguments: { 'x-own': -1 } });
    });
    const answer = await reload(spoil(text));
    expect(answer.code).toBe(1);
    expect(answer.stderr).toMatch(reason);
  });

  it('reports an alarm with its node, its limit and the current value', async () => {
    const limit = (size: string): Promise<string> =>
      broker.evaluate(`fun(_) -> rabbit_disk_monitor:set_disk_free_limit("${size}"), "" end`);
    const ready = ['/opt/brokers/bin/rabbitmq-node', 'ready'];
    await limit('900TB');
    await until('the alarm is told', 20, async () => (await broker.exec(...ready)).code !== 0);
    expect((await broker.exec(...ready)).stderr).toMatch(
      /^has an alarm, so that publishers are blocked: rabbit@broker-1: \d+ MiB of disk are free, the limit is 858306884 MiB\n$/,
    );
    await limit('1MB');
    await until('the alarm is over', 20, async () => (await broker.exec(...ready)).code === 0);
  });

  it('may stop, drains and says so, and is itself again after', async () => {
    const script = (name: string) => broker.exec('/opt/brokers/bin/rabbitmq-node', name);
    expect(await script('may-stop')).toMatchObject({ code: 0, stderr: '' });
    expect(await script('settle')).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect(await script('drain')).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect(await script('drain')).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect(await broker.exec('/opt/brokers/bin/rabbitmq-node', 'ready', '--explain')).toMatchObject({
      code: 77,
      stderr: 'cause: drained\nis in maintenance mode: rabbitmq-upgrade revive ends that\n',
    });
    expect(await script('may-stop')).toMatchObject({ code: 0 });
    expect((await broker.exec('rabbitmq-upgrade', 'revive')).code).toBe(0);
    expect(await script('ready')).toMatchObject({ code: 0, stderr: '' });
  });

  it('may stop while it does not run, not when it hangs', async () => {
    const mayStop = () => broker.exec('env', 'LIMIT=5', '/opt/brokers/bin/rabbitmq-node', 'may-stop');
    expect((await broker.exec('rabbitmqctl', 'stop_app')).code).toBe(0);
    expect(await mayStop()).toMatchObject({ code: 0, stderr: '' });
    expect((await broker.exec('rabbitmqctl', 'start_app')).code).toBe(0);
    await broker.exec('pkill', '-STOP', 'beam.smp');
    try {
      expect(await mayStop()).toMatchObject({
        code: 69,
        stderr: 'the broker does not answer: Error: erl_call has no answer after 5 s\n',
      });
      // The other hosts wait for this reload.
      expect((await broker.exec('/opt/brokers/bin/rabbitmq-node', 'reload')).stderr).toMatch(
        /^the broker does not answer: .* after 20 s/,
      );
    } finally {
      await broker.exec('pkill', '-CONT', 'beam.smp');
    }
    // No Erlang node has this name.
    const other = ['env', 'RABBITMQ_NODENAME=other@broker-1', '/opt/brokers/bin/rabbitmq-node', 'may-stop'];
    expect(await broker.exec(...other)).toMatchObject({ code: 0, stderr: '' });
  });

  it('shows no password of a link that it rejects', async () => {
    const link = { vhost: '/', component: 'shovel', name: 'a', value: { 'src-uri': 'amqp://u:geheim@h' } };
    const text = definitions(() => undefined).replace(/"parameters": *\[[^\]]*\]/, '"parameters": []');
    const answer = await reload(JSON.stringify({ ...(JSON.parse(text) as object), parameters: [link] }));
    expect(answer.code).toBe(1);
    expect(answer.stderr).toContain('the definitions were rejected: ');
    expect(answer.stderr).not.toContain('geheim');
  });
});
