/**
 * Gives a NAT gateway a vSwitch without machines, because the cloud chooses the gateway's address.
 *
 * The provider cannot set that address. Nor can the gateway come after the machines, which need it to boot.
 */
// The package root loads this binding on first use.
import { dataAlicloudVswitches } from '@cdktf/provider-alicloud';
import { Vswitch, VswitchConfig } from '@cdktf/provider-alicloud/lib/vswitch';
import {
  Annotations,
  Lazy,
  Op,
  ref,
  TerraformLocal,
  TerraformResource,
  TerraformResourceLifecycle,
  Token,
} from 'cdktf';
import { Construct } from 'constructs';
import { Address4 } from 'ip-address/dist/ipv4';
import { overlaps } from '../../core/model/network/addresses';
import { PurchaseOrder } from '../account/purchase-order';
import { subnets } from './cidr';
import type { INetwork } from './network-interfaces';
import type { IVswitch } from './network-interfaces';

const PREFIX_LENGTH = 28;
/** Each sixteenth of the VPC has one possible range. */
const PART_BITS = 4;
const SHARE = 'set natGateway.ownVswitch (natVswitch in YAML) to false';

/** Settings of `placeNatGateway`. */
export interface NatPlacement {
  readonly network: INetwork;
  /** The machines' vSwitch in the gateway's zone. */
  readonly shared: IVswitch;
  readonly ownVswitch: boolean | undefined;
  /** Arguments of the gateway's own vSwitch, without its range. */
  readonly config: VswitchConfig;
  /** Another name that this vSwitch may have until the deploy renames it. */
  readonly previousName: string | undefined;
}

/** Returns the arguments that put a new gateway into its vSwitch, and leave an existing one where it is. */
export function placeNatGateway(
  scope: Construct,
  { network, shared, ownVswitch, config, previousName }: NatPlacement,
): { readonly vswitchId: string; readonly lifecycle: TerraformResourceLifecycle } {
  const { cidr, vswitches } = network;
  const ignoreChanges = ['vswitch_id'];
  const ofZones = vswitches.map((each) => each.cidr);
  const isOwn = ownVswitch ?? listNatRanges(cidr, ofZones).length > 0;
  if (isOwn) {
    const own = createVswitch(scope, network, config, previousName);
    PurchaseOrder.of(own).addRejectable(own);
    const replaceTriggeredBy = [`alicloud_vswitch.${own.friendlyUniqueId}.id`];
    return { vswitchId: own.id, lifecycle: { ignoreChanges, replaceTriggeredBy } };
  }
  if (ownVswitch === undefined) {
    Annotations.of(scope).addWarning(
      `the zones fill the VPC ${cidr}, so its NAT gateway shares their addresses, and may take one that a machine needs: ` +
        `use a larger cidr for a new network, or ${SHARE}`,
    );
  }
  const stays = {
    condition: Token.asString(Op.eq(ref('self.vswitch_id'), shared.vswitchId)),
    errorMessage: `the NAT gateway cannot move to the vSwitch ${shared.cidr}: revert that change, or deploy once without natGateway`,
  };
  return { vswitchId: shared.vswitchId, lifecycle: { ignoreChanges, postcondition: [stays] } };
}

/** Lists possible ranges outside `taken`. The last of the VPC comes first, since zones begin at its start. */
function listNatRanges(cidr: string, taken: readonly string[]): readonly string[] {
  const vpc = new Address4(cidr);
  return subnets(vpc, Math.min(vpc.subnetMask + PART_BITS, PREFIX_LENGTH), 2 ** PART_BITS)
    .map((part) => new Address4(`${part.endAddress().correctForm()}/${PREFIX_LENGTH}`))
    .filter(
      (range) => !taken.some((other) => Address4.isValid(other) && overlaps(range, new Address4(other))),
    )
    .map((range) => `${range.startAddress().correctForm()}/${PREFIX_LENGTH}`)
    .reverse();
}

/**
 * Creates the vSwitch in the first range that neither the app nor anybody else uses. It keeps that range.
 *
 * Terraform chooses the range, because a deployed VPC may have vSwitches that the code does not know.
 */
function createVswitch(
  scope: Construct,
  { vpcId, cidr }: INetwork,
  config: VswitchConfig,
  previousName: string | undefined,
): Vswitch {
  const existing = new dataAlicloudVswitches.DataAlicloudVswitches(scope, 'vswitches', { vpcId });
  const length = `min(${PREFIX_LENGTH}, split("/", other.cidr_block)[1])`;
  const startOf = (range: string): string => `cidrhost(format("%s/%d", cidrhost(${range}, 0), ${length}), 0)`;
  const isOwn = [config.vswitchName, previousName]
    .flatMap((name) => (name === undefined ? [] : `other.vswitch_name == ${JSON.stringify(name)}`))
    .join(' || ');
  const isFree =
    `alltrue([for other in data.alicloud_vswitches.${existing.friendlyUniqueId}.vswitches : ` +
    `${isOwn} || ${startOf('range')} != ${startOf('other.cidr_block')}])`;
  const produce = (): string =>
    `\${[for range in ${JSON.stringify(listNatRanges(cidr, listDeclaredRanges(scope, vpcId)))} : range if ${isFree}]}`;
  const free = `local.${new TerraformLocal(scope, 'nat-ranges', Lazy.anyValue({ produce })).friendlyUniqueId}`;
  const errorMessage = `the VPC ${cidr} has no free /${PREFIX_LENGTH} for the vSwitch of its NAT gateway: ${SHARE}`;
  return new Vswitch(scope, 'nat-vswitch', {
    ...config,
    cidrBlock: `\${${free}[0]}`,
    lifecycle: {
      ...config.lifecycle,
      ignoreChanges: ['cidr_block'],
      precondition: [{ condition: `\${length(${free}) > 0}`, errorMessage }],
    },
  });
}

/** Users may have their own bindings, so this goes by the resource type. */
function listDeclaredRanges(scope: Construct, vpcId: string): readonly string[] {
  return scope.node.root.node
    .findAll()
    .filter(
      (each): each is Vswitch =>
        TerraformResource.isTerraformResource(each) && each.terraformResourceType === 'alicloud_vswitch',
    )
    .flatMap(({ vpcIdInput, cidrBlockInput = [] }) => (vpcIdInput === vpcId ? cidrBlockInput : []));
}
