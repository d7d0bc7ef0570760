import { HostAlias } from '../../core/model/hosts/host';
import { readableFile } from '../../core/model/hosts/server-service';
import { FileSpec, PortSpec } from '../../core/model/hosts/service';
import { ResolvedTls } from '../../core/model/tls/tls';
import {
  clientCertificate,
  interNodeCertificate,
  ServedCertificate,
} from '../../core/tls/served-certificate';
import { RabbitMqSetting } from '../config/extra-conf';
import { renderDistributionOptions, TLS_PATHS } from '../config/tls-conf';
import { protocolsOf, proxyProtocolKeyOf } from '../listeners/protocols';
import { RabbitMqPlugin } from '../service/plugins';
import { RabbitMqTls } from './tls-options';
import { serverNamesOf } from './tls-validation';

/** The inputs that determine the listeners of a node. */
export interface ListenerInputs {
  readonly ports: readonly PortSpec[];
  readonly plugins: readonly RabbitMqPlugin[];
  readonly settings: readonly RabbitMqSetting[];
}

/** Describes the certificates of the nodes. A reload clears Erlang's cache of CA certificates. */
export function pairsOf(
  tls: ResolvedTls<RabbitMqTls>,
  nodes: readonly HostAlias[],
  listening: ListenerInputs,
): readonly ServedCertificate[] {
  const { clientAuthority, betweenNodes } = tls;
  const common = { owner: 'rabbitmq', onChange: 'reload' } as const;
  const names = serverNamesOf(tls, nodes);
  const pairs: ServedCertificate[] = [
    { ...clientCertificate(tls, []), ...common, ...tlsPortsOf(listening), names, path: TLS_PATHS.server },
  ];
  if (clientAuthority !== undefined) {
    pairs.push({
      ...common,
      option: 'tls.clientAuthority',
      certificate: clientAuthority,
      path: TLS_PATHS.clientAuthority,
      secretName: () => 'tls-client-authority',
      traits: ['authority'],
      ports: [],
    });
  }
  if (betweenNodes === undefined) return pairs;
  const ports = listening.ports.flatMap(({ name, from }) => (name === 'clustering' ? [from] : []));
  const own = { path: TLS_PATHS.node, names: nodes.map(({ name }) => name) };
  return [...pairs, { ...interNodeCertificate(betweenNodes, { ...common, ports }), ...own }];
}

/** Describes the file with the options of TLS for inter-node connections. */
export function distributionFile(): FileSpec {
  return readableFile(TLS_PATHS.distribution, renderDistributionOptions(), 'restart');
}

function tlsPortsOf({
  ports,
  plugins,
  settings,
}: ListenerInputs): Pick<ServedCertificate, 'ports' | 'proxiedPorts'> {
  const listeners = protocolsOf(plugins).flatMap((protocol) => {
    const [{ tls }, key] = [protocol, proxyProtocolKeyOf(protocol)];
    const proxied = settings.some((each) => each.key === key && /^(?:true|on)$/.test(each.value));
    return ports
      .filter((port) => tls !== undefined && [tls.name, `${tls.name}-${port.from}`].includes(port.name))
      .map(({ from }) => ({ port: from, proxied }));
  });
  return {
    ports: listeners.map(({ port }) => port),
    proxiedPorts: listeners.filter(({ proxied }) => proxied).map(({ port }) => port),
  };
}
