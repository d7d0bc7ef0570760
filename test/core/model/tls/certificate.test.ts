import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assertKeyFits, dateWarningOf, knownCertificateOf } from '../../../../lib/core/model/tls/certificate';
import { Secret } from '../../../../lib/core/secret';
import { Authority } from '../../../command/certificates/authority';
import { errorOf } from '../../../error-of';

const folder = mkdtempSync(join(tmpdir(), 'brokers-certificates-'));
const authority = new Authority('own');
const { cert, key } = authority.issue('mq', 'DNS:mq');

function fileWith(content: string | Buffer): Secret {
  const path = join(mkdtempSync(join(folder, 'file-')), 'saved.pem');
  writeFileSync(path, content);
  return Secret.fromFile(path);
}

const checking = (certificate: string | Secret, secret: Secret) => (): void => {
  assertKeyFits('mq', 'tls', knownCertificateOf(certificate), secret);
};

afterAll(() => {
  rmSync(folder, { recursive: true });
  authority.remove();
});

describe('a key in a file', () => {
  it.each([
    ['as OpenSSL writes it', key],
    ['as an editor on Windows saves it', `\uFEFF${key.replaceAll('\n', '\r\n')}`],
    ['behind its certificate', `Bag Attributes\n${cert}${key}`],
  ])('matches %s', (_, text) => {
    expect(checking(cert + authority.certificate, fileWith(text))).not.toThrow();
  });

  it.each([
    ['another certificate', authority.issue('other', 'DNS:mq').cert],
    ['a chain in the wrong order', authority.certificate + cert],
    ['another certificate in a file', fileWith(authority.certificate)],
  ])('is rejected for %s', (_, certificate) => {
    expect(errorOf(checking(certificate, fileWith(key)))).toContain(
      'tls.key must belong to the first certificate of tls.certificate',
    );
  });

  it.each([['cut short', key.slice(0, 120)]])(
    'is rejected when it is %s, without being quoted',
    (_, content) => {
      const message = errorOf(checking(cert, fileWith(content)));
      expect(message).toContain('tls.key must be a private key in PEM');
      expect(message).not.toContain(key.split('\n')[1]);
    },
  );
});

it('leaves what synth cannot read for the hosts to check', () => {
  expect(checking(cert, Secret.fromKms('key'))).not.toThrow();
  expect(checking(Secret.fromKms('certificate'), fileWith(key))).not.toThrow();
});

it.each([
  [2020, 2120, undefined],
  [2020, 2021, 'tls.certificate expired on Jan  1 00:00:00 2021 GMT: renew it'],
  [2119, 2120, 'tls.certificate is not valid before Jan  1 00:00:00 2119 GMT: deploy it after that date'],
])('compares the years %i to %i with today', (from, to, warning) => {
  expect(dateWarningOf('tls.certificate', authority.issue('mq', '', [from, to]).cert)).toBe(warning);
});

it.each([
  ['2029-12-01', undefined],
  ['2029-12-03', 'tls.certificate expires on Jan  1 00:00:00 2030 GMT, in less than 30 days: renew it'],
])('warns 30 days before an expiry: on %s', (today, warning) => {
  const { cert: expiring } = authority.issue('mq', '', [2020, 2030]);
  vi.setSystemTime(today);
  onTestFinished(() => void vi.useRealTimers());
  expect(dateWarningOf('tls.certificate', expiring)).toBe(warning);
});

it('warns about a CA that expires before its certificate', () => {
  vi.setSystemTime(Date.now() + 720 * 86_400_000);
  onTestFinished(() => void vi.useRealTimers());
  expect(dateWarningOf('tls.certificate', cert, authority.certificate)).toMatch(
    /^the CA of tls.certificate expires on/,
  );
});
