import { PortSpec } from '../hosts/service';

/** An inclusive range of ports that belong to a single node, and so must not be load-balanced. */
export interface NodePorts {
  readonly from: number;
  readonly to: number;
  /** Traffic that they are for, e.g. `the Erlang port mapper`. */
  readonly use: string;
}

/** Describes a single TCP port. */
export function tcpPort(name: string, port: number, audience: PortSpec['audience']): PortSpec {
  return { name, protocol: 'tcp', from: port, to: port, audience };
}

/** Describes a TCP port for the group's own hosts, which only a firewall protects. */
export function unauthenticatedPort(name: string, port: number): PortSpec {
  return { ...tcpPort(name, port, 'group'), isUnauthenticated: true };
}

/** Describes a TCP port for applications. */
export function clientPort(name: string, port: number, needsLogin: boolean): PortSpec {
  return { ...tcpPort(name, port, 'clients'), ...(!needsLogin && { isUnauthenticated: true }) };
}

/** Drops ports that repeat a protocol, range and audience. The first name stays. */
export function distinctPorts(ports: readonly PortSpec[]): readonly PortSpec[] {
  const keys = ports.map(({ protocol, from, to, audience }) => [protocol, from, to, audience].join(' '));
  return ports.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

/** The manual's names for the ports whose own names, which deployments store, would not be understood. */
const DISPLAY_NAMES: ReadonlyMap<string, string> = new Map([
  ['founding', 'bootstrap'],
  ['quorum', 'replication'],
  ['votes', 'sentinel'],
]);

/** Returns the name of a port for an error or a diagram. */
export function displayNameOf({ name }: Pick<PortSpec, 'name'>): string {
  return DISPLAY_NAMES.get(name) ?? name;
}
