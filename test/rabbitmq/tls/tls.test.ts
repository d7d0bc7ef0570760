import { Fn, TerraformStack, Testing } from 'cdktf';
import { Secret } from '../../../lib/core/secret';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { Warren } from '../../../lib/rabbitmq/warren/warren';
import { platformIn } from '../../alicloud/ecs-fixture';
import { stackOf } from '../../alicloud/synthesis';
import { Authority } from '../../command/certificates/authority';
import { FakePlatform } from '../../proxy/fake-platform';
import { certificateFor } from '../certificates';
import { OWN_CONF, placeCluster, placing, SECRET } from '../placed-cluster';

const serverName = 'mq.example.com';
const tls = { ...certificateFor('*.example.com', 'mq-1', 'mq-2', 'mq-3'), serverName };
const { authority } = tls;
const betweenNodes = { certificate: tls.certificate, key: tls.key, authority };
const PLUGINS = ['rabbitmq_stream', 'rabbitmq_web_mqtt', 'rabbitmq_web_stomp'] as const;

describe('the option tls', () => {
  it.each([
    [{}, {}, [5671, 15_671]],
    [{ 'prometheus.tcp.port': 15_692 }, { prometheus: 15_692 }, [5671, 15_671]],
    [{ 'management.tcp.port': 15_672 }, { management: 15_672 }, [5671, 15_671]],
    [{ 'listeners.tcp.default': 5672 }, { amqp: 5672 }, [5672, 15_671]],
  ])('closes the plain ports, except those of the settings %j', (settings, open, usual) => {
    const { cluster, ports } = placeCluster({ tls, settings });
    expect(ports).toEqual({ amqps: 5671, 'management-tls': 15_671, 'prometheus-tls': 15_691, ...open });
    expect([cluster.amqpPort, cluster.managementPort]).toEqual(usual);
  });

  it('adds a port of TLS beside each plain one, with plain', () => {
    const { cluster, ports } = placeCluster({ tls: { ...tls, plain: true } });
    expect(ports).toEqual({
      amqp: 5672,
      amqps: 5671,
      management: 15_672,
      'management-tls': 15_671,
      prometheus: 15_692,
      'prometheus-tls': 15_691,
    });
    expect([cluster.amqpPort, cluster.managementPort]).toEqual([5672, 15_672]);
    expect(cluster.managementUrls[0]).toBe('https://10.0.0.21:15671');
    expect(cluster.tls).toEqual({
      amqpPort: 5671,
      wildcard: '*.example.com',
      subjectAltName: 'DNS:*.example.com, DNS:mq-1, DNS:mq-2, DNS:mq-3',
      only: false,
      plainManagementPort: 15_672,
      healthCheckPort: 15_672,
      clientCertificates: 'none',
      authority,
      serverName,
    });
  });

  it('closes every plain port, also of a plugin that is added later', async () => {
    const only = {
      ...tls,
      plain: false,
      clientAuthority: authority,
      clientCertificates: 'required',
    } as const;
    const { cluster, platform } = placeCluster({ tls: only });
    for (const plugin of PLUGINS) cluster.addPlugin(plugin);
    const open = cluster.ports.filter(({ audience }) => audience !== 'group').map(({ from }) => from);
    expect(open).toEqual([5671, 15_671, 15_691, 5551, 8883, 61_614, 15_676, 15_673]);
    expect([cluster.endpoint, cluster.managementPort]).toEqual(['10.0.0.21:5671', 15_671]);
    expect(cluster.ports).toContainEqual(expect.objectContaining({ from: 5671, audience: 'group' }));
    expect(platform.file(0, '/etc/rabbitmq/enabled_plugins')).toContain('rabbitmq_auth_mechanism_ssl');
    await expect(platform.file(0, OWN_CONF)).toMatchFileSnapshot('../../golden/rabbitmq/tls-only.conf');
  });

  it('lets settings move a port, choose the authentication mechanisms, and keep a plain port for the host itself', () => {
    const settings = {
      'listeners.ssl.default': 443,
      'listeners.tcp.local': '127.0.0.1:5672',
      'auth_mechanisms.1': 'EXTERNAL',
      'ssl_options.versions.1': 'tlsv1.3',
    };
    const { cluster, platform } = placeCluster({
      tls: { ...tls, plain: false, clientAuthority: SECRET },
      settings,
    });
    expect([cluster.amqpPort, cluster.tls?.amqpPort]).toEqual([443, 443]);
    expect(platform.file(0, OWN_CONF)).not.toMatch(/^(?:listeners|auth_mechanisms|ssl_options\.versions)/m);
  });

  it('changes only files that need no restart for another certificate', () => {
    const [before = [], after = []] = [tls, { ...certificateFor(serverName), serverName }].map(
      (each) => placeCluster({ tls: each }).platform.service(0).files,
    );
    const changed = after.filter(({ text }, index) => text !== before[index]?.text);
    expect(changed).toMatchObject([
      { path: '/etc/rabbitmq/tls/server.pem', mode: '0400', onChange: 'reload' },
    ]);
  });

  it('renders a certificate that was saved on Windows like one from Linux', () => {
    const saved = `\uFEFF${tls.certificate.replaceAll('\n', '\r\n')}`;
    const [plain, windows] = [tls.certificate, saved].map((certificate) =>
      placeCluster({ tls: { ...tls, certificate } }).platform.file(0, '/etc/rabbitmq/tls/server.pem'),
    );
    expect(windows).toBe(plain);
  });

  it('restarts a node for another CA between nodes, but not for another certificate', () => {
    const { files } = placeCluster({ tls: { ...tls, betweenNodes } }).platform.service(0);
    const effects = files
      .filter(({ path }) => /\/node[\w-]*\.pem$/.test(path))
      .map(({ onChange }) => onChange);
    expect(effects).toEqual(['reload', 'restart']);
  });

  it('stops all nodes to encrypt their traffic, and to revert that', () => {
    const [plain, encrypted] = [tls, { ...tls, betweenNodes }].map((each) =>
      placeCluster({ tls: each })
        .platform.service(0)
        .secrets.filter(({ onChange }) => onChange === 'full-stop')
        .map(({ name }) => name),
    );
    expect([plain, encrypted]).toEqual([['erlang-cookie'], ['erlang-cookie-over-tls']]);
    const { metadata } = placeCluster({ tls: { ...tls, betweenNodes } }).cluster.node;
    expect(JSON.stringify(metadata)).toContain('stops all hosts at once');
  });

  it('leaves out the setting for the plain port of metrics where the version has none', () => {
    const { platform, ports } = placeCluster({
      tls: { ...tls, plain: false },
      version: RabbitMqVersion.V3_10,
    });
    expect(platform.file(0, OWN_CONF)).not.toContain('prometheus.tcp');
    expect(ports).not.toHaveProperty('prometheus');
  });

  it('opens the same ports in the firewall of machines, which may fetch the certificate and key', () => {
    const stack = stackOf(() => undefined);
    const [certificate, key] = [Secret.fromKms('mq/certificate'), Secret.fromOosParameter('mq-key')];
    const platform = platformIn(stack, { ramRole: 'brokers' });
    new RabbitMqCluster(stack, 'mq', { platform, tls: { certificate, key, serverName, plain: false } });
    const synthesised = Testing.synth(stack, true);
    expect(synthesised).toContain('"5671/5671"');
    expect(synthesised).not.toContain('"5672/5672"');
  });

  it('has machines fetch a certificate again when its version has changed', () => {
    const [first, again, second] = ['v1', 'v1', 'v2'].map((versionId) => {
      const [certificate = '', key = SECRET] = ['certificate', 'key'].map((field) =>
        Secret.fromKms('mq', { field, versionId }),
      );
      const { platform } = placeCluster({ tls: { certificate, key, serverName } });
      return platform.file(0, '/etc/rabbitmq/tls/server.pem').trim().split('\n');
    });
    expect(again).toEqual(first);
    expect(new Set([first, second].flat()).size).toBe(4);
  });

  it('warns of a certificate that has expired', () => {
    const own = new Authority('own');
    const certificate = own.issue('mq', `DNS:${serverName}`, [2020, 2021]).cert;
    own.remove();
    const { cluster } = placeCluster({
      tls: { certificate, key: Secret.of(Fn.file('key.pem')), serverName },
    });
    expect(cluster.node.metadata.map(({ data }): unknown => data)).toEqual([
      expect.stringContaining('tls.certificate expired on'),
    ]);
  });

  it.each([
    [
      { ...tls, certificate: 'certs/mq.pem' },
      "tls.certificate must be PEM text with -----BEGIN CERTIFICATE-----, got none: write readFileSync(path, 'utf8')",
    ],
    [
      { ...tls, certificate: tls.certificate.replace(/\n.*\n/, '\n') },
      'tls.certificate must contain valid certificates, but certificate 1 is damaged',
    ],
    [
      { ...tls, certificate: `${tls.certificate}-----BEGIN PRIVATE KEY-----` },
      'must not contain a private key',
    ],
    [{ ...tls, certificate: undefined }, 'tls.certificate is required with tls.key'],
    [{ certificate: undefined }, 'tls.certificate is required'],
    [{ authority }, 'tls.certificate is required with tls.authority'],
    [{ ...tls, key: 'hunter2' }, 'tls.key must be a Secret, got plain text'],
    [
      { ...tls, serverName: 'mq.example.org' },
      'tls.certificate must name mq.example.org, got DNS:*.example.com',
    ],
    [{ ...tls, key: certificateFor('other').key }, 'tls.key must belong to the first certificate'],
    [{ ...tls, serverName: 'amqps://mq.example.com' }, 'tls.serverName must be one name or address'],
    [{ ...tls, certificate: SECRET, serverName: '10.0.0.300' }, 'tls.serverName must be one name or address'],
    [
      { ...tls, serverName: undefined },
      /must name 10\.0\.0\.21, 10\.0\.0\.22, 10\.0\.0\.23, .*: set tls\.serverName/,
    ],
    [{ ...tls, clientCertificates: 'required' }, 'tls.clientCertificates needs tls.clientAuthority'],
    [{ ...tls, clientAuthority: authority, clientCertificates: true }, 'must be one of asked, required'],
    [{ ...tls, plaintext: false }, 'there is no such option, got "tls.plaintext"'],
    [{ ...tls, betweenNodes: true }, 'tls.betweenNodes must be an object'],
    [
      { ...tls, betweenNodes: { ...betweenNodes, authority: undefined } },
      'tls.betweenNodes.authority must be a string',
    ],
    [
      { ...tls, betweenNodes: certificateFor('mq-1') },
      /must name mq-2, mq-3, .* certificates server nodes mq-1 mq-2 mq-3$/,
    ],
  ])('rejects bad input %#', (bad, message) => {
    expect(placing({ tls: bad })).toThrow(message);
  });

  it.each([
    ['ssl_options.certfile = /certs/mq.pem', 'delete this line, the option tls sets it'],
    ['ssl_options.cacertfile = /certs/ca.pem', 'delete this line, and set tls.clientAuthority'],
    ['listeners.ssl.default = 127.0.0.1:5671', 'other hosts must reach AMQP over TLS'],
  ])('rejects the line %s', (line, message) => {
    expect(placing({ tls: { ...tls, plain: false }, extraLines: [line] })).toThrow(message);
  });

  it.each([
    [{ tls: true }, "add plain: true to tls, or use store 'moving'"],
    [{ tls: { ...tls, betweenNodes } }, 'the brokers of a Warren are not clustered'],
    [{ settings: { 'listeners.tcp.default': 5673 } }, 'got "AMQP on port 5673": keep port 5672'],
    [{ settings: { 'auth_mechanisms.1': 'EXTERNAL' } }, 'add PLAIN'],
  ])('rejects what a Warren cannot do: %#', (options, message) => {
    const stack = new TerraformStack(Testing.app(), 'stack');
    expect(() => new Warren(stack, 'mq', { platform: new FakePlatform(), ...options })).toThrow(message);
  });
});
