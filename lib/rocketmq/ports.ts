import { HostAlias } from '../core/model/hosts/host';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { PortSpec } from '../core/model/hosts/service';
import { tcpPort, unauthenticatedPort } from '../core/model/network/ports';
import { assertInteger } from '../core/model/options/values';

/** Ports that all hosts have in common. */
export const ROCKETMQ_PORTS = {
  nameServer: 9876,
  controller: 9878,
  /** The default of `remotingPort`. */
  remotingProxy: 8080,
  grpcProxy: 8081,
  proxyMetrics: 5557,
  controllerMetrics: 5558,
} as const;

/** Names the port of a server's metrics. */
export const METRICS_PORT_NAME = 'metrics';

/** Broker port of the first group. Each further group adds `STEP`. */
const FIRST_BROKER = 10_911;
const STEP = 10;
/** A broker also listens this far below its port, for clients with `vipChannelEnabled`. */
const FAST_BELOW = 2;

/** Returns the broker port of the group with this index. */
export function brokerPort(group: number): number {
  return FIRST_BROKER + STEP * group;
}

/** Returns the metrics port of the broker on `port`. A host's brokers share its address. */
export function brokerMetricsPort(port: number): number {
  return port + 2;
}

/** Lists the ports that the option `metrics` opens: that of the proxy, and one for each broker group. */
export function listMetricsPorts(groups: number): readonly number[] {
  const brokers = Array.from({ length: groups }, (_, group) => brokerMetricsPort(brokerPort(group)));
  return [ROCKETMQ_PORTS.proxyMetrics, ...brokers];
}

/** Lists the ports for clients that bypass the proxies: the name server's, and two for each broker group. */
export function directPorts(groups: number): readonly number[] {
  const brokers = Array.from({ length: groups }, (_, group) => brokerPort(group));
  return [ROCKETMQ_PORTS.nameServer, ...brokers.flatMap((port) => [port, port - FAST_BELOW])];
}

/** Lists the ports of a broker that listens on `port`. */
export function brokerPorts(port: number): readonly PortSpec[] {
  return [
    tcpPort('remoting', port, 'group'),
    tcpPort('fast-remoting', port - FAST_BELOW, 'group'),
    unauthenticatedPort('replication', port + 1),
  ];
}

/** @throws ValidationError for a privileged port, and for one that another server of a host may use */
export function assertRemotingPort(subject: ErrorSubject, port: number, groups: number): void {
  assertInteger(subject, 'remotingPort', port, 1024, 65_535);
  const { remotingProxy, ...fixed } = ROCKETMQ_PORTS;
  const ofBrokers = Array.from({ length: groups }, (_, group) => brokerPort(group)).flatMap((own) => [
    ...brokerPorts(own).map(({ from }) => from),
    brokerMetricsPort(own),
  ]);
  if (![...Object.values(fixed), ...ofBrokers].includes(port)) return;
  throw new ValidationError(
    subject,
    `remotingPort must differ from the cluster's other ports, got ${port}: use another, such as ${remotingProxy + 10_000}`,
  );
}

/** Returns the `address:port` of each host, by host name. */
export function serversOn(hosts: readonly HostAlias[], port: number): Readonly<Record<string, string>> {
  return Object.fromEntries(hosts.map(({ name, address }) => [name, `${address}:${port}`]));
}

/** Lists the metrics port of a server, if it has one. */
export function metricsPorts(port: number | undefined): readonly PortSpec[] {
  return port === undefined ? [] : [tcpPort(METRICS_PORT_NAME, port, 'operators')];
}
