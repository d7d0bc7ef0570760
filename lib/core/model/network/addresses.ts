import { Address4 } from 'ip-address/dist/ipv4';
import { isIPv4 } from 'node:net';
import { ErrorSubject, ValidationError } from '../errors';
import { assertKnown } from '../options/option-tokens';
import { describeValue } from '../options/unresolved';

/** Distance between the address blocks of two groups. A group can grow without moving its neighbours. */
const BLOCK_SIZE = 10;
/** The maximum number of hosts in a group's block. The block's first address is the VIP. */
export const MAX_HOSTS_PER_BLOCK = BLOCK_SIZE - 1;

/** Networks that cannot contain a host address; see "IANA IPv4 Special-Purpose Address Registry". */
export const UNUSABLE_NETWORKS = [
  { network: new Address4('127.0.0.0/8'), use: 'loopback' },
  { network: new Address4('169.254.0.0/16'), use: 'link-local addresses' },
  { network: new Address4('224.0.0.0/3'), use: 'multicast and future use' },
  { network: new Address4('0.0.0.0/8'), use: 'hosts without an address' },
] as const;

/** Returns whether `text` is an IPv4 address at which others can reach a host. */
export function isHostAddress(text: string): boolean {
  return isIPv4(text) && !UNUSABLE_NETWORKS.some(({ network }) => new Address4(text).isInSubnet(network));
}

/** Returns whether the two networks share an address. */
export function overlaps(one: Address4, other: Address4): boolean {
  return one.isInSubnet(other) || other.isInSubnet(one);
}

/**
 * Parses the IPv4 network that `option` holds.
 * @throws ValidationError unless `cidr` is in CIDR form and has no host bits set
 */
export function networkOf(subject: ErrorSubject, option: string, cidr: string, example: string): Address4 {
  if (!Address4.isValid(cidr) || !cidr.includes('/')) {
    throw new ValidationError(
      subject,
      `${option} must be an IPv4 network, got ${describeValue(cidr)}: write e.g. ${example}`,
    );
  }
  const network = new Address4(cidr);
  const start = network.startAddress().correctForm();
  if (network.correctForm() === start) return network;
  throw new ValidationError(
    subject,
    `${option} has host bits set, got ${cidr}: use ${start}/${network.subnetMask}`,
  );
}

/**
 * Allocates the fixed addresses of one IPv4 network.
 *
 * Groups are numbered from 1 in order of creation. Group n owns host number `10n` for its VIP, and `10n + 1`
 * to `10n + 9` for its hosts. A group therefore keeps its addresses when another group changes its size.
 */
export class AddressPlan {
  /** First usable address: the gateway. */
  public readonly gateway: string;
  /** Upper half of the network: where an engine may put containers that this plan does not know. */
  public readonly dynamicRange: string;
  /** Length of the prefix, e.g. 24. */
  public readonly prefixLength: number;
  private readonly network: Address4;
  private readonly blocks = new Map<string, number>();
  private readonly owners = new Map<string, string>();

  /**
   * @param subject the caller, for error messages
   * @param cidr the network, e.g. `172.29.0.0/24`
   * @param reservedAtEnd how many addresses are reserved at the end, including the broadcast address
   * @throws ValidationError if `cidr` is not an IPv4 network, has host bits set, or is a reserved range
   */
  public constructor(
    private readonly subject: ErrorSubject,
    public readonly cidr: string,
    private readonly reservedAtEnd = 1,
  ) {
    this.network = networkOf(subject, 'subnet', cidr, '172.29.0.0/24');
    const start = this.network.correctForm();
    const unusable = UNUSABLE_NETWORKS.find(({ network }) => overlaps(network, this.network));
    if (unusable !== undefined) {
      throw new ValidationError(
        subject,
        `subnet overlaps ${unusable.network.address}, which is reserved for ${unusable.use}, got ` +
          `${cidr}: use e.g. 172.29.0.0/24`,
      );
    }
    this.prefixLength = this.network.subnetMask;
    if (this.prefixLength > 28) {
      throw new ValidationError(subject, `subnet ${cidr} is too small: use /28 or larger, e.g. ${start}/24`);
    }
    this.gateway = this.network.startAddress().offset(1).correctForm();
    const half = (this.network.endAddress().bigInt() - this.network.startAddress().bigInt() + 1n) / 2n;
    this.dynamicRange = `${this.network.startAddress().offset(half).correctForm()}/${this.prefixLength + 1}`;
    this.owners.set(this.gateway, 'the gateway');
  }

