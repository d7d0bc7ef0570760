import { ISecret } from './secret';

/** A certificate that servers show to their clients, and its key. */
export interface TlsOptions {
  /** PEM certificate for the names or addresses that clients connect to, followed by its issuers. */
  readonly certificate: string | ISecret;
  /** Private key of the certificate, as PEM without a passphrase. */
  readonly key: ISecret;
}

/** Whether servers want a certificate of each client. */
export type ClientCertificates = 'none' | 'asked' | 'required';

/** Describes the TLS of brokers for proxies, load balancers, links and clients. */
export interface ServedTls {
  /** Port of AMQP over TLS. */
  readonly amqpPort: number;
  /** Port of the management pages over TLS, beside plain ports. @default 15671 */
  readonly managementPort?: number;
  /** Whether plain ports are closed. The brokers' `amqpPort` and `managementPort` then speak TLS. */
  readonly only: boolean;
  /** PEM certificates that verify the brokers. Undefined when a public authority does. */
  readonly authority?: string;
  /** A name in the brokers' certificate. Undefined when the certificate has their addresses. */
  readonly serverName?: string;
  readonly clientCertificates: ClientCertificates;
}
