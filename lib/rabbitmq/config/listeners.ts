import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { HostAlias } from '../../core/model/hosts/host';
import { Problems } from '../../core/model/options/problem-collector';
import { ClientCertificates } from '../../core/model/tls/tls';
import { AMQP, Listener, MANAGEMENT, Protocol, protocolsOf } from '../listeners/protocols';
import { RabbitMqPlugin } from '../service/plugins';
import { parseSettings, RabbitMqSetting } from './extra-conf';

/** How the listeners of a node use TLS. */
export interface TlsConf {
  /** Whether all plain ports stay open. Otherwise only those do that a line names. */
  readonly plain: boolean;
  /** Whether the plain management port is open for health checks alone. @default false */
  readonly hasHealthCheckPort?: boolean;
  readonly clientCertificates: ClientCertificates;
}

/** Addresses that mean all interfaces of a host. */
const EVERYWHERE = /^(?:0\.0\.0\.0|\[?::\]?)$/;
const LOOPBACK = /^(?:127\.|localhost$|\[?::1\]?$)/;
/** Settings whose value is an address to listen on, alone or before a port. */
const ADDRESS_KEY =
  /(?:^|\.)(?:listeners\.(?:tcp|ssl)\.[\w-]+|(?:tcp|ssl)\.(?:ip|listener))$|^distribution\.listener\.interface$/;

/**
 * Renders the lines that open and close ports. Leaves out each line that one of `extraLines` replaces.
 * @param plugins the enabled plugins with their dependencies
 */
export function listenerLines(
  plugins: readonly RabbitMqPlugin[],
  extraLines: readonly string[],
  tls: TlsConf | undefined,
): readonly string[] {
  const given = parseSettings(extraLines);
  const isClosed = (protocol: Protocol): boolean =>
    tls?.plain === false && !(protocol === MANAGEMENT && tls.hasHealthCheckPort === true);
  return protocolsOf(plugins).flatMap((protocol) => [
    ...(isClosed(protocol) ? renderClosedListener(protocol, given) : renderOpenListener(protocol, given)),
    ...(tls === undefined || protocol.tls === undefined ? [] : renderOpenListener(protocol.tls, given)),
  ]);
}

/** A line for another port only adds a listener, unless it has our key. */
function renderOpenListener(
  { key, keys, port }: Listener & { readonly key?: string },
  given: readonly RabbitMqSetting[],
): readonly string[] {
  if (key === undefined) return [];
  const ours = `${key} = ${port}`;
  const replaced = given.some(
    (other) =>
      keys.test(other.key) &&
      `${other.key} = ${other.value}` !== ours &&
      (other.key === key || other.value === 'none' || endpointOf(other.value)?.port === port),
  );
  return replaced ? [] : [ours];
}

function renderClosedListener(
  { keys, closedBy }: Protocol,
  given: readonly RabbitMqSetting[],
): readonly string[] {
  const isNamed = given.some(({ key, value }) => keys.test(key) && value !== 'none');
  return closedBy === undefined || isNamed ? [] : [`${closedBy} = none`];
}

/**
 * Lists the ports of `listener` that other hosts reach.
 * @param byDefault whether the default port is open when no setting names one
 */
export function reachablePorts(
  { port, keys, ip }: Listener,
  settings: readonly RabbitMqSetting[],
  byDefault: boolean,
): readonly number[] {
  if (settings.some(({ key, value }) => key === ip && LOOPBACK.test(value))) return [];
  const named = settings.filter(({ key }) => keys.test(key));
  if (named.length === 0) return byDefault ? [port] : [];
  return named.flatMap(({ value }) => {
    const endpoint = endpointOf(value);
    return endpoint === undefined || LOOPBACK.test(endpoint.host) ? [] : [endpoint.port];
  });
}

/**
 * Checks that lines leave a port for clients.
 * @throws ValidationError otherwise
 */
export function assertListeners(
  subject: ErrorSubject,
  plugins: readonly RabbitMqPlugin[],
  extraLines: readonly string[],
  tls: TlsConf | undefined,
): void {
  const settings = parseSettings([...listenerLines(plugins, extraLines, tls), ...extraLines]);
  const linesOf = ({ keys }: Listener): string =>
    settings.flatMap(({ key, value }) => (keys.test(key) ? `"${key} = ${value}"` : [])).join(', ');
  const isOpen = (listener: Listener): boolean => reachablePorts(listener, settings, false).length > 0;
  if (tls?.plain !== false && !isOpen(AMQP)) {
    throw new ValidationError(
      subject,
      `other hosts must reach a plain AMQP port, got ${linesOf(AMQP)}: to close it, set tls and leave out plain`,
    );
  }
  if (tls !== undefined && !isOpen(AMQP.tls)) {
    throw new ValidationError(
      subject,
      `other hosts must reach AMQP over TLS, got ${linesOf(AMQP.tls)}: leave the address out`,
    );
  }
}

/**
 * Checks that each of several brokers has the addresses that its lines listen on. Rejects another IPv4
 * address once for each key: the broker would not start.
 */
export function assertOwnAddresses(
  problems: Problems,
  nodes: readonly HostAlias[],
  linesOf: (node: HostAlias) => readonly string[],
): void {
  const rejected = new Set<string>();
  for (const node of nodes.length === 1 ? [] : nodes) {
    for (const { key, value } of parseSettings(linesOf(node))) {
      const [, host, port = ''] = /^(\d+(?:\.\d+){3})(:\d+)?$/.exec(value) ?? [];
      if (host === undefined || !ADDRESS_KEY.test(key) || rejected.has(key)) continue;
      if (host === node.address || LOOPBACK.test(host) || EVERYWHERE.test(host)) continue;
      rejected.add(key);
      problems.add(
        `${key} must work on all ${nodes.length} brokers, got ${host}, which is not an address of ${node.name}: it would not start; ` +
          `delete this line, use 127.0.0.1, or write settings: { '${key}': (node) => \`\${node.address}${port}\` } (needs TypeScript)`,
      );
    }
  }
}

/** Reads `5671`, `10.0.0.5:5671` or `[::]:5671`. */
function endpointOf(value: string): { readonly host: string; readonly port: number } | undefined {
  const [, host = '', port] = /^(?:(.*):)?(\d{1,5})$/.exec(value) ?? [];
  return port === undefined ? undefined : { host, port: Number(port) };
}