  /** The highest block that has room for a host. */
  public get lastBlock(): number {
    const lastHost = 2 ** (32 - this.prefixLength) - 1 - this.reservedAtEnd;
    return Math.floor((lastHost - 1) / BLOCK_SIZE);
  }

  /** Returns whether the two networks share an address. */
  public overlaps(other: AddressPlan): boolean {
    return overlaps(this.network, other.network);
  }

  /**
   * Reserves the addresses of the hosts of a group.
   * @throws ValidationError for an address that is taken or outside the network, and for a full network
   */
  public hosts(group: string, count: number, fixed?: readonly string[]): readonly string[] {
    if (fixed !== undefined && fixed.length !== count) {
      throw new ValidationError(
        this.subject,
        `addresses of ${group} must have one address per host, got ${fixed.length} for ${count} hosts`,
      );
    }
    return Array.from({ length: count }, (_, index) => this.host(group, index + 1, fixed?.[index]));
  }

  /**
   * Reserves the address of host `number`, counted from 1, of a group that spans several networks.
   * @throws ValidationError for an address that is taken or outside the network, and for a full network
   */
  public host(group: string, number: number, fixed?: string): string {
    if (fixed === undefined && number > MAX_HOSTS_PER_BLOCK) {
      throw new ValidationError(
        this.subject,
        `${group} has ${number} hosts, more than the ${MAX_HOSTS_PER_BLOCK} addresses of its block: ` +
          'set the option addresses',
      );
    }
    assertKnown(this.subject, { [`each of the addresses of ${group}`]: fixed });
    // A group with explicit addresses still gets a block, so that pinning them moves no other group.
    this.reserveBlock(group);
    return this.claim(fixed ?? this.inBlock(group, number), `${group}-${number}`);
  }

  /** Reserves the block of `group` early, so that blocks have the same order in every network. */
  public reserveBlock(group: string, block = this.blocks.size + 1): void {
    if (!this.blocks.has(group)) this.blocks.set(group, block);
  }

  /**
   * Reserves the VIP of a group.
   * @throws ValidationError if the address is taken or outside the network, or if the network is full
   */
  public reserveVirtualIp(group: string, fixed?: string): string {
    assertKnown(this.subject, { [`floatingAddress of ${group}`]: fixed });
    return this.claim(fixed ?? this.inBlock(group, 0), `the virtual IP of ${group}`);
  }

  private inBlock(group: string, index: number): string {
    this.reserveBlock(group);
    const block = this.blocks.get(group) ?? 0;
    return this.network
      .startAddress()
      .offset(block * BLOCK_SIZE + index)
      .correctForm();
  }

  private claim(address: string, owner: string): string {
    const candidate = Address4.isValid(address) && !address.includes('/') ? new Address4(address) : undefined;
    if (candidate === undefined) {
      throw new ValidationError(
        this.subject,
        `${owner} needs an IPv4 address, got ${describeValue(address)}: choose one inside ${this.cidr}`,
      );
    }
    const key = candidate.correctForm();
    const number = candidate.bigInt();
    const [first, last] = [this.network.startAddress().bigInt(), this.network.endAddress().bigInt()];
    if (number <= first || number > last - BigInt(this.reservedAtEnd)) {
      throw new ValidationError(
        this.subject,
        `address ${key} of ${owner} is outside ${this.cidr}: choose a larger subnet or an address inside it`,
      );
    }
    const holder = this.owners.get(key);
    if (holder === owner) {
      throw new ValidationError(
        this.subject,
        `host names must differ, got ${owner} twice: give one of the two groups another name`,
      );
    }
    if (holder !== undefined) {
      throw new ValidationError(
        this.subject,
        `address ${key} is used by both ${holder} and ${owner}: give one of them another address`,
      );
    }
    this.owners.set(key, owner);
    return key;
  }
}
