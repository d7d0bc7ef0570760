import { Annotations, TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { isDeepStrictEqual } from 'node:util';
import { ValidationError } from '../../core/model/errors';
import { AddressPlan } from '../../core/model/network/addresses';
import { OBJECT } from '../../core/model/options/option-kinds';
import { assertKnown } from '../../core/model/options/option-tokens';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertInteger } from '../../core/model/options/values';
import { EcsSettings } from '../ecs-platform-props';
import { IVswitch } from './network-interfaces';
import { registerVswitch, VswitchUse } from './vswitch-registry';

/** The cloud keeps the first and the last three addresses of a vSwitch; see "Create and manage vSwitches". */
const RESERVED_AT_END = 3;

/** Allocates a platform's addresses in one vSwitch, and rejects those that another platform has. */
export class ZoneAddresses {
  public readonly prefixLength: number;
  private readonly plan: AddressPlan;
  private readonly use: VswitchUse;
  private readonly listUses: () => readonly VswitchUse[];
  private readonly addressBlock: EcsSettings['addressBlock'];

  /** @throws ValidationError for an `addressBlock` that is not in the vSwitch */
  public constructor(
    private readonly platform: IConstruct,
    { network: { vpcId }, addressBlock }: EcsSettings,
    vswitch: IVswitch,
  ) {
    assertKnown(platform, { "a vSwitch's cidr": vswitch.cidr });
    this.plan = new AddressPlan(platform, vswitch.cidr, RESERVED_AT_END);
    this.prefixLength = this.plan.prefixLength;
    this.addressBlock = addressBlock;
    this.assertAddressBlock();
    this.use = { platform, vpcId, vswitch, blocks: new Map(), owners: new Map() };
    this.listUses = registerVswitch(this.use);
  }

  /** The block of each group so far. */
  public get blocks(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.use.blocks);
  }

  /** Finds another stack with a lower block, whose removal would move blocks that are not fixed. */
  public findEarlierStack(): TerraformStack | undefined {
    const last = Math.max(...this.use.blocks.values());
    return this.listSharing()
      .filter(({ blocks }) => [...blocks.values()].some((block) => block < last))
      .map(({ platform }) => TerraformStack.of(platform))
      .find((stack) => stack !== TerraformStack.of(this.platform));
  }

  /** Reserves the block of `group` early, so that it is the same in every zone. */
  public reserveBlock(group: string): void {
    if (this.use.blocks.has(group)) return;
    const block = this.chooseBlock(group);
    this.use.blocks.set(group, block);
    this.plan.reserveBlock(group, block);
  }

  /** Reserves the address of host `number`, counted from 1. @throws ValidationError if it is taken */
  public host(group: string, number: number, fixed?: string): string {
    this.reserveBlock(group);
    return this.claim(this.plan.host(group, number, fixed), `${group}-${number}`, group, fixed);
  }

  /** Reserves the address of a virtual IP or a load balancer. @throws ValidationError if it is taken */
  public reserveVirtualIp(group: string, fixed?: string): string {
    this.reserveBlock(group);
    return this.claim(this.plan.reserveVirtualIp(group, fixed), `the virtual IP of ${group}`, group, fixed);
  }

  private assertAddressBlock(): void {
    const { addressBlock, platform, plan } = this;
    if (addressBlock === undefined) return;
    if (typeof addressBlock === 'number' || !OBJECT.matches(addressBlock) || isUnresolved(addressBlock)) {
      assertInteger(platform, 'addressBlock', addressBlock as number, 1, plan.lastBlock);
      return;
    }
    for (const [group, block] of Object.entries(addressBlock))
      assertInteger(platform, `addressBlock.${group}`, block, 1, plan.lastBlock);
  }

  private chooseBlock(group: string): number {
    const { addressBlock } = this;
    if (typeof addressBlock === 'number') return addressBlock + this.use.blocks.size;
    if (addressBlock === undefined) {
      const uses = this.listSharing();
      return uses.find(({ blocks }) => blocks.has(group))?.blocks.get(group) ?? findFreeBlock(uses);
    }
    const block = new Map(Object.entries(addressBlock)).get(group);
    if (block !== undefined) return block;
    throw new ValidationError(
      this.platform,
      `addressBlock must have an entry for every group, got none for ${group}: add '${group}': ${this.suggestBlock()}`,
    );
  }

  /** Separate imports of a vSwitch each count their blocks from 1. Deployed addresses depend on that. */
  private listSharing(): readonly VswitchUse[] {
    return this.listUses().filter(({ vswitch }) => vswitch === this.use.vswitch);
  }

  private suggestBlock(): number {
    const { addressBlock } = this;
    return findFreeBlock(
      this.listUses(),
      typeof addressBlock === 'object' ? Object.values(addressBlock) : [],
    );
  }

  private claim(address: string, owner: string, group: string, fixed: string | undefined): string {
    const other = this.listUses().find(({ owners }) => owners.has(address));
    if (other === undefined) {
      this.use.owners.set(address, owner);
      return address;
    }
    const value = formatBlocks({ ...this.blocks, [group]: this.suggestBlock() });
    const fix =
      fixed === undefined
        ? `set addressBlock: ${value} on this platform. If ${group} is already deployed, ` +
          'set addressBlock on the other platform instead. In YAML, give the new cluster another slot'
        : 'give one of them another address';
    throw new ValidationError(
      this.platform,
      `address ${address} is used by both ${other.owners.get(address)} of ${other.platform.node.path} and ${owner}: ${fix}`,
    );
  }
}

/** Warns if another stack can move the addresses of a platform without `addressBlock`. */
export function warnOfUnfixedBlocks(platform: IConstruct, zones: readonly ZoneAddresses[]): void {
  const earlier = zones.map((zone) => zone.findEarlierStack()).find((stack) => stack !== undefined);
  if (earlier === undefined) return;
  const blocks = zones[0]?.blocks ?? {};
  const fix = zones.every((zone) => isDeepStrictEqual(zone.blocks, blocks))
    ? `set addressBlock: ${formatBlocks(blocks)} on this platform`
    : 'set addresses on each group';
  Annotations.of(platform).addWarning(
    `These addresses change when stack ${earlier.node.id} adds or removes a group. To keep them, ${fix}.`,
  );
}

function findFreeBlock(uses: readonly VswitchUse[], reserved: readonly number[] = []): number {
  const taken = new Set([...uses.flatMap(({ blocks }) => [...blocks.values()]), ...reserved]);
  let block = 1;
  while (taken.has(block)) block += 1;
  return block;
}

/** Writes the shortest value of `addressBlock` that results in `blocks`. */
function formatBlocks(blocks: Readonly<Record<string, number>>): string {
  const entries = Object.entries(blocks);
  const [first = 1] = Object.values(blocks);
  if (entries.every(([, block], index) => block === first + index)) return String(first);
  return `{ ${entries.map(([group, block]) => `'${group}': ${block}`).join(', ')} }`;
}
