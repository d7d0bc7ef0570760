import { omitUndefined } from '../../core/model/options/options';
import { knownCertificateOf } from '../../core/model/tls/certificate';
import { KafkaServers } from '../servers';
import { FlowEnd } from './properties';

/**
 * Decides how a mirror verifies the brokers of a cluster of this library. It connects to their own
 * addresses, but a certificate needs only the forwarded address if there is one. If synth sees no others, the
 * mirror trusts whatever the cluster's CA has signed, or without one only that very certificate.
 */
export function chooseMirrorTls(
  { settings: { tls }, brokers }: KafkaServers,
  isForwarded: boolean,
): FlowEnd['tls'] {
  if (tls === undefined) return undefined;
  const { certificate, authority } = tls;
  const known = knownCertificateOf(certificate);
  if (!isForwarded || known === undefined || brokers.every(({ address }) => known.checkIP(address)))
    return omitUndefined({ authority });
  return { authority: authority ?? known.toString(), ignoresNames: true };
}
