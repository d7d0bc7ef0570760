// The package root loads these bindings on first use. Many networks already have internet access.
import { eipAddress, eipAssociation, natGateway, snatEntry } from '@cdktf/provider-alicloud';
import { Vpc } from '@cdktf/provider-alicloud/lib/vpc';
import { Vswitch, VswitchConfig } from '@cdktf/provider-alicloud/lib/vswitch';
import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology, TopologyArea } from '../../core/model/hosts/topology';
import { overlaps } from '../../core/model/network/addresses';
import { withTokenFlag } from '../../core/model/options/option-tokens';
import { assertOptions, checkedProps, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertInteger } from '../../core/model/options/values';
import { guardStack } from '../../core/terraform/guards/guards';
import { preventDestroyIf } from '../../core/terraform/guards/removal-guard';
import { defaultName } from '../../core/terraform/names/default-names';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { findPreviousName } from '../../migrations/previous-default-names';
import { markBillable, PurchaseOrder } from '../account/purchase-order';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import { NAT_TYPES, NETWORK_TYPES } from '../overrides/resource-types';
import { regionOfZone } from '../provider/region';
import { resourceName } from '../resource-name';
import { tagsOf } from '../tags';
import { parseNetwork, subnets, VPC_PREFIX_LENGTHS, VSWITCH_PREFIX_LENGTHS } from './cidr';
import { assertExistingNetwork, ExistingNetworkProps, NetworkLookup } from './existing-network';
import { placeNatGateway } from './nat-vswitch';
import { INetwork, IVswitch } from './network-interfaces';

/** A NAT gateway for connections from hosts to the internet. */
export interface NatGatewayOptions {
  /** A change replaces the gateway, which keeps its public address. @default the first zone of the network */
  readonly zone?: string;
  /**
   * Puts a new gateway into its own vSwitch, a free /28 near the end of the VPC. Otherwise it may take an
   * address that a machine needs. An existing gateway stays where it is.
   *
   * With `false`, the gateway shares the machines' vSwitch in its zone.
   * @default true, unless the zones fill the VPC
   */
  readonly ownVswitch?: boolean;
  /** Highest bandwidth in Mbit/s, 1 to 200. The price depends on the traffic. @default 100 */
  readonly bandwidthMbps?: number;
  /** @default false */
  readonly deletionProtection?: boolean;
}

/** Settings of a `Network`. */
export interface NetworkProps {
  /** IPv4 network of the VPC, e.g. `10.0.0.0/16`; /8 to /28. */
  readonly cidr: string;
  /**
   * Zones, one vSwitch each, e.g. `['cn-hangzhou-h', 'cn-hangzhou-i']`.
   * The n-th zone has the n-th subnet, so add zones at the end and never reorder them.
   */
  readonly zones: readonly string[];
  /** Length of the vSwitches' prefixes, 16 to 29. @default 24 */
  readonly vswitchPrefixLength?: number;
  /**
   * Gives all vSwitches internet access, through an enhanced NAT gateway with one address, billed by usage.
   * @default false
   */
  readonly natGateway?: boolean | NatGatewayOptions;
  /** Makes Terraform reject a plan that deletes or replaces the VPC or its vSwitches. @default false */
  readonly deletionProtection?: boolean;
  /** @default `<stack>-<construct path>` */
  readonly name?: string;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the resources. @default none */
  readonly overrides?: Overrides<
    | 'alicloud_vpc'
    | 'alicloud_vswitch'
    | 'alicloud_nat_gateway'
    | 'alicloud_eip_address'
    | 'alicloud_eip_association'
    | 'alicloud_snat_entry'
  >;
}

/**
 * A VPC with one vSwitch per zone.
 *
 * Deploys keep routes, SNAT entries, vSwitches, secondary CIDR blocks, peering connections and CEN
 * attachments that you add in the console. Remove them before a destroy, because the cloud does not delete a
 * VPC that has them.
 *
 * With CEN, check that the route tables of both VPCs lead to the transit router. The router takes an address
 * in each vSwitch that you select, so give it vSwitches of its own.
 */
