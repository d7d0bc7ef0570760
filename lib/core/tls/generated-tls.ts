/** Creates the CA and the certificates of `tls: true`. */
import { Fn, Lazy, TerraformLocal, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { ProductTls } from '../model/product/product';
import { ISecret } from '../model/secrets/secret';
import { ResolvedTls, ServerTlsOptions, TlsOptions } from '../model/tls/tls';
import { Secret } from '../secret';
import { TerraformData } from '../terraform/blocks/terraform-data';
import { TlsResource } from '../terraform/blocks/tls-resource';

const LIFETIME = { validity_period_hours: 3653 * 24, early_renewal_hours: 30 * 24 };
/** Tells an address from a name, which may be known only at apply. */
const IS_ADDRESS = 'can(cidrhost(format("%s/32", name), 0))';

const AUTHORITY_NAME = 'cdktf-brokers CA';

const keys = new WeakMap<ISecret, TlsResource>();
const times = new WeakMap<TlsResource, TerraformData>();
const certificates = new Map<string, GeneratedCertificate>();

/** What a diff shows of a generated certificate, as tokens. */
interface GeneratedCertificate {
  readonly names: string;
  readonly expiry: string;
}

/** @param pem is a token, if `tls: true` has generated the certificate */
export function findGeneratedCertificate(pem: string): GeneratedCertificate | undefined {
  return certificates.get(pem);
}

/** Finds the private key whose replacement gives `secret` a new value, if `tls: true` has generated it. */
export function findPrivateKey(secret: ISecret): TlsResource | undefined {
  return keys.get(secret);
}

/** Finds the resource whose `input` says when the private key of `secret` was generated. */
export function findKeyTime(secret: ISecret): TerraformData | undefined {
  const key = keys.get(secret);
  return key && times.get(key);
}

/** What the certificates are for. The functions are called at synth. */
export interface CertifiedGroup {
  readonly name: string;
  readonly betweenNodes: ProductTls['betweenNodes'];
  readonly listHostNames: () => readonly string[];
  /** Lists every name and address by which clients may reach the group. */
  readonly listClientNames: () => readonly string[];
}

/** Completes `options`, which have no certificate. */
export function generateTls(
  parent: Construct,
  options: ServerTlsOptions,
  group: CertifiedGroup,
): ResolvedTls {
  // The capital letter avoids a clash with the construct ids of hosts.
  const scope = new Construct(parent, 'Tls');
  const stack = TerraformStack.of(parent).node.id;
  const key = createKey(scope, 'authority-key');
  const signer = new TlsResource(scope, 'authority', 'self_signed_cert', {
    ...LIFETIME,
    private_key_pem: key.getStringAttribute('private_key_pem'),
    // A client with the CAs of several clusters finds an issuer by its name.
    subject: { common_name: AUTHORITY_NAME, serial_number: key.getStringAttribute('id') },
    is_ca_certificate: true,
    set_subject_key_id: true,
    allowed_uses: ['cert_signing', 'crl_signing'],
  });
  const authority = recordCertificate(signer, AUTHORITY_NAME);
  const issue = (id: string, uses: readonly string[], listNames: () => readonly string[]): TlsOptions => {
    const own = createKey(scope, `${id}-key`);
    const names = new TerraformLocal(scope, `${id}-names`, Lazy.anyValue({ produce: listNames }));
    const certificate = new TlsResource(scope, id, 'locally_signed_cert', {
      ...LIFETIME,
      cert_request_pem: createRequest(scope, id, own, names),
      ca_private_key_pem: key.getStringAttribute('private_key_pem'),
      ca_cert_pem: authority,
      set_subject_key_id: true,
      allowed_uses: ['digital_signature', ...uses],
    });
    return {
      certificate: recordCertificate(certificate, Fn.join(', ', Fn.sort(Fn.distinct(names.asList)))),
      key: toSecret(own.getStringAttribute('private_key_pem_pkcs8'), own),
    };
  };
  // Servers that do not check names would restart for a certificate with a new host.
  const listNodeNames = group.betweenNodes === 'by-name' ? group.listHostNames : () => [group.name];
  return {
    ...options,
    ...issue('server', ['server_auth'], group.listClientNames),
    authority,
    ...(group.betweenNodes && {
      betweenNodes: { ...issue('node', ['server_auth', 'client_auth'], listNodeNames), authority },
    }),
    generated: { authority: toSecret(authority, key), file: `${stack}-${group.name}-ca.pem` },
  };
}

/** Returns the certificate in PEM. */
function recordCertificate(resource: TlsResource, names: string): string {
  const pem = resource.getStringAttribute('cert_pem');
  certificates.set(pem, { names, expiry: resource.getStringAttribute('validity_end_time') });
  return pem;
}

function createKey(scope: Construct, id: string): TlsResource {
  const key = new TlsResource(scope, id, 'private_key', { algorithm: 'ECDSA', ecdsa_curve: 'P256' });
  const time = new TerraformData(scope, `${id}-time`, {
    triggersReplace: key.getStringAttribute('id'),
    input: { generated: '${timestamp()}' },
    lifecycle: { ignoreChanges: ['input'] },
  });
  times.set(key, time);
  return key;
}

function createRequest(scope: Construct, id: string, key: TlsResource, names: TerraformLocal): string {
  const select = (condition: string): string =>
    Lazy.stringValue({
      produce: () =>
        `\${[for name in sort(distinct(local.${names.friendlyUniqueId})) : name if ${condition}]}`,
    });
  const request = new TlsResource(scope, `${id}-request`, 'cert_request', {
    private_key_pem: key.getStringAttribute('private_key_pem'),
    subject: { common_name: `cdktf-brokers ${id}` },
    dns_names: select(`!${IS_ADDRESS}`),
    ip_addresses: select(IS_ADDRESS),
  });
  return request.getStringAttribute('cert_request_pem');
}

function toSecret(value: string, key: TlsResource): Secret {
  const secret = Secret.of(value);
  keys.set(secret, key);
  return secret;
}
