import { ISecret } from '../core/model/secret';
import { NodeTls, ServerTlsOptions } from '../core/model/tls';

/** TLS for every protocol that brokers offer: AMQP, management, metrics, streams, MQTT and STOMP. */
export interface RabbitMqTls extends ServerTlsOptions {
  /**
   * PEM certificates of the authorities that sign clients' certificates. Such a client may log in without a
   * password, as the user that its common name says.
   * @default clients have no certificates
   */
  readonly clientAuthority?: string | ISecret;
  /**
   * Whether a client without a certificate is refused. Needs `clientAuthority`. Management, metrics and
   * WebSockets ask for none.
   * @default 'asked'
   */
  readonly clientCertificates?: 'asked' | 'required';
}

/** The certificate that nodes show to each other. It must have every host name. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- the nodes need no more options
export interface RabbitMqNodeTls extends NodeTls {}
