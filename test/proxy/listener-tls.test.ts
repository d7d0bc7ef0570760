import { Fn } from 'cdktf';
import { IRabbitMqTarget } from '../../lib/core/listener-target';
import { ServedTls } from '../../lib/core/model/tls/tls';
import { Secret } from '../../lib/core/secret';
import { ListenerTls } from '../../lib/proxy/config/haproxy-tls';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { AmqpListenerOptions } from '../../lib/proxy/listener-options';
import { Authority } from '../command/certificates/authority';
import { certificateFor } from '../rabbitmq/certificates';
import { brokers, placePair } from './fake-platform';

const HAPROXY = '/etc/haproxy/haproxy.cfg';
const tls = certificateFor('10.0.0.20', 'front.example.com');
const { authority } = tls;
const PLAIN = { ...brokers(1), managementPort: 15_672 };

function withTls(served: Partial<ServedTls>): IRabbitMqTarget {
  const ports = served.only === true ? { amqpPort: 5671, managementPort: 15_671 } : {};
  return { ...PLAIN, ...ports, tls: { amqpPort: 5671, only: false, clientCertificates: 'none', ...served } };
}

function textOf(listener: HaproxyListener): string {
  return placePair({ listeners: [listener] }).platform.file(0, HAPROXY);
}

describe('listeners in front of brokers with TLS', () => {
  it('pass TLS through if the brokers accept nothing else, and probe without verifying', () => {
    const target = withTls({ only: true });
    const amqp = textOf(HaproxyListener.amqp(target));
    expect(amqp).toContain('bind 0.0.0.0:5671 transparent\n');
    expect(amqp).toContain('tcp-check connect default\n  tcp-check connect port 15671 ssl\n');
    expect(amqp).toContain('10.0.0.11:5671 check check-ssl verify none ');
    expect(HaproxyListener.management(target).config()).toMatchObject({
      port: 15_671,
      mode: 'tcp',
      balance: 'roundrobin',
      maxConnections: 500,
      timeouts: { clientSeconds: 60 },
    });
  });

  it('make no handshake with a port that requires client certificates', () => {
    const target = withTls({ only: true, clientCertificates: 'required' });
    expect(textOf(HaproxyListener.amqp(target))).toContain('10.0.0.11:5671 check verify none ');
    expect(textOf(HaproxyListener.management(target))).toContain(':15671 check check-ssl verify none ');
  });

  it('pass HTTPS through beside plain ports, if that is their port', () => {
    const listener = HaproxyListener.management(withTls({}), { targetPort: 15_671 });
    expect(listener.config()).toMatchObject({ port: 15_671, mode: 'tcp' });
    expect(textOf(listener)).toContain(':15671 check check-ssl verify none ');
  });

  it('leave the plain ports as they are', () => {
    expect(textOf(HaproxyListener.amqp(withTls({})))).toBe(textOf(HaproxyListener.amqp(PLAIN)));
    expect(textOf(HaproxyListener.management(withTls({})))).toBe(textOf(HaproxyListener.management(PLAIN)));
  });

  it('report whether clients need TLS', () => {
    const target = withTls({ authority, serverName: 'mq.example.com', clientCertificates: 'asked' });
    const ended = { ...tls, serverName: 'front.example.com', clientAuthority: authority };
    const { pair } = placePair({
      listeners: [
        HaproxyListener.amqp(target),
        HaproxyListener.amqps(target),
        HaproxyListener.amqp(target, { name: 'ended', port: 5681, tls: ended }),
        HaproxyListener.management(target, { tls }),
      ],
    });
    const names = ['amqp', 'amqps', 'ended', 'management'];
    expect(names.map((name) => pair.usesTls(name))).toEqual([false, true, true, true]);
    expect(names.map((name) => pair.endpoint(name).split(':')[1])).toEqual(['5672', '5671', '5681', '15671']);
    expect(['amqps', 'ended'].map((name) => pair.listenerTls(name))).toEqual([
      { authority, serverName: 'mq.example.com', clientCertificates: 'asked', ended: false },
      {
        authority,
        serverName: 'front.example.com',
        subjectAltName: 'IP Address:10.0.0.20, DNS:front.example.com',
        clientCertificates: 'required',
        ended: true,
      },
    ]);
    expect(() => pair.usesTls('mqtt')).toThrow('there is no listener "mqtt"');
  });
});

