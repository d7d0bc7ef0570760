import { tcpPort } from '../core/model/ports';
import { PortSpec } from '../core/model/service';

/** Ports that all hosts have in common. */
export const ROCKETMQ_PORTS = {
  nameServer: 9876,
  controller: 9878,
  remotingProxy: 8080,
  grpcProxy: 8081,
  proxyMetrics: 5557,
} as const;

/** Port of the brokers of the first group; those of the n-th listen 10 (n - 1) above it. */
const FIRST_BROKER = 10_911;
const STEP = 10;
/** A broker listens so far below its port as well, for clients with `vipChannelEnabled`. */
const FAST_BELOW = 2;

/** Port of the brokers of a group, by its place among all. */
export function brokerPort(group: number): number {
  return FIRST_BROKER + STEP * group;
}

/** Port where a broker that listens on `port` shows its metrics: brokers of a host share its address. */
export function brokerMetricsPort(port: number): number {
  return port + 2;
}

/** Lists the ports that a client needs without the proxies: that of name servers, and both of each of `groups` groups of brokers. */
export function directPorts(groups: number): readonly number[] {
  const brokers = Array.from({ length: groups }, (_, group) => brokerPort(group));
  return [ROCKETMQ_PORTS.nameServer, ...brokers.flatMap((port) => [port, port - FAST_BELOW])];
}

/** Ports of a broker that listens on `port`. */
export function brokerPorts(port: number): readonly PortSpec[] {
  return [
    tcpPort('remoting', port, 'group'),
    tcpPort('fast-remoting', port - FAST_BELOW, 'group'),
    tcpPort('replication', port + 1, 'group'),
  ];
}
