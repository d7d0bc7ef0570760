/** Decides how a diff shows a file. */
import { Fn } from 'cdktf';
import { FileSpec } from '../../core/model/hosts/service';
import { isUnresolved } from '../../core/model/options/unresolved';
import { secretNamesIn } from '../../core/model/secrets/secret';
import { shortDigest } from '../../core/model/text/digest';
import { knownCertificateOf, PEM } from '../../core/model/tls/certificate';
import { findGeneratedCertificate } from '../../core/tls/generated-tls';
import { ShownValue } from './shown-texts';

/** Terraform takes quadratic time to compare two lists. */
const MAX_LINES = 300;
const PEM_OR_LINE = new RegExp(`${PEM.source}|.+`, 'g');

type Parts = Readonly<Record<string, ShownValue>>;

/** Returns the named parts of a file. Of a list, Terraform prints only the changed lines and the next. */
export function showFile({ path, text, shownAs }: Pick<FileSpec, 'path' | 'text' | 'shownAs'>): Parts {
  if (shownAs !== undefined) return shownAs;
  const certificates = showCertificates(path, text);
  if (certificates !== undefined) return certificates;
  const lines = text.replace(/\n$/, '').split('\n');
  // Terraform compares JSON by its structure.
  if (path.endsWith('.json') || lines.length > MAX_LINES) return { [`file ${path}`]: text };
  return { [`file ${path}`]: lines.length === 1 ? lines.join() : lines };
}

/** Shows the names of the first certificate, and when each expires. Is undefined for any other file. */
function showCertificates(path: string, text: string): Parts | undefined {
  const items = (text.match(PEM_OR_LINE) ?? []).filter((item) => secretNamesIn(item).length === 0);
  const chain = items.flatMap((item) => describeCertificate(item, path) ?? []);
  if (chain[0] === undefined || chain.length < items.length) return undefined;
  return {
    [`certificate ${path}, for`]: chain[0].names,
    [`certificate ${path}, expires`]: chain.map(({ expiry }) => expiry).join(', '),
  };
}

function describeCertificate(pem: string, path: string): { names: string; expiry: string } | undefined {
  if (isUnresolved(pem) && path.endsWith('.pem')) {
    const checksum = (): string => Fn.substr(Fn.sha256(pem), 0, 12);
    return findGeneratedCertificate(pem) ?? { names: 'unknown', expiry: `unknown (checksum ${checksum()})` };
  }
  const certificate = knownCertificateOf(pem);
  if (certificate === undefined) return undefined;
  const { subjectAltName, subject, validToDate } = certificate;
  return {
    names: subjectAltName?.replace(/(?:DNS|IP Address):/g, '') ?? subject.replaceAll('\n', ', '),
    expiry: `${validToDate.toISOString().slice(0, 10)} (checksum ${shortDigest(pem)})`,
  };
}
