import { connect, ConnectionOptions } from 'node:tls';

/** Performs a TLS handshake. Resolves to the fingerprint of the certificate that the server presents. */
export function shownCertificate(options: ConnectionOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(options, () => {
      resolve(socket.getPeerCertificate().fingerprint256);
      socket.end();
    }).on('error', reject);
  });
}
