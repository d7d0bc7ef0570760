import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pythonScript } from '../../lib/core/node/script';
import { run } from '../../scripts/command';
import { registryImages } from '../../stacks/images';
import { Authority, Pair } from '../certificates/authority';

const SCRIPT = '/opt/brokers/bin/rocketmq-certificate';
const CHECK = `${SCRIPT} check ''`;
const KEY = '/etc/brokers/secrets/proxy-tls-key';
const folder = mkdtempSync(join(tmpdir(), 'rocketmq-certificate-'));
const authority = new Authority('own');
const good = authority.issue('mq', 'DNS:*.example.com,IP:10.0.0.20');
const expired = authority.issue('mq', 'DNS:mq', [2020, 2021]);

type Files = Readonly<Record<string, string>>;

/** Runs `command` in a container without a proxy, which has got `pair` and `files`. Returns what it prints. */
async function told({ cert, key }: Pair, files: Files, command: string): Promise<string> {
  const root = mkdtempSync(join(folder, 'proxy-'));
  const all = {
    [SCRIPT]: pythonScript('rocketmq-certificate').text,
    '/opt/brokers/bin/rocketmq_remoting.py': pythonScript('rocketmq_remoting').text,
    '/etc/brokers/manifest': `0400 root reload ${KEY}\n`,
    '/etc/rocketmq/cluster.json': '{}',
    '/etc/rocketmq/tls.crt': cert,
    [KEY]: key,
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const options = ['--rm', '--network=none', '--user=root', `--volume=${root}:/given:ro`, '--entrypoint=sh'];
  const script = `cp -r /given/* / && mkdir -p /var/lib/rocketmq && ${command} && echo taken`;
  const { output } = await run('docker', ['run', ...options, registryImages().rocketmq, '-c', script]);
  return output.trim();
}

afterAll(() => {
  rmSync(folder, { recursive: true });
  authority.remove();
});

describe('tls.serverName', () => {
  const named = (name: string): Files => ({ '/etc/rocketmq/tls.name': `${name}\n` });

  it.each(['mq.example.com', '10.0.0.20'])('%s is found in a certificate', async (name) => {
    expect(await told(good, named(name), `${CHECK} && ${SCRIPT} start`)).toBe('taken');
  });

  it.each([
    ['example.com', CHECK, good],
    ['10.0.0.2', `${SCRIPT} start`, good],
    ['common', CHECK, authority.issue('common', 'IP:10.0.0.20')],
  ])('%s is missed in a certificate for others', async (name, command, pair) => {
    expect(await told(pair, named(name), command)).toContain(`tls.certificate must name ${name}:`);
  });
});

describe('the certificate that a proxy serves', () => {
  const serving = ({ cert }: Pair): Files => ({
    '/run/rocketmq/tls.crt': cert,
    '/run/rocketmq/proxy.json': '{"tlsCertWatchIntervalMs":1000}',
  });

  it('is checked and recorded by the roll-out after a first boot', async () => {
    expect(await told(expired, serving(expired), CHECK)).toContain('tls.certificate expired on');
    expect(await told(good, serving(good), `${CHECK} && test -s /var/lib/rocketmq/tls.crt`)).toBe('taken');
  });

  it.each([
    ['it was recorded', { '/var/lib/rocketmq/tls.crt': expired.cert }],
    ['an earlier release started the proxy', { '/run/rocketmq/proxy.json': '{}' }],
  ])('may expire if %s', async (_, files) => {
    expect(await told(expired, { ...serving(expired), ...files }, CHECK)).toBe('taken');
  });
});

it('reads a pair that an editor on Windows has saved', async () => {
  const saved = (pem: string): string => `\uFEFF${pem.replaceAll('\n', '\r\n')}`;
  expect(await told({ cert: saved(good.cert), key: saved(good.key) }, {}, CHECK)).toBe('taken');
});
