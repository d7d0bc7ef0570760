import * as fc from 'fast-check';
import { RabbitMqNode } from '../../../lib/rabbitmq/brokers';
import { parseSetting } from '../../../lib/rabbitmq/config/extra-conf';
import { SettingLines } from '../../../lib/rabbitmq/config/settings';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { errorOf } from '../../error-of';
import { OWN_CONF, placeCluster, placing, SECRET } from '../placed-cluster';

const SETTINGS = '/etc/rabbitmq/conf.d/zz-95-settings.conf';
const ADVANCED = '/etc/rabbitmq/advanced.config';
const PASSWORD = 'auth_ldap.dn_lookup_bind.password';

it('extra lines may be those of a file, whichever editor has saved it', () => {
  const saved = '\uFEFF# limits\r\n\r\nchannel_max\t= 128\r\n\tframe_max = 8192 \r\n';
  const { platform } = placeCluster({ extraLines: saved.split('\n') });
  expect(platform.file(0, '/etc/rabbitmq/conf.d/zz-90-user.conf')).toBe(
    '# limits\nchannel_max = 128\nframe_max = 8192\n',
  );
  expect(placing({ extraLines: [128] })).toThrow('an extra line must be a string, got 128');
});

it.each([
  [{ extraLines: ['log.journald = true'] }, { extraLines: ['log.journald = false'] }, 'has no journal'],
  [
    { advanced: { kernel: '{inet_dist_use_interface, {10,0,0,11}}' } },
    { advanced: { kernel: '{inet_dist_use_interface, {0, 0, 0, 0}}' } },
    'the others would not start',
  ],
])('%j is rejected, because a broker would crash on it', (crashing, harmless, message) => {
  expect(placing(crashing)).toThrow(message);
  expect(placing(harmless)).not.toThrow();
});

