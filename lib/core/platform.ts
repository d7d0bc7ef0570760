import { ITerraformDependable } from 'cdktf';
import { IConnectable } from './connections/connections';
import { GroupSpec, SingleContainerGroup } from './model/host';
import { HostRole } from './model/container-spec';
import { AdvertisedAddresses } from './model/advertised-addresses';
import { RoleAccess } from './savable';

/** Asks for the fixed addresses of a group's hosts. */
export interface AddressRequest {
  /** Name of the group; a group keeps its block of addresses when hosts are added. */
  readonly group: string;
  readonly count: number;
  /** Kinds of the hosts' software in service order, which choose the machines; see `SoftwareSpec.kind`. */
  readonly kinds: readonly string[];
  /** @deprecated Use `kinds`. */
  readonly role?: HostRole;
  /** Fixed by the user; chosen by the platform when absent. */
  readonly addresses?: readonly string[];
}

/** The former `AddressRequest`, in which a host had one kind, called its role. */
export interface RoleAddressRequest extends Omit<AddressRequest, 'kinds' | 'role'> {
  readonly role: HostRole;
}

/** An address that moves between the hosts of a pair. */
export interface FloatingAddress {
  readonly address: string;
  /** Length of the network's prefix, e.g. 24. */
  readonly prefixLength: number;
  /** @deprecated Hosts find out which of their interfaces has their address. */
  readonly interfaceName?: string;
}

/** A group that a platform has placed. */
export interface IPlacedGroup extends IConnectable {
  /** Depend on this to come after the group serves, as far as the platform can tell. */
  readonly ready: ITerraformDependable;
  /**
   * Completes `wayIn` before new hosts get work, and after former hosts have left.
   * Does nothing if `wayIn` waits for this group itself, or lies in another stack.
   */
  comeAfter?(wayIn: ITerraformDependable): void;
  /** Reads the group's containers again, which may have changed. Monitoring and backups need it. */
  servicesChanged?(): void;
}

/** Turns hosts into the resources of one place to run them. */
export interface IPlatform {
  /** Where clients reach the hosts. @default each group keeps its own records */
  readonly advertisedAddresses?: AdvertisedAddresses;
  /** Whether hosts of several groups may have one address, and so share its ports. @default false */
  readonly sharesMachines?: boolean;
  /** Whether it finds a floating address for a group that names none. @default true */
  readonly choosesFloatingAddress?: boolean;

  /**
   * Returns the first of four ports for the exporters and the backups of `group`, which no other group gets.
   * @default each host has all ports to itself
   */
  sidecarPortOf?(group: string): number;

  /**
   * Reserves fixed addresses for `request.count` hosts, in order.
   * @throws ValidationError for an address outside the network, or one that is taken.
   */
  reserveAddresses(request: AddressRequest | RoleAddressRequest): readonly string[];

  /** Names the zone of a host's reserved address. Hosts of one zone may fail together. @default no zones */
  zoneOf?(address: string): string | undefined;

  /** Tells the size of the data disk of each host of `group`, once it has addresses. @default not known */
  dataDiskGiBOf?(group: string): number | undefined;

  /**
   * Lets all hosts read, write and delete in a folder of OSS by their role. May be repeated.
   * @default hosts have no role
   */
  allowAccess?(access: RoleAccess): void;

  /** Tells at synth whether its hosts reach those of `other`, e.g. in a peered network. @default no */
  reaches?(other: IPlatform): boolean;

  /**
   * Reserves an address that no host owns.
   * @throws ValidationError for an address outside the network, or one that is taken.
   */
  reserveFloatingAddress(group: string, address?: string): FloatingAddress;

  /**
   * Places a group. Calls `spec` at once for the hosts and containers, and again at synth for the files.
   * Later additions to a construct therefore arrive too. `spec` returns a new object after each change.
   */
  place(spec: () => GroupSpec | SingleContainerGroup, after?: readonly ITerraformDependable[]): IPlacedGroup;
}
