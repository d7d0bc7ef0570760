import { PortSpec } from './service';

/** Ports of which each node has its own, from the first to the last, inclusive: nothing may balance them. */
export interface NodePorts {
  readonly from: number;
  readonly to: number;
  /** Traffic that they are for, e.g. `the Erlang port mapper`. */
  readonly use: string;
}

/** A single TCP port. */
export function tcpPort(name: string, port: number, audience: PortSpec['audience']): PortSpec {
  return { name, protocol: 'tcp', from: port, to: port, audience };
}

/** `ports` with each range of a protocol once for an audience, under the name that came first. */
export function distinctPorts(ports: readonly PortSpec[]): readonly PortSpec[] {
  const keys = ports.map(({ protocol, from, to, audience }) => [protocol, from, to, audience].join(' '));
  return ports.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}
