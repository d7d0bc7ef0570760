import { nodeScript } from '../../lib/core/node/script';
import { Authority } from '../certificates/authority';
import { ProxyContainer } from './proxy-container';

const SCRIPT = '/opt/brokers/bin/proxy-certificates';
const authority = new Authority('own');
let container: ProxyContainer;

/** Returns what the script says about `pem` as the certificate of `host`; empty for a good one. */
async function fault(pem: string, host: string): Promise<string> {
  await container.copy({ '/etc/haproxy/tls/amqps.pem': pem, '/etc/haproxy/tls/names': `amqps ${host}\n` });
  const { code, stderr } = await container.exec(SCRIPT);
  expect(code).toBe(stderr === '' ? 0 : 1);
  return stderr.replace('the certificate of listener amqps ', '').replace(/: [^:]*$/, '');
}

beforeAll(async () => {
  const files = { [SCRIPT]: nodeScript('proxy-certificates').text };
  container = await ProxyContainer.start(['--network', 'none'], ['sleep', '3600'], files);
});

afterAll(async () => {
  await container.remove();
  authority.remove();
});

it.each([
  ['DNS:a.example.com,DNS:MQ.example.com', 'mq.Example.com', ''],
  ['critical,IP:::1,email:a@example.com,IP:10.0.0.20', '10.0.0.20', ''],
  ['DNS:*.example.com', 'mq.example.com', ''],
  ['DNS:*.example.com', 'a.mq.example.com', 'must name a.mq.example.com, got *.example.com'],
  ['DNS:*.example.com', 'example.com', 'must name example.com, got *.example.com'],
  ['DNS:10.0.0.20,IP:10.0.0.2', '10.0.0.20', 'must name 10.0.0.20, got 10.0.0.20, 10.0.0.2'],
  ['', 'mq.example.com', 'must name mq.example.com, got no alternative name'],
])('compares the names "%s" with %s', async (names, host, expected) => {
  const { cert, key } = authority.issue('mq.example.com', names);
  expect(await fault(cert + authority.certificate + key, host)).toBe(expected);
});

it.each([
  [1999, 2049, ''],
  [2020, 2021, 'expired on 2021-01-01 00:00 UTC'],
  [2119, 2120, 'is not valid before 2119-01-01 00:00 UTC'],
])('compares the years %i to %i with today', async (from, to, expected) => {
  expect(await fault(authority.issue('mq', 'DNS:mq', [from, to]).cert, 'mq')).toBe(expected);
});

it('reads what Windows saves, and refuses what is cut short or no certificate', async () => {
  const { cert, key } = authority.issue('mq', 'DNS:mq');
  expect(await fault(`\uFEFF${cert.replaceAll('\n', '\r\n')}`, 'mq')).toBe('');
  expect(await fault(cert.slice(0, 300), 'mq')).toBe('cannot be read');
  expect(await fault(key, 'mq')).toBe('cannot be read');
});
