import { ISecret } from './secret';

/** A certificate that servers show to their clients, and its key. */
export interface TlsOptions {
  /** PEM certificate for the names or addresses that clients connect to, followed by its issuers. */
  readonly certificate: string | ISecret;
  /** Private key of the certificate, as PEM without a passphrase. */
  readonly key: ISecret;
}

/** The certificate that hosts show to each other. It must serve both servers and clients. */
export interface NodeTls extends TlsOptions {
  /** PEM certificates of the authority that signed `certificate`. Hosts trust all that it signs. */
  readonly authority: string;
}

/**
 * The TLS of a product. A deploy checks a new pair, installs it, and makes a handshake on every listener.
 * It puts the former pair back if that fails.
 */
export interface ServerTlsOptions extends TlsOptions {
  /**
   * PEM certificates of the authority that signed `certificate`. Deploys and links verify servers by them.
   * @default none: deploys verify no issuer
   */
  readonly authority?: string;
  /**
   * Name or address that clients expect in the certificate. A certificate without it is refused.
   * @default clients expect the address of each host
   */
  readonly serverName?: string;
  /** Whether clients without TLS are served too. @default true for RabbitMQ and RocketMQ, else false */
  readonly plain?: boolean;
  /** Encrypts the traffic between hosts. Adding or removing this stops all hosts at once. @default plain */
  readonly betweenNodes?: NodeTls;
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
  /** The name with a wildcard by which the certificate has `serverName`, if a synth knows of one. */
  readonly wildcard?: string;
  readonly clientCertificates: ClientCertificates;
}
