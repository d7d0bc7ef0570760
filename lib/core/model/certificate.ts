import { createPrivateKey, KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { ErrorSubject, ValidationError } from './errors';
import { assertNoPlaceholder, assertSecret, ISecret } from './secret';
import { PRIVATE_KEY_FORM, SecretForm } from './secret-form';
import { isUnresolved } from './unresolved';

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Form of a certificate that is given as a secret. */
export const CERTIFICATE_FORM: SecretForm = {
  pattern: String.raw`[\s\S]*-----BEGIN CERTIFICATE-----[\s\S]*`,
  rule: 'must be a certificate in PEM',
};

/** Lists the certificates of a text or of a secret's file. Lists none where one cannot be read. */
export function knownChainOf(pem: string | ISecret): readonly X509Certificate[] {
  try {
    const text = typeof pem === 'string' ? pem : pem.file === undefined ? '' : readFileSync(pem.file, 'utf8');
    return (text.match(PEM) ?? []).map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}

/** Returns the first certificate of a text or of a secret's file. Returns nothing where it finds none. */
export function knownCertificateOf(pem: string | ISecret): X509Certificate | undefined {
  return knownChainOf(pem)[0];
}

/** Returns the certificates of a text without what stands around them. A token stays as it is. */
export function certificatesIn(text: string): string {
  return (isUnresolved(text) ? text.trim() : (text.match(PEM) ?? [text]).join('\n')).replaceAll('\r', '');
}

/** Returns the name with a wildcard by which a certificate has `name`, if a synth knows of one. */
export function wildcardFor(pem: string | ISecret, name: string | undefined): string | undefined {
  if (name === undefined || isUnresolved(name) || isIP(name) !== 0) return undefined;
  const certificate = knownCertificateOf(pem);
  if (certificate?.checkHost(name, { subject: 'never', wildcards: false }) !== undefined) return undefined;
  return certificate?.checkHost(name, { subject: 'never' });
}

/** Parses all certificates of a text, and returns the first. Of a secret, returns what its file shows. */
export function firstCertificateOf(
  subject: ErrorSubject,
  option: string,
  pem: string | ISecret,
): X509Certificate | undefined {
  if (typeof pem !== 'string') {
    assertSecret(subject, option, pem);
    return knownCertificateOf(pem);
  }
  if (isUnresolved(pem)) return undefined;
  assertNoPlaceholder(subject, pem);
  if (pem.includes('PRIVATE KEY-----')) {
    throw new ValidationError(
      subject,
      `${option} must not contain a private key, which would show in every plan: give the certificates alone`,
    );
  }
  if (pem.includes('----------BEGIN')) {
    throw new ValidationError(
      subject,
      `${option} must begin each certificate on a new line, got two that are joined: add a line break`,
    );
  }
  const [first] = (pem.match(PEM) ?? []).map((block, index) => {
    try {
      return new X509Certificate(block);
    } catch {
      throw new ValidationError(subject, `${option} must be whole, got a damaged certificate ${index + 1}`);
    }
  });
  if (first !== undefined) return first;
  throw new ValidationError(
    subject,
    `${option} must be PEM text with -----BEGIN CERTIFICATE-----, got none: write readFileSync(path, 'utf8')`,
  );
}

/**
 * Checks the alternative names of `certificate`, if a synth knows it.
 * @throws ValidationError that ends in `way`, for a name or address that the certificate lacks
 */
export function assertCertificateNames(
  subject: ErrorSubject,
  option: string,
  certificate: X509Certificate | undefined,
  names: readonly string[],
  way: string,
): void {
  if (certificate === undefined) return;
  // Erlang and most clients ignore the common name.
  const has = (name: string): boolean =>
    (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name, { subject: 'never' })) !==
    undefined;
  const missing = names.filter((name) => !isUnresolved(name) && !has(name));
  if (missing.length === 0) return;
  throw new ValidationError(
    subject,
    `${option} must name ${missing.join(', ')}, got ${certificate.subjectAltName ?? 'no alternative names'}: ${way}`,
  );
}

/**
 * Checks the key of `certificate`, if the key is a file and a synth knows the certificate.
 * @param option name of the pair, e.g. `tls`
 * @throws ValidationError for a key that cannot be read, or belongs to another certificate
 */
export function assertKeyFits(
  subject: ErrorSubject,
  option: string,
  certificate: X509Certificate | undefined,
  { file }: ISecret,
): void {
  if (certificate === undefined || file === undefined) return;
  if (certificate.checkPrivateKey(keyIn(subject, `${option}.key`, file))) return;
  throw new ValidationError(
    subject,
    `${option}.key must belong to the first certificate of ${option}.certificate, got another in ${file}: ` +
      "give both of one pair, and put the server's certificate before its issuers",
  );
}

/**
 * Words the warning for a certificate that is not valid today.
 * A refusal would also stop `destroy`, and every other stack of the app.
 */
export function dateWarningOf(option: string, pem: string | ISecret): string | undefined {
  const certificate = knownCertificateOf(pem);
  if (certificate === undefined) return undefined;
  const { validFrom, validTo } = certificate;
  if (Date.parse(validTo) < Date.now()) return `${option} expired on ${validTo}: renew it`;
  if (Date.parse(validFrom) > Date.now()) return `${option} is not valid before ${validFrom}: deploy it then`;
  return undefined;
}

function keyIn(subject: ErrorSubject, option: string, file: string): KeyObject {
  try {
    return createPrivateKey(readFileSync(file));
  } catch {
    throw new ValidationError(
      subject,
      `${option} ${PRIVATE_KEY_FORM.rule}, got something else in ${file}: convert it with openssl pkey`,
    );
  }
}
