import { readFileSync } from 'node:fs';
import { CertificateFiles } from '../../lib/command/certificates/certificate-folder';
import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { packScripts } from '../../lib/core/node/archive';
import { deliveredFiles } from '../../lib/core/node/bundle';
import { Secret } from '../../lib/core/secret';
import { ServedCertificate, withCertificates } from '../../lib/core/tls/served-certificate';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { archiveOf } from '../../lib/rollout/agent/files/copies';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { Authority } from '../command/certificates/authority';
import { INTERMEDIATE, Pairs, RSA_1024 } from '../command/certificates/pairs';

const CONTAINER = 'parsers-certificate-check';
const PATH = '/etc/app/tls.pem';
const NAMES = ['DNS:*.example.com', 'IP:10.0.0.1'];
const [pairs, foreign] = [new Pairs(NAMES), new Pairs(NAMES)];
const engine = new DockerCommand({});
const BARE = { files: [], secrets: [], scripts: [], volumes: [], operations: {} };

/** A certificate and key as strings, and how they are used. */
interface Given extends Partial<
  Pick<ServedCertificate, 'authority' | 'traits' | 'names' | 'wantedNames' | 'ports'>
> {
  readonly cert: string;
  readonly key: string;
}

const read = (path: string): string => readFileSync(path, 'utf8');
const textsOf = ({ certificate, key }: CertificateFiles): Given => ({
  cert: read(certificate),
  key: read(key),
});
const good = textsOf(pairs.issue('good'));

function ofYears(years: readonly [number, number]): Given {
  const authority = new Authority('dated');
  const pair = authority.issue('mq', NAMES.join(), years);
  authority.remove();
  return pair;
}

/** Delivers a certificate and key below `root`, without the checks at synth time. */
async function deliver({ cert, key, ...served }: Given, root = ''): Promise<void> {
  const secrets = { certificate: Secret.fromKms('certificate'), key: Secret.fromKms('key') };
  const pair = { option: 'tls', path: PATH, onChange: 'reload', ports: [], ...secrets, ...served } as const;
  const service = withCertificates(BARE as unknown as ServiceSpec, '127.0.0.1', [pair]);
  const copies = [
    ...deliveredFiles({ name: 'app-1', address: '', aliases: [], services: [] }, service).map(
      ({ deliveredTo, text }) => [deliveredTo, text],
    ),
    ...packScripts(service.scripts).map(({ name, text }) => [`/opt/brokers/bin/${name}`, text]),
    ...service.secrets.map(({ name }, index) => [`/etc/brokers/secrets/${name}`, [cert, key][index]]),
  ].map(([to, text = '']) => ({ to: `${root}${to}`, text, mode: 0o755 }));
  await engine.require(['cp', '-', `${CONTAINER}:/`], 'no copy', { input: await archiveOf(copies) });
}

async function shell(script: string): Promise<string> {
  const { code, output } = await run('docker', ['exec', CONTAINER, 'sh', '-ec', script]);
  return `${output.trim()}${code === 0 ? '' : ' (fails)'}`;
}

/** Installs a certificate and key without checking them, as releases before this check did. */
async function serve(given: Given): Promise<void> {
  await deliver(given);
  expect(
    await shell('/opt/brokers/bin/install-files >/dev/null; /opt/brokers/bin/certificates listeners'),
  ).toBe('');
}

/** Resolves to what the check would print in a deploy of `given`. */
async function checked(given: Given): Promise<string> {
  await deliver(given, '/staged');
  const bin = '/staged/opt/brokers/bin';
  return shell(`rm -rf /new; ${bin}/install-files --into /new /staged; ${bin}/certificates check /new`);
}

beforeAll(async () => {
  await run('docker', ['rm', '--force', '--volumes', CONTAINER]);
  const options = ['--detach', '--init', '--network=none', `--name=${CONTAINER}`, '--entrypoint=sleep'];
  await must('docker', 'run', ...options, engineImages().rabbitmq, 'infinity');
});
beforeEach(() => shell('rm -rf /etc/app /etc/brokers /staged'));
afterAll(async () => {
  await must('docker', 'rm', '--force', '--volumes', CONTAINER);
  for (const each of [pairs, foreign]) each.remove();
});

