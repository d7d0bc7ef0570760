import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DEFINITIONS_PATH, renderRabbitMqConf } from '../../lib/rabbitmq/config/rabbitmq-conf';
import { TLS_PATHS } from '../../lib/rabbitmq/config/tls-conf';
import { nodeConfigurationFiles } from '../../lib/rabbitmq/service/node-configuration';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { provideSeries } from '../e2e/support/test-images';
import { certificateFor } from '../rabbitmq/certificates';
import { SCRIPT_FILES } from './rabbitmq-broker';

const BIN = '/opt/brokers/bin';
const CHECKED = '/tmp/checked';
const OWN_LINES = '/etc/rabbitmq/conf.d/zz-10-cdktf-brokers.conf';
const USER_LINES = '/etc/rabbitmq/conf.d/zz-90-user.conf';
const ADVANCED = '/etc/rabbitmq/advanced.config';

/** No broker runs in the container, because the check does not need one. */
describe.each([
  { version: RabbitMqVersion.V4_3, provide: () => Promise.resolve(engineImages().rabbitmq) },
  { version: RabbitMqVersion.V3_10, provide: () => provideSeries('3.10') },
])('the check of a configuration of RabbitMQ $version.line', ({ version, provide }) => {
  const name = `e2e-check-${version.line}-${process.pid}`;
  const configuration = Object.fromEntries(
    nodeConfigurationFiles('test', {
      version,
      plugins: ['rabbitmq_management', 'rabbitmq_prometheus'],
      clusterName: 'orders',
      nodes: ['orders-1'],
      nodeType: 'disc',
      memoryMiB: 1024,
    }).map(({ path, text }) => [path, text] as const),
  );
  // A file that is delivered with the configuration, but is not installed yet.
  const brought = { [DEFINITIONS_PATH]: '{}\n' };
  /** Path of `erl` in the image. */
  let erl: string;

  async function put(files: Readonly<Record<string, string>>): Promise<void> {
    const root = mkdtempSync(join(tmpdir(), 'brokers-check-'));
    try {
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(root, path)), { recursive: true });
        writeFileSync(join(root, path), text, { mode: 0o755 });
      }
      await must('docker', 'cp', `${root}/.`, `${name}:/`);
    } finally {
      rmSync(root, { recursive: true });
    }
  }

  /** Runs the check on a node's files, with `changed` overriding some of them. */
  async function check(
    changed: Readonly<Record<string, string>>,
    declared = version.line,
  ): Promise<{ readonly code: number; readonly output: string }> {
    const files = Object.entries({ ...configuration, ...brought, ...changed });
    await put(Object.fromEntries(files.map(([path, text]) => [CHECKED + path, text] as const)));
    const made = ['--env', `DECLARED_VERSION=${version.line}`];
    const command = [`${BIN}/rabbitmq-check`, declared, CHECKED];
    const { code, output } = await run('docker', ['exec', ...made, name, ...command]);
    return { code, output };
  }

  beforeAll(async () => {
    const options = ['--detach', '--init', '--network', 'none', '--entrypoint', 'sleep'];
    await must('docker', 'run', ...options, '--name', name, await provide(), 'infinity');
    await put({
      ...SCRIPT_FILES,
      ...configuration,
      '/run/brokers/started': '',
    });
    erl = (await must('docker', 'exec', name, 'sh', '-c', 'command -v erl')).trim();
  });

  afterAll(async () => {
    await must('docker', 'rm', '--force', '--volumes', name);
  });

  it('takes what has not changed, without a look', async () => {
    await must('docker', 'exec', name, 'mv', erl, `${erl}-away`);
    expect(await check({})).toEqual({ code: 0, output: '' });
    await must('docker', 'exec', name, 'mv', `${erl}-away`, erl);
  });

  it('takes what the broker takes', async () => {
    const lines = 'channel_max = 50\nlog.connection.level = warning\n';
    expect(await check({ [USER_LINES]: lines })).toEqual({ code: 0, output: '' });
  });

  it('does not repeat a check that the same files have just passed', async () => {
    const passed = { [USER_LINES]: 'channel_max = 51\n' };
    expect(await check(passed)).toEqual({ code: 0, output: '' });
    await put({ [`${BIN}/rabbitmq-cli`]: '#!/bin/sh\necho checked again; exit 3\n' });
    onTestFinished(() => put(SCRIPT_FILES));
    expect(await check(passed)).toEqual({ code: 0, output: '' });
    expect((await check({ [USER_LINES]: 'channel_max = 52\n' })).output).toContain('checked again');
  });

  it.each([
    [
      'a setting that there is not',
      { [USER_LINES]: 'log.consle.level = info\n' },
      "You've tried to set log.consle.level, but there is no setting with that name. Did you mean one of these? log.console.level",
    ],
    [
      'a value of another kind',
      { [USER_LINES]: 'heartbeat = soon\n' },
      'Error transforming datatype for: heartbeat "soon" cannot be converted to a(n) integer\n',
    ],
    [
      'a line that is none',
      { [USER_LINES]: 'channel_max = 5\nx y\n' },
      'Error parsing configuration: Syntax error in /etc/rabbitmq/conf.d/zz-90-user.conf after line 2 column 1',
    ],
    [
      'a file that is not there',
      { [USER_LINES]: 'ssl_options.cacertfile = /nowhere.pem\n' },
      'ssl_options.cacertfile invalid, ',
    ],
    [
      'a term that is none',
      { [ADVANCED]: '[{rabbit, [}].\n' },
      'Failed to load advanced configuration file "/etc/rabbitmq/advanced.config": ',
    ],
  ])('rejects %s, and says why in one line', async (_, changed, reason) => {
    const said = await check(changed);
    const line = `rabbitmq rejects its configuration: ${reason}`;
    expect(said).toEqual({ code: 1, output: expect.stringContaining(line) as string });
    expect(said).toEqual({ code: 1, output: expect.stringMatching(/^[^\n]+\n$/) as string });
  });

  it('takes the lines of TLS for every protocol, with the plain ports closed', async () => {
    const plugins = ['management', 'prometheus', 'stream', 'web_mqtt', 'web_stomp'] as const;
    const conf = renderRabbitMqConf('test', {
      version,
      plugins: plugins.map((plugin) => `rabbitmq_${plugin}` as const),
      clusterName: 'orders',
      tls: { plain: false, clientCertificates: 'required' },
    });
    const { certificate } = certificateFor('orders-1');
    const files = {
      [OWN_LINES]: conf,
      [TLS_PATHS.server]: certificate,
      [TLS_PATHS.clientAuthority]: certificate,
    };
    expect(await check(files)).toEqual({ code: 0, output: '' });
  });

  it('does not repeat a secret that it cannot read', async () => {
    await put({ '/etc/brokers/secrets/setting-channel-max': 'hunter*2' });
    const { code, output } = await check({ [USER_LINES]: 'channel_max = hunter*2\n' });
    expect([code, output.includes('hunter')]).toEqual([1, false]);
    expect(output).toContain('"***" cannot be converted');
  });

  it("rejects a version other than the image's, and accepts the image's own", async () => {
    const release = (
      await must('docker', 'exec', name, `${BIN}/rabbitmq-cli`, 'rabbitmqctl', 'version')
    ).trim();
    expect(await check({}, release)).toEqual({ code: 0, output: '' });
    expect(await check({}, '4.2')).toEqual({
      code: 1,
      output: `the image has RabbitMQ ${release}, declared is 4.2: change the image or the version\n`,
    });
  });

  it("caps Erlang's port table, whatever the container allows", async () => {
    const print = 'io:write(erlang:system_info(port_limit)), halt().';
    const command = [`${BIN}/rabbitmq-cli`, 'erl', '-noshell', '-eval', print];
    expect(await must('docker', 'exec', '--env=ERL_MAX_PORTS=1048576', name, ...command)).toBe('65536');
  });

  it('rejects nothing in an image without escript', async () => {
    await must('docker', 'exec', name, 'bash', '-c', 'rm -f $(type -ap escript)');
    expect(await check({ [USER_LINES]: 'heartbeat = soon\n' })).toEqual({ code: 0, output: '' });
  });
});
