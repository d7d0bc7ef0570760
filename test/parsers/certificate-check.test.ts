import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  IssuedCertificate,
  issueClientCertificate,
  issueServerCertificate,
} from '../../lib/certificates/issue';
import { nodeScript } from '../../lib/core/node/script';
import { run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { expire } from '../rabbitmq/certificates';

const folder = mkdtempSync(join(tmpdir(), 'brokers-certificates-'));
const read = (path: string): string => readFileSync(path, 'utf8');
const pairOf = ({ certificate, key }: Pick<IssuedCertificate, 'certificate' | 'key'>): string =>
  read(certificate) + read(key);
const hosts = ['*.example.com', '10.0.0.1', 'mq-1'];
const good = issueServerCertificate({ folder, name: 'good', hosts });
const old = issueServerCertificate({ folder, name: 'old', hosts });
const client = issueClientCertificate({ folder, name: 'client' });
const foreign = issueServerCertificate({ folder: join(folder, 'foreign'), name: 'foreign', hosts });

type Files = Readonly<Record<string, string>>;
const USUAL: Files = {
  names: 'server mq.example.com\nserver 10.0.0.1\nnode mq-1\n',
  'server.pem': pairOf(good),
};

/** Runs the check over installed files, and over staged ones if there are any. Resolves to its complaint. */
async function complaint(installed: Files, staged?: Files, hasData = false): Promise<string> {
  const root = mkdtempSync(join(folder, 'node-'));
  const below = (prefix: string, files: Files): [string, string][] =>
    Object.entries({ ...USUAL, ...files }).map(([name, text]) => [`${prefix}/${name}`, text]);
  const all: [string, string][] = [
    ['check', nodeScript('rabbitmq-certificates').text],
    ...below('tls', installed),
    ...(staged === undefined ? [] : below('staged/etc/rabbitmq/tls', staged)),
  ];
  for (const [path, text] of all) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  chmodSync(join(root, 'check'), 0o755);
  const data = hasData ? 'mkdir -p /var/lib/rabbitmq/mnesia/rabbit@mq-1;' : '';
  const script = `cp -r /given/tls /etc/rabbitmq; ${data} /given/check ${staged === undefined ? '' : '/given/staged'}`;
  const options = [
    '--rm',
    '--network=none',
    `--volume=${root}:/given:ro`,
    '--env=RABBITMQ_NODENAME=rabbit@mq-1',
  ];
  const { code, output } = await run('docker', [
    'run',
    ...options,
    '--entrypoint=sh',
    engineImages().rabbitmq,
    '-c',
    script,
  ]);
  expect(code).toBe(output === '' ? 0 : 1);
  return output.trim();
}

beforeAll(() => expire(old));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe("the check of a node's certificates", () => {
  const authority = read(good.authority.certificate);

  it('takes pairs that fit, name the node and have their issuer', async () => {
    const authorities = {
      'server-authority.pem': authority,
      'client-authority.pem': authority,
      'node-authority.pem': authority,
    };
    expect(await complaint({}, { ...authorities, 'node.pem': pairOf(good) })).toBe('');
  });

  it.each<[string, Files, string]>([
    [
      'another key',
      { 'server.pem': pairOf({ ...good, key: old.key }) },
      'the key does not belong to the first certificate',
    ],
    ['another name', { names: 'server mq.example.org\n' }, 'its certificate does not name mq.example.org'],
    ['another address', { names: 'server 10.0.0.2\n' }, 'its certificate does not name 10.0.0.2'],
    [
      'another issuer',
      { 'server-authority.pem': read(foreign.authority.certificate) },
      'unable to get local issuer',
    ],
    ["a client's pair", { 'server.pem': pairOf(client) }, 'certificate purpose'],
    [
      'a key that Erlang skips',
      { 'server.pem': `${read(good.certificate)}\uFEFF${read(good.key)}` },
      'byte order mark',
    ],
    ['no authority of clients', { 'client-authority.pem': 'text\n' }, 'its clientAuthority cannot be read'],
  ])('refuses %s', async (_, staged, reason) => {
    expect(await complaint({}, staged)).toMatch(new RegExp(`^tls is refused: .*${reason}.*$`));
  });

  it('refuses an expired certificate when it is new, or the node is', async () => {
    const expired = { 'server.pem': pairOf(old) };
    expect(await complaint({}, expired, true)).toMatch(
      /^tls is refused: certificate has expired .*notAfter=/,
    );
    expect(await complaint(expired)).toContain('certificate has expired');
  });

  it('lets a node whose certificate has expired restart, and take other changes', async () => {
    const expired = { 'server.pem': pairOf(old) };
    expect([await complaint(expired, undefined, true), await complaint(expired, expired, true)]).toEqual([
      '',
      '',
    ]);
  });

  it('takes another authority between nodes only after both', async () => {
    const other = read(foreign.authority.certificate);
    const between = (issued: IssuedCertificate, trusted: string): Files => ({
      'node.pem': pairOf(issued),
      'node-authority.pem': trusted,
    });
    expect(await complaint(between(good, authority), between(foreign, other))).toContain(
      'tls.betweenNodes is refused: nodes would not trust each other meanwhile',
    );
    expect(await complaint(between(good, authority + other), between(foreign, authority + other))).toBe('');
  });
});