describe('a new pair', () => {
  const intermediate = pairs.issue('intermediate', INTERMEDIATE);
  const leaf = textsOf(pairs.issue('leaf', { issuer: intermediate }));
  const chain = read(intermediate.certificate);
  const { authority } = pairs;

  it.each<[string, Given]>([
    ['its names and its issuer', { ...good, authority, names: ['mq.example.com', '10.0.0.1'] }],
    ['an RSA key, for Java', { ...textsOf(pairs.issue('rsa', { key: ['rsa:2048'] })), traits: ['java'] }],
    ['its intermediate', { ...leaf, cert: leaf.cert + chain, authority: chain + authority }],
    ['no authority, and without its issuers', leaf],
  ])('passes with %s', async (_, given) => {
    expect(await checked(given)).toBe('');
  });

  it('is installed with one key from one file that an editor on Windows has saved', async () => {
    const both = `\uFEFF${good.key}Bag Attributes\n${good.cert}`.replaceAll('\n', '\r\n');
    expect(await checked({ cert: both, key: both })).toBe('');
    expect(await shell(`cat /new${PATH}`)).toBe((good.cert + good.key).trim());
  });

  it.each<[string, Given, RegExp]>([
    ['another key', { ...good, key: leaf.key }, /the key does not belong to the first certificate/],
    ['no certificate', { ...good, cert: good.cert.slice(0, 200) }, /its certificate cannot be read/],
    ['another name', { ...good, names: ['mq.example.org'] }, /does not name mq\.example\.org/],
    ['another address', { ...good, names: ['10.0.0.2'] }, /does not name 10\.0\.0\.2/],
    [
      'its name as the common name alone',
      { ...textsOf(pairs.issue('mq', { extensions: 'extendedKeyUsage=serverAuth' })), names: ['mq'] },
      /does not name mq/,
    ],
    [
      'another issuer',
      { ...good, authority: foreign.authority },
      /unable to get local issuer.*add its CA to the option authority/,
    ],
    [
      'the usage of a client',
      textsOf(pairs.issue('app', { extensions: 'extendedKeyUsage=clientAuth' })),
      /purpose/,
    ],
    ['RSA 1024', textsOf(pairs.issue('weak', RSA_1024)), /key too weak: give an RSA key of 2,048 bits/],
    ['SHA-1', textsOf(pairs.issue('sha1', { digest: 'sha1' })), /SHA-1/],
    ['Ed25519, for Java', { ...textsOf(pairs.issue('ed', { key: ['ed25519'] })), traits: ['java'] }, /Java/],
    ['its chain as the authority', { ...leaf, authority: chain + authority }, /is missing issuers/],
    ['an end in the past', ofYears([2020, 2021]), /has expired: it is valid from Jan {2}1 .* 2020/],
    ['a start in the future', ofYears([2120, 2121]), /is not yet valid/],
  ])('is rejected with %s', async (_, given, reason) => {
    const told = await checked(given);
    expect(told).toMatch(/^tls is rejected: .* \(fails\)$/);
    expect(told).toMatch(reason);
  });

  it('passes with a warning about an address that it does not cover', async () => {
    expect(await checked({ ...good, wantedNames: ['10.0.0.2'] })).toMatch(
      /not name 10\.0\.0\.2: .* reject it$/,
    );
  });

  it('is rejected once it is installed, where no deploy could check it before', async () => {
    await deliver(ofYears([2020, 2021]));
    const files = '/opt/brokers/bin/install-files >/dev/null; /opt/brokers/bin/certificates files';
    expect(await shell(files)).toMatch(/has expired.*\(fails\)$/);
  });
});

describe('a pair in service', () => {
  const expired = ofYears([2020, 2021]);

  it('may expire without keeping other changes from a deploy', async () => {
    await serve(expired);
    expect(await checked({ ...expired, names: ['10.0.0.1'] })).toBe('');
    expect(await checked({ ...expired, key: good.key })).toContain('the key does not belong');
  });

  it('passes as it is when an earlier release has installed it', async () => {
    const weak = textsOf(pairs.issue('weak', RSA_1024));
    await serve(weak);
    await shell('rm -r /etc/brokers/certificates /etc/brokers/in-service');
    expect(await checked(weak)).toBe('');
    expect(await checked(expired)).toContain('has expired');
  });

  it('may fail handshakes after a revert, until the server has loaded it again', async () => {
    await serve({ ...good, ports: [4433] });
    const listen = 'IO::Socket::INET->new(LocalPort => 4433, Listen => 9, ReuseAddr => 1)';
    const hangUp = `perl -MIO::Socket::INET -e '$s = ${listen}; close $s->accept for 1 .. 5'`;
    const server = `${hangUp}; timeout 20 openssl s_server -www -accept 4433 -cert ${PATH}`;
    const mark = `mkdir -p /etc/brokers/former/etc/app; touch /etc/brokers/former${PATH}.back`;
    const check = '/opt/brokers/bin/certificates listeners';
    expect(await shell(`(${server}) >/dev/null 2>&1 & sleep 1; ${mark}; ${check}`)).toBe('');
  });

  it('accepts a new inter-node CA only after both have been trusted', async () => {
    const other = { ...textsOf(foreign.issue('other')), traits: ['client', 'mutual'] } as const;
    const both = pairs.authority + foreign.authority;
    await serve({ ...other, ...good, authority: pairs.authority });
    expect(await checked({ ...other, authority: both })).toContain(
      'hosts would not trust each other during the roll-out',
    );
    await serve({ ...other, ...good, authority: both });
    expect(await checked({ ...other, authority: both })).toBe('');
  });
});
