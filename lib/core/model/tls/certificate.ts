import { createPrivateKey, KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { ErrorSubject, ValidationError } from '../errors';
import { isUnresolved } from '../options/unresolved';
import { assertNoPlaceholder, assertSecret, ISecret } from '../secrets/secret';
import { PRIVATE_KEY_FORM, SecretForm } from '../secrets/secret-form';
import { readTextFile } from '../text/text-file';
import { describeExpiry, findFirstToExpire } from './certificate-expiry';

/** Matches each certificate in PEM text. */
export const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Form of a certificate that is given as a secret. */
export const CERTIFICATE_FORM: SecretForm = {
  pattern: String.raw`[\s\S]*-----BEGIN CERTIFICATE-----[\s\S]*`,
  rule: 'must be a certificate in PEM',
};

/** Parses the certificates in a PEM string or a secret's file. Returns none if any is unreadable. */
export function knownChainOf(pem: string | ISecret): readonly X509Certificate[] {
  try {
    const text = typeof pem === 'string' ? pem : pem.file === undefined ? '' : readTextFile(pem.file);
    return (text.match(PEM) ?? []).map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}

/** Returns the first certificate in a PEM string or a secret's file, if there is one. */
export function knownCertificateOf(pem: string | ISecret): X509Certificate | undefined {
  return knownChainOf(pem)[0];
}

/** Extracts the certificates from a string, dropping any text around them. A token is left unchanged. */
export function certificatesIn(text: string): string {
  return (isUnresolved(text) ? text.trim() : (text.match(PEM) ?? [text]).join('\n')).replaceAll('\r', '');
}

/** Returns the wildcard name through which a certificate matches `name`, if that is known at synth. */
export function wildcardFor(pem: string | ISecret, name: string | undefined): string | undefined {
  if (name === undefined || isUnresolved(name) || isIP(name) !== 0) return undefined;
  const certificate = knownCertificateOf(pem);
  if (certificate?.checkHost(name, { subject: 'never', wildcards: false }) !== undefined) return undefined;
  return certificate?.checkHost(name, { subject: 'never' });
}

/** Describes what synth knows of a certificate's names, for links and clients. */
export function describeNames(
  pem: string | ISecret,
  serverName: string | undefined,
): Record<'wildcard' | 'subjectAltName', string | undefined> {
  return { wildcard: wildcardFor(pem, serverName), subjectAltName: knownCertificateOf(pem)?.subjectAltName };
}

/** Parses all certificates in a string and returns the first. For a secret, reads its file if it has one. */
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
      `${option} must not contain a private key, which would appear in every plan: pass only the certificates`,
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
      throw new ValidationError(
        subject,
        `${option} must contain valid certificates, but certificate ${index + 1} is damaged`,
      );
    }
  });
  if (first !== undefined) return first;
  throw new ValidationError(
    subject,
    `${option} must be PEM text with -----BEGIN CERTIFICATE-----, got none: write readFileSync(path, 'utf8')`,
  );
}

/**
 * Checks the subject alternative names of `certificate`, if it is known at synth.
 * @throws ValidationError, ending with the fix in `fix`, if a name or address is missing
 */
export function assertCertificateNames(
  subject: ErrorSubject,
  option: string,
  certificate: X509Certificate | undefined,
  names: readonly string[],
  fix: string,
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
    `${option} must name ${missing.join(', ')}, got ${certificate.subjectAltName ?? 'no alternative names'}: ${fix}`,
  );
}

/**
 * Checks that the key matches `certificate`, if the key is a file and the certificate is known at synth.
 * @param option the option that holds both, e.g. `tls`
 * @throws ValidationError if the key is unreadable or belongs to another certificate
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
    `${option}.key must belong to the first certificate of ${option}.certificate, but the key in ${file} ` +
      "does not: pass the matching key, and put the server's certificate before its issuers",
  );
}

/**
 * Returns a warning if the certificate is not valid today, or it or its CA expires soon. An error would also
 * block `destroy` and every other stack of the app.
 */
export function dateWarningOf(option: string, pem: string | ISecret, authority = ''): string | undefined {
  const [certificate, ...issuers] = knownChainOf(pem);
  if (certificate === undefined) return undefined;
  const { validFrom } = certificate;
  if (Date.parse(validFrom) > Date.now())
    return `${option} is not valid before ${validFrom}: deploy it after that date`;
  const first = findFirstToExpire(certificate, [...issuers, ...knownChainOf(authority)]);
  const expiry = describeExpiry(first === certificate ? option : `the CA of ${option}`, first.validTo);
  return expiry === undefined ? undefined : `${expiry}: renew it`;
}

function keyIn(subject: ErrorSubject, option: string, file: string): KeyObject {
  try {
    return createPrivateKey(readTextFile(file));
  } catch {
    throw new ValidationError(
      subject,
      `${option} ${PRIVATE_KEY_FORM.rule}, got something else in ${file}: convert it with openssl pkey`,
    );
  }
}
