/** Decides when a certificate stops working, for synth, `status` and the roll-out. */

const WARNING_DAYS = 30;
const DAY_MILLISECONDS = 86_400_000;

/** The fields of a certificate that decide its expiry. */
export interface DatedCertificate {
  readonly subject: string;
  readonly issuer: string;
  /** As OpenSSL prints it. */
  readonly validTo: string;
}

/**
 * Returns `certificate`, or the one among its `issuers` that expires before it. Of two issuers with one name,
 * the later counts, since a bundle may still have the previous one.
 */
export function findFirstToExpire(
  certificate: DatedCertificate,
  issuers: readonly DatedCertificate[],
): DatedCertificate {
  if (certificate.subject === certificate.issuer) return certificate;
  const others = issuers.filter(({ subject }) => subject !== certificate.issuer);
  const issuer = findLastToExpire(
    issuers
      .filter(({ subject }) => subject === certificate.issuer)
      .map((each) => findFirstToExpire(each, others)),
  );
  return issuer !== undefined && Date.parse(issuer.validTo) < Date.parse(certificate.validTo)
    ? issuer
    : certificate;
}

export function findLastToExpire(certificates: readonly DatedCertificate[]): DatedCertificate | undefined {
  return certificates.toSorted((one, other) => Date.parse(other.validTo) - Date.parse(one.validTo))[0];
}

export function hasExpired({ validTo }: Pick<DatedCertificate, 'validTo'>): boolean {
  return Date.parse(validTo) < Date.now();
}

/** Says that `name` has expired or soon will. Returns undefined before that. */
export function describeExpiry(name: string, validTo: string): string | undefined {
  if (hasExpired({ validTo })) return `${name} expired on ${validTo}`;
  const isSoon = Date.parse(validTo) < Date.now() + WARNING_DAYS * DAY_MILLISECONDS;
  return isSoon ? `${name} expires on ${validTo}, in less than ${WARNING_DAYS} days` : undefined;
}