export class Network extends Construct implements INetwork, ITopologySource {
  /**
   * Imports an existing network without verifying it. Tokens are not checked. Switching to `fromVswitches`,
   * which does verify it, replaces nothing.
   * @throws ValidationError when a vSwitch is outside the VPC, overlaps another, or is in another region
   */
  public static fromAttributes(attributes: INetwork): INetwork {
    const { vpcId, cidr, vswitches, routeTableId } = attributes;
    assertIdentifiers('Network.fromAttributes', { vpcId, routeTableId });
    for (const { vswitchId } of vswitches) assertIdentifiers('Network.fromAttributes', { vswitchId });
    assertVswitches(`network ${isUnresolved(vpcId) ? '' : vpcId}`.trim(), cidr, vswitches);
    const copy = vswitches.map((vswitch) => ({ ...vswitch }));
    return {
      vpcId,
      cidr,
      ...omitUndefined({ routeTableId }),
      get vswitches() {
        return [...copy];
      },
    };
  }

  /**
   * Imports an existing network by its vSwitches. The VPC's id and range are looked up. Each plan compares
   * the ranges, zones and VPC with the cloud's, and fails with the real value if one differs. A destroy
   * leaves the vSwitches.
   *
   * Before a deploy buys anything, it checks that the addresses of new hosts are free. It cannot see the
   * resources of other accounts in a shared VPC.
   * @throws ValidationError for a malformed id, range or zone, and for vSwitches that overlap or share a zone
   */
  public static fromVswitches(scope: Construct, id: string, props: ExistingNetworkProps): INetwork {
    const subject = `${scope.node.path}/${id}`;
    assertExistingNetwork(subject, props);
    const { vswitches, routeTableId } = props;
    assertVswitches(subject, props.cidr, vswitches);
    const { vpcId, cidr } = new NetworkLookup(scope, id, props);
    return Network.fromAttributes({ vpcId, cidr, vswitches, ...omitUndefined({ routeTableId }) });
  }

  public readonly vpcId: string;
  public readonly cidr: string;
  public readonly routeTableId: string;
  private readonly name: string;
  private readonly zones: readonly IVswitch[];
  private readonly eip: eipAddress.EipAddress | undefined;

  /** @throws ValidationError for a bad network or zone, or a network too small for a vSwitch in each zone */
  public constructor(
    scope: Construct,
    id: string,
    private readonly props: NetworkProps,
  ) {
    super(scope, id);
    guardStack(this);
    assertOptions(this, props, checkedProps(OPTIONS.NetworkProps, new.target === Network));
    if (typeof props.natGateway === 'object')
      assertOptions(
        this,
        props.natGateway,
        withTokenFlag(OPTIONS.NatGatewayOptions, 'deletionProtection'),
        'natGateway',
      );
    const { natGateway = false, overrides } = props;
    assertOverrides(this, overrides, natGateway === false ? NETWORK_TYPES : [...NETWORK_TYPES, ...NAT_TYPES]);
    this.cidr = props.cidr;
    this.name = resourceName(this, props.name ?? defaultName(this));
    const plan = this.plan();
    const vpc = new Vpc(this, 'vpc', {
      vpcName: this.name,
      cidrBlock: this.cidr,
      ...tagsOf(this, this.props.tags),
      ...preventDestroyIf(this.props.deletionProtection ?? false),
    });
    this.vpcId = vpc.id;
    this.routeTableId = vpc.routeTableId;
    const vswitches = plan.map(({ zone, cidr }) => this.createVswitch(zone, cidr));
    if (natGateway === false) {
      this.zones = vswitches;
      applyOverrides(overrides, this.node.children);
      return;
    }
    const options = natGateway === true ? {} : natGateway;
    const gateway = markBillable(this.createNatGateway(vswitches, options), 'gateway');
    const eip = markBillable(this.createNatAddress(options), 'gateway');
    const association = new eipAssociation.EipAssociation(this, 'nat-address-association', {
      allocationId: eip.id,
      instanceId: gateway.id,
      instanceType: 'Nat',
    });
    this.eip = eip;
    this.zones = vswitches.map((vswitch) => ({
      ...vswitch,
      egress: new snatEntry.SnatEntry(this, `snat-${vswitch.zone}`, {
        snatTableId: gateway.snatTableIds,
        sourceVswitchId: vswitch.vswitchId,
        snatIp: eip.ipAddress,
        snatEntryName: resourceName(this, this.name, `-${vswitch.zone}`),
        dependsOn: [association],
      }),
    }));
    applyOverrides(overrides, this.node.children);
  }

