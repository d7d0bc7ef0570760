import { isIPv6 } from 'node:net';

/** A port of the engine's machine. */
export interface MachinePort {
  /** An IPv4 or IPv6 address. @default all addresses */
  readonly address?: string;
  readonly port: number;
}

/** Returns the only address of a port. A port on all addresses has none. */
export function onlyAddressOf({ address }: MachinePort): string | undefined {
  return address === '0.0.0.0' || address === '::' ? undefined : address;
}

/** Returns whether a machine could open only one of the two ports. */
export function collide(one: MachinePort, other: MachinePort): boolean {
  if (one.port !== other.port) return false;
  if (one.address === undefined || other.address === undefined || one.address === other.address) return true;
  const hasAll = [one, other].some((each) => onlyAddressOf(each) === undefined);
  return hasAll && isIPv6(one.address) === isIPv6(other.address);
}
