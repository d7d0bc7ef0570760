import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFile } from '../../core/model/text/text-file';
import { writeCertificateAndKey } from './openssl';
import { createCertificateFolder, CertificateFiles, certificateFilesIn } from './certificate-folder';

/** Ten years with their leap days. */
const CA_DAYS = 3653;
const DAY_MILLISECONDS = 86_400_000;

/** The certificate authority (CA) of a certificate folder. */
export interface CertificateAuthority extends CertificateFiles {
  /** Whether this call created it. */
  readonly isNew: boolean;
}

/**
 * Returns the CA in `folder`, creating it if there is none. Never changes an existing CA.
 * @throws Error if the CA cannot sign a certificate that is valid for `days`
 */
export function caIn(folder: string, days: number): CertificateAuthority {
  const home = join(folder, 'authority');
  const files = certificateFilesIn(home);
  const isNew = !existsSync(files.certificate) && createCertificateFolder(home, writeCa);
  assertSigns(files, days);
  return { ...files, isNew };
}

function writeCa(draft: string): void {
  writeCertificateAndKey(draft, {
    // Clients find an issuer by name, so two CAs in one bundle need different names.
    commonName: `cdktf-brokers authority ${randomBytes(4).toString('hex')}`,
    days: CA_DAYS,
    bits: 3072,
    extensions: [
      'basicConstraints = critical, CA:TRUE, pathlen:0',
      'keyUsage = critical, keyCertSign, cRLSign',
    ],
  });
}

function assertSigns(files: CertificateFiles, days: number): void {
  const certificate = read(files.certificate, 'PEM certificate', (pem) => new X509Certificate(pem));
  const key = read(files.key, 'PEM key without a passphrase', createPrivateKey);
  if (!certificate.ca) throw createUnusableCaError(`${files.certificate} is not a CA certificate`);
  if (!certificate.checkPrivateKey(key))
    throw createUnusableCaError(`${files.key} is not the key of ${files.certificate}`);
  const left = Math.floor((Date.parse(certificate.validTo) - Date.now()) / DAY_MILLISECONDS);
  if (left >= days) return;
  const fewer = left > 0 ? `pass --days ${left}, or ` : '';
  throw new Error(
    `the CA expires on ${certificate.validTo}, before the certificate would: ` +
      `${fewer}use another --folder to create a new CA`,
  );
}

function read<T>(path: string, what: string, parse: (pem: string) => T): T {
  if (!existsSync(path)) throw createUnusableCaError(`${path} is missing`);
  const pem = readTextFile(path);
  try {
    return parse(pem);
  } catch {
    throw createUnusableCaError(`${path} is not a ${what}`);
  }
}

function createUnusableCaError(problem: string): Error {
  return new Error(`${problem}: restore the CA's files, or use another --folder to create a new CA`);
}
