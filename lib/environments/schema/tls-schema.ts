import * as v from 'valibot';
import { explain, flag, path, section, text } from './values';

const NAME_FILE = 'name its PEM file';

const CERTIFICATE_AND_KEY = {
  certificate: explain('PEM file of the certificate, followed by its issuers.', path),
  key: v.optional(
    explain(
      'PEM file of the private key. Terraform reads it, so only its path is in cdktf.out. Omit it when `secrets` is kms or oos.',
      path,
    ),
  ),
};

const BETWEEN_NODES = section(
  {
    ...CERTIFICATE_AND_KEY,
    authority: explain('PEM file of the CA. Nodes trust every certificate that it signs.', path),
  },
  { certificate: NAME_FILE, authority: NAME_FILE },
);

const COMMON_TLS_SETTINGS = {
  ...CERTIFICATE_AND_KEY,
  authority: v.optional(explain('PEM file of the CA that signed the certificate.', path)),
  serverName: v.optional(explain('Name or address that clients expect in the certificate.', text)),
  plain: v.optional(
    explain('Also accepts clients without TLS. RabbitMQ and RocketMQ do by default, and Kafka cannot.', flag),
  ),
  betweenNodes: v.optional(
    explain(
      'Encrypts inter-node traffic. Adding or removing it stops all hosts at once. Not for RocketMQ.',
      BETWEEN_NODES,
    ),
  ),
};

type TlsSettings<Own extends v.ObjectEntries> = v.InferOutput<
  v.ObjectSchema<typeof COMMON_TLS_SETTINGS & Own, undefined>
>;

/** Describes the setting `tls`. @param own the keys that only one product has */
export function describeTls<const Own extends v.ObjectEntries>(
  own: Own,
): v.OptionalSchema<v.GenericSchema<unknown, TlsSettings<Own>>, undefined> {
  const all = section({ ...COMMON_TLS_SETTINGS, ...own }, { certificate: NAME_FILE });
  return v.optional(explain('Enables TLS for clients. Paths are relative to cdktf.json.', all));
}