  /** One vSwitch for each zone, in the order of the zones. */
  public get vswitches(): readonly IVswitch[] {
    return [...this.zones];
  }

  /** The address that hosts have on the internet, where there is a NAT gateway. */
  public get natAddress(): string | undefined {
    return this.eip?.ipAddress;
  }

  public describeTopology(): Partial<Topology> {
    return { areas: networkAreas(this, this.name, this.eip === undefined ? [] : ['NAT gateway']) };
  }

  private plan(): { readonly zone: string; readonly cidr: string }[] {
    const { cidr, zones, vswitchPrefixLength: length = 24 } = this.props;
    const vpc = parseNetwork(this, 'cidr', cidr, VPC_PREFIX_LENGTHS);
    this.assertZones(zones);
    const { least, most } = VSWITCH_PREFIX_LENGTHS;
    if (!Number.isInteger(length) || length < least || length > most) {
      throw new ValidationError(this, `vswitchPrefixLength must be ${least} to ${most}, got ${length}`);
    }
    const networks = subnets(vpc, length, zones.length);
    return zones.map((zone, index) => {
      const network = networks[index];
      if (network !== undefined) return { zone, cidr: `${network.correctForm()}/${length}` };
      throw new ValidationError(
        this,
        `zone ${zone} has no address space, cidr ${cidr} holds ${networks.length} of /${length}: ` +
          'use a larger cidr or a longer vswitchPrefixLength (needs TypeScript)',
      );
    });
  }

  private assertZones(zones: readonly string[]): void {
    if (zones.length === 0) throw new ValidationError(this, 'zones must name at least one zone, got none');
    assertOneRegion(this, zones);
    zones.forEach((zone, index) => {
      if (zones.indexOf(zone) !== index) {
        throw new ValidationError(this, `zones must differ, got ${zone} twice: a zone has one vSwitch`);
      }
    });
  }

  private configureVswitch(zone: string, suffix: string): VswitchConfig {
    return {
      vpcId: this.vpcId,
      zoneId: zone,
      vswitchName: resourceName(this, this.name, `-${suffix}`),
      ...tagsOf(this, this.props.tags),
      ...preventDestroyIf(this.props.deletionProtection ?? false),
    };
  }

  private createVswitch(zone: string, cidr: string): IVswitch {
    const config = { ...this.configureVswitch(zone, zone), cidrBlock: cidr };
    const vswitch = new Vswitch(this, `vswitch-${zone}`, config);
    // A protected vSwitch would keep a user from replacing a zone that the check finds sold out.
    PurchaseOrder.of(vswitch).addAfterChecks(vswitch);
    return { vswitchId: vswitch.id, zone, cidr };
  }

  private createNatGateway(
    vswitches: readonly IVswitch[],
    options: NatGatewayOptions,
  ): natGateway.NatGateway {
    const { zone, deletionProtection } = options;
    const vswitch = zone === undefined ? vswitches[0] : vswitches.find((each) => each.zone === zone);
    if (vswitch === undefined) {
      throw new ValidationError(
        this,
        `natGateway.zone must be a zone of the network, got ${zone ?? 'none'}: use ${this.props.zones.join(', ')}`,
      );
    }
    const previous = this.props.name === undefined ? findPreviousName(this) : undefined;
    return new natGateway.NatGateway(this, 'nat-gateway', {
      vpcId: this.vpcId,
      ...placeNatGateway(this, {
        network: { vpcId: this.vpcId, cidr: this.cidr, vswitches },
        shared: vswitch,
        ownVswitch: options.ownVswitch,
        config: this.configureVswitch(vswitch.zone, 'nat'),
        previousName: previous && `${previous}-nat`,
      }),
      natGatewayName: resourceName(this, this.name, '-nat'),
      natType: 'Enhanced',
      networkType: 'internet',
      paymentType: 'PayAsYouGo',
      internetChargeType: 'PayByLcu',
      ...omitUndefined({ deletionProtection }),
      ...tagsOf(this, this.props.tags),
    });
  }

