import { protocolsOf } from '../listeners/protocols';
import { RabbitMqPlugin } from '../service/plugins';
import { erlangString } from './erlang-term';
import { TlsConf } from './listeners';

const FOLDER = '/etc/rabbitmq/tls';

/** Where a node has its certificates. A certificate and its key share a file, so one rename changes both. */
export const TLS_PATHS = {
  folder: FOLDER,
  server: `${FOLDER}/server.pem`,
  clientAuthority: `${FOLDER}/client-authority.pem`,
  node: `${FOLDER}/node.pem`,
  nodeAuthority: `${FOLDER}/node-authority.pem`,
  distribution: `${FOLDER}/distribution.config`,
} as const;

/** RabbitMQ's TLS guide advises these versions only. */
const VERSIONS = ['tlsv1.3', 'tlsv1.2'];
const MECHANISMS = ['PLAIN', 'AMQPLAIN', 'EXTERNAL'];

/**
 * Renders the lines of `rabbitmq.conf` for TLS and certificate authentication.
 * @param plugins the enabled plugins with their dependencies
 * @param given keys that the user sets. They replace our TLS versions and authentication mechanisms
 */
export function tlsLines(
  { clientCertificates }: TlsConf,
  plugins: readonly RabbitMqPlugin[],
  given: readonly string[],
): readonly string[] {
  const unlessGiven = (key: string, values: string | readonly string[]): readonly string[] => {
    if (given.some((other) => other === key || other.startsWith(`${key}.`))) return [];
    if (typeof values === 'string') return [`${key} = ${values}`];
    return values.map((value, index) => `${key}.${index + 1} = ${value}`);
  };
  const listeners = protocolsOf(plugins).flatMap(({ tls }) => tls ?? []);
  const verifies = clientCertificates !== 'none';
  return [
    ...['ssl_options', ...listeners.flatMap(({ own }) => own ?? [])].flatMap((prefix) => [
      `${prefix}.certfile = ${TLS_PATHS.server}`,
      `${prefix}.keyfile = ${TLS_PATHS.server}`,
      // The plugins for WebSockets have no such setting in 4.3.
      ...(prefix.startsWith('web_') ? [] : unlessGiven(`${prefix}.versions`, VERSIONS)),
    ]),
    // Each handshake reads the files, so a new certificate needs no command.
    'ssl_options.bypass_pem_cache = true',
    `ssl_options.verify = ${verifies ? 'verify_peer' : 'verify_none'}`,
    `ssl_options.fail_if_no_peer_cert = ${clientCertificates === 'required'}`,
    ...(verifies
      ? [
          `ssl_options.cacertfile = ${TLS_PATHS.clientAuthority}`,
          ...unlessGiven('auth_mechanisms', MECHANISMS),
          ...unlessGiven('ssl_cert_login_from', 'common_name'),
          ...listeners.flatMap(({ certificateLogin: key }) =>
            key === undefined ? [] : unlessGiven(key, 'true'),
          ),
        ]
      : []),
  ];
}

/** Renders the options of TLS between nodes. Both ends verify each other. */
export function renderDistributionOptions(): string {
  const both = [
    `{cacertfile, ${erlangString(TLS_PATHS.nodeAuthority)}}`,
    `{certfile, ${erlangString(TLS_PATHS.node)}}`,
    `{keyfile, ${erlangString(TLS_PATHS.node)}}`,
    '{verify, verify_peer}',
  ].join(', ');
  return `[{server, [${both}, {fail_if_no_peer_cert, true}]},\n {client, [${both}]}].\n`;
}