describe('settings', () => {
  it("are lines in a file that only the broker reads, with each node's values and a placeholder per secret", () => {
    const { platform } = placeCluster({
      settings: {
        'stream.advertised_host': (node) => `${node.name}.example.com`,
        [PASSWORD]: SECRET,
        channel_max: 128,
        'product.name': 'a # b',
        'mqtt.allow_anonymous': false,
        heartbeat: 60,
        frame_max: undefined,
      },
    });
    const { files, secrets } = platform.service(1);
    const name = secrets.find(({ secret }) => secret === SECRET)?.name;
    expect(files.find(({ path }) => path === SETTINGS)).toMatchObject({
      path: SETTINGS,
      mode: '0400',
      owner: 'rabbitmq',
      onChange: 'restart',
      text: [
        `${PASSWORD} = '@@secret:${name}@@'`,
        'channel_max = 128',
        'mqtt.allow_anonymous = false',
        "product.name = 'a # b'",
        'stream.advertised_host = mq-2.example.com\n',
      ].join('\n'),
    });
  });

  it('reach the broker as they were given, or are rejected', async () => {
    const node = { name: 'mq-1', address: '10.0.0.1' };
    const text = fc.string({ unit: fc.constantFrom('a', ' ', '#', "'", '"', '=', '$', 'ü', '\\') });
    await fc.assert(
      fc.property(text, (value) => {
        fc.pre(!value.includes("'") || !/^[ ']| $|#/.test(value));
        const [line = ''] = new SettingLines('test', RabbitMqVersion.V4_3, { key: value }, []).linesOf(node);
        expect(parseSetting(line)).toEqual({ key: 'key', value });
      }),
    );
  });

  it.each([
    [RabbitMqVersion.V4_3, ['a#b', ' a$ ', 'a$$'], ["a'b", 'a$(b)', 'a$$(b)', 'a\nb', '']],
    [RabbitMqVersion.V3_10, ["a'b", 'a$'], ['a#b', 'a b', 'a$(b)', '']],
  ])('take only secrets that the format of %s holds', (version, taken, rejected) => {
    const [{ form } = {}] = new SettingLines('test', version, { [PASSWORD]: SECRET }, []).secrets;
    const whole = new RegExp(`^(?:${form?.pattern})$`);
    expect([...taken, ...rejected].filter((value) => whole.test(value))).toEqual(taken);
  });

  it('move the ports that the cluster names itself, and everything follows', () => {
    const { cluster, platform, ports } = placeCluster({
      settings: {
        'listeners.tcp.1': (node) => `${node.address}:5672`,
        'management.tcp.port': 8080,
        'prometheus.tcp.port': 9419,
      },
    });
    expect(ports).toEqual({ amqp: 5672, management: 8080, prometheus: 9419 });
    expect(cluster.managementUrls[0]).toBe('http://10.0.0.21:8080');
    expect(platform.file(0, OWN_CONF)).not.toMatch(/tcp/);
    const moved = placeCluster({ extraLines: ['listeners.tcp.default = 5700'] });
    expect(moved.cluster.endpoint).toBe('10.0.0.21:5700');
    expect(moved.platform.file(2, '/etc/brokers/amqp-port')).toBe('5700\n');
  });

  it('may choose the number of replicas, which advanced.config would override', () => {
    const { platform } = placeCluster({ settings: { 'quorum_queue.initial_cluster_size': 3 } });
    expect(platform.file(0, ADVANCED)).not.toContain('quorum_cluster_size');
  });

  it.each([
    [{ [PASSWORD]: 'hunter2' }, `setting must not hold a password in plain text, got one for ${PASSWORD}`],
    [{ [PASSWORD]: SECRET.value }, 'must not hold a password as part of a string'],
    [{ [PASSWORD]: { value: 'hunter2' } }, `settings['${PASSWORD}'] must be a Secret, got plain text`],
    [{ default_pass: SECRET }, 'use administrator or addUser'],
    [{ 'a b': 1 }, 'a key of settings must be words with dots between them, got "a b"'],
    [{ auth_backends: ['ldap'] }, "got a list: number the values, as in 'auth_backends.1'"],
    [
      { channel_max: null },
      'must be a string, a number, true, false, a Secret or a function of the node, got null',
    ],
    [{ 'product.name': 'a\nheartbeat = 1' }, 'must be one line without control characters'],
    [{ 'product.name': '$(HOME)' }, 'must not contain $(, which RabbitMQ replaces'],
    [{ 'product.name': "it's #1" }, "needs quotes, so it must not contain '"],
    [{ 'product.name': '@@secret:erlang-cookie@@' }, 'reserved marker'],
    [
      { heartbeat: 5 },
      'setting must not contradict "heartbeat = 60", got "heartbeat = 5": use heartbeatSeconds',
    ],
    [{ 'listeners.tcp': 'none' }, 'to close it, set tls and leave out plain'],
    [{ 'listeners.tcp.local': '127.0.0.1:5672' }, 'other hosts must reach a plain AMQP port'],
    [
      { 'listeners.ssl.1': '10.0.0.21:5671' },
      "which is not an address of mq-2: it would not start; delete this line, use 127.0.0.1, or write settings: { 'listeners.ssl.1': (node) => `${node.address}:5671` }",
    ],
    [{ 'distribution.listener.interface': '10.0.0.21' }, 'must work on all 3 brokers'],
    [{ 'prometheus.tcp.ip': '10.0.0.21' }, 'must work on all 3 brokers'],
    [
      { 'listeners.tcp.default': (node: RabbitMqNode) => `567${node.name.at(-1)}` },
      'must give all nodes the same ports, but they differ between mq-2',
    ],
  ])('rejects %j', (settings, message) => {
    expect(placing({ settings })).toThrow(message);
    expect(errorOf(placing({ settings }))).not.toContain('hunter2');
  });

  it('rejects a key that an extra line has too', () => {
    expect(placing({ settings: { channel_max: 1 }, extraLines: ['channel_max = 1'] })).toThrow(
      'channel_max must be set once, got it in settings and extraLines',
    );
  });
});

describe('advanced', () => {
  it('is merged with ours, application by application', async () => {
    const { platform } = placeCluster({
      advanced: {
        rabbitmq_auth_backend_ldap: [
          '[{tag_queries, [{administrator, {in_group, "cn=ops,dc=example"}}]}, % who may do all\r\n',
          ' {other_bind, {"cn=mq} % ]", "',
          SECRET,
          '"}}]',
        ],
        rabbit: '{product_name, "it\'s \\"ours\\""}, {separator, $}},',
        kernel: '',
      },
    });
    const file = platform.service(0).files.find(({ path }) => path === ADVANCED);
    expect(file).toMatchObject({ mode: '0400', owner: 'rabbitmq' });
    await expect(file?.text).toMatchFileSnapshot('../../golden/rabbitmq/merged-advanced.config');
  });

  it.each([
    [{ rabbit: '{a, [1}' }, 'advanced.rabbit has a } that closes nothing, in entry 1'],
    [{ rabbit: '{a, 1}, {b, [1]' }, 'advanced.rabbit is missing a } in entry 2'],
    [{ rabbit: '{a, "hunter2}' }, 'has a quote that is not closed'],
    [{ rabbit: '{a, 1}]}, {kernel, [{b, 2}' }, 'must be entries such as {key, value}'],
    [{ rabbit: '[{a, 1}].' }, 'must be entries such as {key, value}'],
    [{ rabbit: '{a, 1} {b, 2}' }, 'with commas between them'],
    [{ rabbit: '{a, 1}, {a, 2}' }, 'must set a once'],
    [{ rabbit: { a: 1 } }, "must be a string such as '{key, value}'"],
    [{ 'Rabbit MQ': '{a, 1}' }, 'a key of advanced must name an Erlang application'],
    [{ rabbit: ['{a, ', SECRET, '}'] }, 'must have each secret between double quotes'],
    [{ rabbit: '{ssl_options, [{password, "hunter2"}]}' }, 'must not hold a password in plain text'],
    [{ rabbit: `{ssl_options, [{'password', "hunter2"}]}` }, 'must not hold a password in plain text'],
    [{ own: '{uris, ["amqp://link:hunter2@mq:5672"]}' }, 'got one in a URI of uris'],
    [{ rabbit: '{tcp_listeners, [5673]}' }, 'got tcp_listeners: use settings'],
    [{ kernel: '{net_ticktime, 120}' }, 'got net_ticktime: use netTickTimeSeconds'],
  ])('rejects %j', (advanced, message) => {
    expect(placing({ advanced })).toThrow(message);
    expect(errorOf(placing({ advanced }))).not.toContain('hunter2');
  });
});

describe('addFile', () => {
  it('puts strings and secrets on every node, in the same order whatever the order of the calls', () => {
    const added = [
      ['/etc/rabbitmq/ldap.key', { secret: SECRET }],
      ['/etc/rabbitmq/ldap-ca.pem', { text: 'a ${b}', mode: '640', onChange: 'none' }],
    ] as const;
    const [one, other] = [added, [...added].reverse()].map((calls) => {
      const { cluster, platform } = placeCluster();
      for (const [path, options] of calls) cluster.addFile(path, options);
      return platform.service(2).files.slice(-2);
    });
    expect(one).toEqual(other);
    expect(one).toMatchObject([
      { text: 'a ${b}', mode: '0640', owner: 'root', onChange: 'none' },
      {
        text: expect.stringMatching(/^@@secret:file-\S+@@\n$/) as string,
        mode: '0400',
        owner: 'rabbitmq',
        onChange: 'restart',
      },
    ]);
  });

  const text = 'text';
  it.each([
    ['ca.pem', { text }, 'the path of a file must be absolute'],
    ['/etc/rabbitmq/../brokers/x', { text }, 'the path of a file must be absolute'],
    ['/etc/rabbitmq/my ca.pem', { text }, 'of letters, digits and . _ + -'],
    ['/etc/rabbitmq/conf.d/50-own.conf', { text }, 'use settings or extraLines'],
    ['/etc/rabbitmq/advanced.config', { text }, 'use advanced'],
    ['/var/lib/rabbitmq/.erlang.cookie', { text }, 'the broker keeps its data there'],
    ['/etc/brokers/manifest', { text }, 'choose a path below /etc/rabbitmq'],
    ['/etc/taken', { text }, 'the files of a node must have different paths, got /etc/taken and /etc/taken'],
    ['/etc/taken/below', { text }, 'got /etc/taken and /etc/taken/below'],
    ['/etc/x', {}, 'must have text or secret, got neither'],
    ['/etc/x', { text, secret: SECRET }, 'must have text or secret, got both'],
    ['/etc/x', { text: Buffer.from(text) }, 'text must be a string, got an object'],
    ['/etc/x', { text: '-----BEGIN PRIVATE KEY-----' }, 'use { secret: Secret.fromFile(…) }'],
    ['/etc/x', { secret: 'hunter2' }, 'secret must be a Secret, got plain text'],
    ['/etc/x', { text, mode: 0o644 }, 'mode must be a string, got 420'],
    ['/etc/x', { text, mode: 'rw-' }, 'must have an octal mode'],
    ['/etc/x', { text, owner: 'nobody' }, 'owner must be one of root, rabbitmq'],
  ])('rejects %s with %j', (path, options, message) => {
    const { cluster } = placeCluster();
    cluster.addFile('/etc/taken', { text });
    expect(() => {
      cluster.addFile(path, options as never);
    }).toThrow(message);
  });
});