  private createNatAddress({ bandwidthMbps = 100 }: NatGatewayOptions): eipAddress.EipAddress {
    assertInteger(this, 'natGateway.bandwidthMbps', bandwidthMbps, 1, 200);
    return new eipAddress.EipAddress(this, 'nat-address', {
      addressName: resourceName(this, this.name, '-nat'),
      bandwidth: String(bandwidthMbps),
      internetChargeType: 'PayByTraffic',
      paymentType: 'PayAsYouGo',
      ...tagsOf(this, this.props.tags),
    });
  }
}

/** Returns whether both are one VPC. Two look-ups of it differ in their tokens, not in their vSwitches. */
export function isSameNetwork(one: INetwork, other: INetwork): boolean {
  const ids = ({ vpcId, vswitches }: INetwork): string[] => [
    vpcId,
    ...vswitches.map((each) => each.vswitchId),
  ];
  return ids(one).some((id) => ids(other).includes(id));
}

/** Describes a network and its zones for a `Topology`. */
export function networkAreas(
  { vpcId, cidr, vswitches }: INetwork,
  name = isUnresolved(vpcId) ? 'VPC' : vpcId,
  details: readonly string[] = [],
): readonly TopologyArea[] {
  const zone = vswitches[0]?.zone ?? '';
  const region = isUnresolved(zone) ? [] : [regionOfZone('network', zone)];
  return [
    {
      id: vpcId,
      kind: 'network',
      name,
      details: [['VPC', ...listIfResolved(cidr)].join(' '), ...region, ...details],
    },
    ...vswitches.map((vswitch) => ({
      id: vswitch.vswitchId,
      kind: 'zone' as const,
      name: listIfResolved(vswitch.zone)[0] ?? 'zone',
      details: [['vSwitch', ...listIfResolved(vswitch.cidr)].join(' ')],
      within: vpcId,
    })),
  ];
}

/** Returns `text` for a diagram, or nothing for a token. */
function listIfResolved(text: string): readonly string[] {
  return isUnresolved(text) ? [] : [text];
}

function assertOneRegion(subject: ErrorSubject, zones: readonly string[]): void {
  const [first = ''] = zones;
  const other = zones.find((zone) => regionOfZone(subject, zone) !== regionOfZone(subject, first));
  if (other === undefined) return;
  throw new ValidationError(
    subject,
    `zones must be in one region, got ${first} and ${other}: create one network per region`,
  );
}

function assertVswitches(
  subject: ErrorSubject,
  cidr: string | undefined,
  vswitches: readonly IVswitch[],
): void {
  if (vswitches.length === 0) {
    throw new ValidationError(subject, 'at least one vSwitch is required in vswitches, got none');
  }
  assertOneRegion(
    subject,
    vswitches.map(({ zone }) => zone).filter((zone) => !isUnresolved(zone)),
  );
  const known = vswitches
    .filter((vswitch) => !isUnresolved(vswitch.cidr))
    .map((vswitch) =>
      parseNetwork(subject, `cidr of vSwitch ${vswitch.zone}`, vswitch.cidr, VSWITCH_PREFIX_LENGTHS),
    );
  known.forEach((network, index) => {
    const taken = known.slice(0, index).find((other) => overlaps(network, other));
    if (taken !== undefined) {
      throw new ValidationError(
        subject,
        `vSwitches must not overlap, got ${taken.address} and ${network.address}: give each its own cidr`,
      );
    }
  });
  if (cidr === undefined || isUnresolved(cidr)) return;
  const vpc = parseNetwork(subject, 'cidr', cidr, VPC_PREFIX_LENGTHS);
  const outside = known.find((network) => !network.isInSubnet(vpc));
  if (outside !== undefined) {
    throw new ValidationError(
      subject,
      `vSwitches must be inside the VPC's ${cidr}, got ${outside.address}: correct one of the two`,
    );
  }
}
