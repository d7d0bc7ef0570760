import { createHash } from 'node:crypto';
import { BlockList } from 'node:net';
import { networkInterfaces } from 'node:os';

/** This range is outside the pools from which Docker allocates its own networks. */
export const RANGE = '10.213';
const SUBNETS = 256;

/** A network as `docker network inspect` prints it. */
export interface NetworkDescription {
  readonly Name: string;
  readonly IPAM: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
}

/** A network whose addresses are in use. */
export interface UsedNetwork {
  /** Set only for a Docker network. */
  readonly name?: string;
  readonly subnet: string;
}

/** Lists the networks in the output of `docker network inspect`, and then those of this machine. */
export function listUsedNetworks(inspected: string): readonly UsedNetwork[] {
  const described = JSON.parse(inspected || '[]') as NetworkDescription[];
  return [
    ...described.flatMap(({ Name: name, IPAM }) =>
      (IPAM.Config ?? []).flatMap(({ Subnet: subnet }) => (subnet === undefined ? [] : [{ name, subnet }])),
    ),
    ...Object.values(networkInterfaces())
      .flat()
      .flatMap((each) => (each?.cidr ? [{ subnet: each.cidr }] : [])),
  ];
}

/** Returns the first free subnet. The search starts at a position derived from `name`. */
export function findFreeSubnet(name: string, used: readonly UsedNetwork[]): string | undefined {
  const first = createHash('sha256').update(name).digest().readUInt8();
  const all = Array.from({ length: SUBNETS }, (_, step) => `${RANGE}.${(first + step) % SUBNETS}.0/24`);
  return all.find((subnet) => !used.some((each) => overlaps(subnet, each.subnet)));
}

/** The network that a platform declares. */
export interface DeclaredNetwork {
  readonly network: string;
  readonly subnet: string;
  /** Whether the subnet follows from the name. It must then avoid this machine's networks too. */
  readonly isDefaultSubnet?: true;
}

/** Says which network has the declared subnet, and names a free one. */
export function describeSubnetConflict(
  { network, subnet, isDefaultSubnet }: DeclaredNetwork,
  used: readonly UsedNetwork[],
): string | undefined {
  // Once the network exists, its own bridge is among the interfaces.
  const avoidsInterfaces = isDefaultSubnet === true && used.every(({ name }) => name !== network);
  const other = used.find(
    (each) =>
      (each.name === undefined ? avoidsInterfaces : each.name !== network) && overlaps(subnet, each.subnet),
  );
  if (other === undefined) return undefined;
  const owner =
    other.name === undefined ? 'a network interface of this computer' : `Docker network ${other.name}`;
  const free = findFreeSubnet(network, used);
  const example = free === undefined ? '' : `, e.g. subnet: '${free}'`;
  return `subnet ${subnet} is taken: ${owner} has ${other.subnet}; choose another subnet for the platform${example}`;
}

/** Whether two networks share an address: then one contains the first address of the other. */
export function overlaps(one: string, other: string): boolean {
  return contains(one, other) || contains(other, one);
}

function contains(outer: string, inner: string): boolean {
  const [network = '', prefix = ''] = outer.split('/');
  const [first = ''] = inner.split('/');
  if (network.includes(':') || first.includes(':')) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), 'ipv4');
  return list.check(first, 'ipv4');
}
