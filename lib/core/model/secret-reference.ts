import { ErrorSubject, ValidationError } from './errors';
import { isUnresolved } from './unresolved';

/** How a node reaches the service that keeps a secret, and which part of the secret it takes. */
export interface SecretFetchOptions {
  /**
   * Region of the secret, e.g. `cn-hangzhou`.
   * @default the region of the instance that fetches it
   */
  readonly region?: string;
  /**
   * Host name of the service, with `:port` unless it is 443. It is always called over TLS.
   * A KMS instance has its own endpoint, `<instance id>.cryptoservice.kms.aliyuncs.com`.
   * @default the VPC's shared endpoint: `kms-vpc.<region>.aliyuncs.com` or `oos-vpc.<region>.aliyuncs.com`
   */
  readonly endpoint?: string;
  /**
   * PEM certificates to verify the endpoint with. A KMS instance needs its CA certificate here.
   * @default the certificates that the node's operating system trusts
   */
  readonly authority?: string;
  /** @deprecated Use `authority`. */
  readonly certificateAuthority?: string;
  /**
   * Member of the JSON object that the secret holds, e.g. `password`; its value is a string.
   * @default the secret as a whole
   */
  readonly field?: string;
}

/** Which version of a KMS secret a node takes. */
export interface KmsSecretOptions extends SecretFetchOptions {
  /**
   * Pins a version, so that a machine made after a rotation gets the same value as the other machines.
   * @default the version that has `versionStage`
   */
  readonly versionId?: string;
  /**
   * Stage label of the version.
   * @default `ACSCurrent`
   */
  readonly versionStage?: string;
}

/** Which version of an OOS parameter a node takes. */
export interface OosParameterOptions extends SecretFetchOptions {
  /**
   * Pins a version, 1 to 100, so that a machine made after a change gets the same value as the others.
   * @default the newest
   */
  readonly version?: number;
}

/** A secret of Key Management Service. */
export interface KmsSecretReference extends Omit<KmsSecretOptions, 'authority' | 'certificateAuthority'> {
  readonly store: 'kms';
  /** The option `authority`, under the name that hosts read. */
  readonly certificateAuthority?: string;
  /** Name in the account of the node, or the ARN of a secret that another account shares. */
  readonly name: string;
}

/** An encrypted parameter of CloudOps Orchestration Service. */
export interface OosParameterReference extends Omit<
  OosParameterOptions,
  'authority' | 'certificateAuthority'
> {
  readonly store: 'oos';
  /** The option `authority`, under the name that hosts read. */
  readonly certificateAuthority?: string;
  readonly name: string;
}

/** Where a node fetches a secret that never passes through Terraform. Holds nothing secret. */
export type SecretReference = KmsSecretReference | OosParameterReference;

const NAMES = {
  // See "CreateSecret" in the KMS API reference, and "GetSecretValue" for the ARN of another account.
  kms: {
    form: /^(?:acs:kms:[a-z0-9-]+:\d+:secret\/)?[\w/+=.@-]{1,192}$/,
    rule: '1-192 letters, digits or _/+=.@- or an ARN acs:kms:<region>:<account>:secret/<name>',
  },
  // See "CreateSecretParameter" in the OOS API reference.
  oos: {
    form: /^(?!ALIYUN|ACS|ALIBABA|ALICLOUD|OOS)[\w-]{1,180}$/,
    rule: '1-180 letters, digits, - or _ and not begin with ALIYUN, ACS, ALIBABA, ALICLOUD or OOS',
  },
};
const OOS_VERSIONS = { first: 1, last: 100 };
const REGION = /^[a-z]{2}(?:-[a-z0-9]+)+$/;
const ENDPOINT = /^[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?::\d{1,5})?$/i;
const NOT_EMPTY = /./s;
const CERTIFICATE = '-----BEGIN CERTIFICATE-----';

/** Names `reference` in messages and outputs, e.g. `KMS secret "prod/rabbitmq", field "cookie"`. */
export function describeReference(reference: SecretReference): string {
  const kind = reference.store === 'kms' ? 'KMS secret' : 'OOS parameter';
  return `${kind} "${reference.name}"${reference.field === undefined ? '' : `, field "${reference.field}"`}`;
}

/**
 * Checks the form of `reference` before a node fetches it. Skips tokens.
 * @throws ValidationError when the service could not have such a secret, and for a malformed endpoint
 */
export function assertReference(subject: ErrorSubject, reference: SecretReference): void {
  const check = (value: string | undefined, form: RegExp, problem: string): void => {
    if (value !== undefined && !isUnresolved(value) && !form.test(value))
      throw new ValidationError(subject, problem);
  };
  const { store, name, region, endpoint, field } = reference;
  check(name, NAMES[store].form, `name must be ${NAMES[store].rule}, got "${name}"`);
  check(region, REGION, `region must look like cn-hangzhou, got "${region}"`);
  check(
    endpoint,
    ENDPOINT,
    `endpoint must be a host name with or without a port, got "${endpoint}": leave out https:// and any path`,
  );
  check(
    reference.certificateAuthority,
    new RegExp(CERTIFICATE),
    `authority must be PEM text that begins with ${CERTIFICATE}: give the certificate, not its path`,
  );
  check(field, NOT_EMPTY, `field of "${name}" must have a name: leave it out for the whole secret`);
  if (reference.store === 'kms') {
    for (const prop of ['versionId', 'versionStage'] as const) {
      check(reference[prop], NOT_EMPTY, `${prop} of "${name}" must not be empty: leave it out`);
    }
  } else assertOosVersion(subject, reference.version);
}

function assertOosVersion(subject: ErrorSubject, version: number | undefined): void {
  const { first, last } = OOS_VERSIONS;
  if (version === undefined || (Number.isInteger(version) && version >= first && version <= last)) return;
  throw new ValidationError(
    subject,
    `version must be a whole number from ${first} to ${last}, got ${version}: leave it out for the newest`,
  );
}
