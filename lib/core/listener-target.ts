import { ITerraformDependable } from 'cdktf';
import { HaproxyCheck } from '../proxy/config/haproxy-config';
import { Connections } from './connections/connections';
import { Port } from './connections/port';
import { NodePorts } from './model/ports';
import { ServedTls } from './model/tls';

/** Usual ports of AMQP and of the management pages over TLS. */
export const TLS_PORTS = { amqp: 5671, management: 15_671 } as const;

/** Servers that a listener can stand in front of, whatever they serve. */
export interface IListenerTarget {
  /**
   * The servers. A `HaproxyPair` also takes a DNS name as `address`.
   * Adding a node must not change the order of the others.
   */
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** The proxy is made after this resource, so that its first check finds living servers. */
  readonly ready?: ITerraformDependable;
  /**
   * Makes the servers wait for the proxies, in place of `ready`. It suits one server that advertises its
   * listener. That listener is not essential, and a deploy of the proxies does not wait for its server.
   * @default the proxies wait for the servers
   */
  readonly comeAfter?: (proxies: ITerraformDependable) => void;
  /** The servers' firewall, which is opened for the proxies. @default nothing is opened */
  readonly connections?: Connections;
  /**
   * Names of nodes that get connections only while no other node lives.
   * @default none
   */
  readonly backup?: readonly string[];
  /**
   * Closes connections to backup nodes as soon as another node lives again.
   * @default false: those connections go on until they end
   */
  readonly reclaims?: boolean;
  /** How nodes are checked, unless a listener has its own settings. @default the defaults of the listener */
  readonly check?: HaproxyCheck;
  /**
   * Ports that a listener refuses to balance.
   * @default none
   */
  readonly nodePorts?: readonly NodePorts[];
}

/** Nodes of RabbitMQ that a listener can stand in front of, e.g. a `RabbitMqCluster`. */
export interface IRabbitMqTarget extends IListenerTarget {
  /** @default 5672, or `tls.amqpPort` with `tls.only` */
  readonly amqpPort?: number;
  /**
   * Port of the management pages, where the nodes have them.
   * @default none: only the AMQP port is checked, and a management listener goes to 15672, or to 15671
   *   with `tls.only`
   */
  readonly managementPort?: number | undefined;
  /** Path of the management pages. @default '/' */
  readonly managementPath?: string;
  /** How the nodes speak TLS. @default they speak none */
  readonly tls?: ServedTls | undefined;
  /** Whether every AMQP connection must begin with the PROXY protocol. @default false */
  readonly proxyProtocol?: boolean;
  /** Heartbeat that the nodes propose to clients; 0 for none. @default 60, as RabbitMQ */
  readonly heartbeatSeconds?: number;
  /**
   * Makes the nodes expect the PROXY protocol on every AMQP connection; see `proxyProtocol`.
   * @throws ValidationError when that would shut out a connection that the nodes need
   */
  expectProxyProtocol?(): void;
}

/** Returns the AMQP port of `target`, or the documented default. */
export function amqpPortOf({ amqpPort, tls }: IRabbitMqTarget): number {
  return amqpPort ?? (tls?.only === true ? tls.amqpPort : Port.amqp.from);
}

/** Returns the port of the management pages of `target`, or the documented default. */
export function managementPortOf({ managementPort, tls }: IRabbitMqTarget): number {
  return managementPort ?? (tls?.only === true ? TLS_PORTS.management : Port.management.from);
}

/** Returns the heartbeat of `target` in seconds, or the documented default. */
export function heartbeatOf({ heartbeatSeconds = 60 }: IRabbitMqTarget): number {
  return heartbeatSeconds;
}
