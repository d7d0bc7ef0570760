import { IListenerTarget } from '../core/listener-target';
import { HostAlias } from '../core/model/hosts/host';

/** Ports that all hosts have in common. */
export const KAFKA_PORTS = {
  /** Replication between brokers, and the checks of a roll-out. */
  inner: 9091,
  clients: 9092,
  controller: 9093,
  /** Controllers with empty disks bootstrap a new cluster here. */
  founding: 9094,
} as const;

/**
 * Ports on which each server's watcher reports what its disk holds.
 *
 * A watcher answers only callers that know `innerPassword`.
 */
export const WATCHER_PORTS = { controller: 9095, broker: 9096 } as const;

/** Ports of the JMX exporter in a watched server. */
export const METRICS_PORTS = { broker: 9404, controller: 9405 } as const;

/** Broker N listens for forwarded clients N ports above this one. */
export const FORWARDED_PORTS_ABOVE = 19_090;
/** Controller N has the node id N above this one. Broker N has the id N. */
const CONTROLLER_IDS_ABOVE = 100;

/** A broker or a controller, and its host. */
export interface KafkaMember extends HostAlias {
  /** Its `node.id`. */
  readonly id: number;
}

/** Numbers the brokers on `hosts`. */
export function brokersOn(hosts: readonly HostAlias[]): readonly KafkaMember[] {
  return hosts.map((host, index) => ({ ...host, id: index + 1 }));
}

/** Numbers the controllers on `hosts`. */
export function controllersOn(hosts: readonly HostAlias[]): readonly KafkaMember[] {
  return hosts.map((host, index) => ({ ...host, id: CONTROLLER_IDS_ABOVE + index + 1 }));
}

/** Returns the port for forwarded clients. Each broker has its own, so that one address can lead to all. */
export function forwardedPortOf({ id }: KafkaMember): number {
  return FORWARDED_PORTS_ABOVE + id;
}

/** Names the port for forwarded clients. */
export function forwardedPortName({ id }: KafkaMember): string {
  return `broker-${id}`;
}

/** One broker. It can be the only target of a listener on a load balancer or a HAProxy pair. */
export interface KafkaBroker extends IListenerTarget {
  /** Its `node.id`, which is the number of its host. */
  readonly id: number;
  /** Name of its host. */
  readonly name: string;
  readonly address: string;
  /** Port for clients behind a load balancer or a published port. It differs for each broker. */
  readonly forwardedPort: number;
  /** Name of `forwardedPort` for `publish`, e.g. `broker-1`. */
  readonly portName: string;
}