describe('a listener that terminates TLS', () => {
  const serviceOf = (options: AmqpListenerOptions) =>
    placePair({ listeners: [HaproxyListener.amqp(PLAIN, options)] }).platform.service(0);

  it('keeps its key, and a secret certificate, out of the files', () => {
    const { files, secrets } = serviceOf({ tls: { certificate: tls.key, key: tls.key } });
    expect(files.find(({ path }) => path.endsWith('amqp.pem'))).toMatchObject({
      text: '@@secret-chain:tls-certificate-amqp@@\n@@secret-key:tls-key-amqp@@\n',
      mode: '0400',
    });
    expect(secrets.map(({ name }) => name)).toContain('tls-key-amqp');
  });

  it('gives another version of a fetched key another name, since machines fetch each name once', () => {
    const nameOf = (versionId: string) =>
      serviceOf({ tls: { ...tls, key: Secret.fromKms('front/key', { versionId }) } }).secrets.at(-1)?.name;
    expect(nameOf('v2')).not.toBe(nameOf('v1'));
  });

  it('warns of a certificate that has expired', () => {
    const own = new Authority('own');
    const old = {
      certificate: own.issue('mq', 'IP:10.0.0.20', [2020, 2021]).cert,
      key: Secret.of(Fn.file('key.pem')),
    };
    own.remove();
    const { pair } = placePair({ listeners: [HaproxyListener.amqp(PLAIN, { tls: old })] });
    expect(pair.node.metadata.map(({ data }): unknown => data)).toEqual([
      expect.stringContaining('tls.certificate of listener amqp expired on'),
    ]);
  });

  it.each([
    [{}, 'required'],
    [{ clientCertificates: 'asked' }, 'optional'],
  ] as const)('verifies clients by their CA with %j', (options, word) => {
    const listener = HaproxyListener.amqp(PLAIN, { tls: { ...tls, clientAuthority: authority, ...options } });
    expect(textOf(listener)).toContain(`amqp.clients.crt" verify ${word}`);
  });

  it.each<[Partial<Record<keyof ListenerTls | 'cert', unknown>>, string]>([
    [{ key: 'text' }, 'tls.key must be a Secret, got plain text'],
    [{ certificate: 'front.pem' }, 'tls.certificate must be PEM text'],
    [{ certificate: undefined }, 'tls.certificate must be a Secret, got undefined'],
    [{ certificate: `${tls.certificate}-----BEGIN PRIVATE KEY-----` }, 'must not contain a private key'],
    [{ serverName: 'other.example.com' }, 'tls.certificate must name other.example.com, got '],
    [{ certificate: certificateFor('mq').certificate }, 'tls.certificate must name 10.0.0.20, got DNS:mq'],
    [{ key: certificateFor('other').key }, 'tls.key must belong to the first certificate'],
    [{ certificate: tls.certificate.trim() + authority }, 'must begin each certificate on a new line'],
    [{ serverName: 'a b' }, 'tls.serverName must be a DNS name'],
    [{ clientCertificates: 'required' }, 'tls.clientCertificates needs tls.clientAuthority'],
    [{ cert: 'text' }, 'there is no such option, got "tls.cert"'],
  ])('rejects wrong options (%#)', (wrong, message) => {
    expect(() => serviceOf({ tls: { ...tls, ...wrong } as ListenerTls })).toThrow(message);
  });
});

it.each<[IRabbitMqTarget, AmqpListenerOptions, string]>([
  [PLAIN, {}, 'the brokers or the listener must use TLS, got plain port 5672'],
  [withTls({}), { tls }, 'serverTls.authority is required'],
  [withTls({ authority, clientCertificates: 'required' }), { tls }, 'so that TLS passes through'],
  [
    withTls({ clientCertificates: 'required' }),
    { check: { probe: { kind: 'amqp' } } },
    'must not talk to a port',
  ],
  [{ ...withTls({}), proxyProtocol: true }, { proxyProtocol: false }, 'proxyProtocol must be true'],
])('rejects an amqps listener that could not work (%#)', (target, options, message) => {
  expect(() => textOf(HaproxyListener.amqps(target, options))).toThrow(message);
});

describe('servers by name', () => {
  const named = (address: string) => ({ nodes: [{ name: 'mq-a', address }] });

  it('are verified by their own names', () => {
    const text = textOf(HaproxyListener.amqps(named('a.corp.example'), { tls, serverTls: { authority } }));
    expect(text).toMatch(
      /server mq-a a.corp.example:5671 ssl .* verifyhost a.corp.example .* init-addr none\n/,
    );
  });

  it.each(['mq a', 'mq..example', 'mq:5672', '-mq', '', '::1'])('must not be named "%s"', (address) => {
    expect(() => textOf(HaproxyListener.amqp(named(address)))).toThrow('an IPv4 address or a DNS name');
  });
});
