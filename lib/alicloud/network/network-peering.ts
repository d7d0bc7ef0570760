// The package root loads these bindings on first use. Most stacks need none of them.
import {
  dataAlicloudAccount,
  routeEntry,
  vpcPeerConnection,
  vpcPeerConnectionAccepter,
} from '@cdktf/provider-alicloud';
import { ITerraformDependable, TerraformProvider, TerraformStack, Token } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology } from '../../core/model/hosts/topology';
import { overlaps } from '../../core/model/network/addresses';
import { assertOptions, checkedProps, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { shareDependency } from '../../core/terraform/blocks/dependencies';
import { guardStack } from '../../core/terraform/guards/guards';
import { defaultName } from '../../core/terraform/names/default-names';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import { regionOfZone } from '../provider/region';
import { resourceName } from '../resource-name';
import { tagsOf } from '../tags';
import { parseNetwork, VPC_PREFIX_LENGTHS } from './cidr';
import { isSameNetwork } from './network';
import { INetwork } from './network-interfaces';

/** One of two networks that are connected. */
export interface PeeredNetwork {
  readonly network: INetwork;
  /** The provider of the network's region and account. @default the stack's own */
  readonly provider?: TerraformProvider;
  /** @default the system route table of a `Network`; required for an existing network */
  readonly routeTableId?: string;
}

/** Settings of a `NetworkPeering`. */
export interface NetworkPeeringProps {
  /** The network that requests the connection. */
  readonly from: PeeredNetwork;
  /** The network that accepts it, in the same region or another one. */
  readonly to: PeeredNetwork;
  /**
   * Number of the account that owns `to`, if another account owns `from`. `to.provider` then accepts.
   * @default the account of `from`
   */
  readonly toAccountId?: string;
  /** Highest bandwidth in Mbit/s between regions, at least 1. @default chosen by the cloud */
  readonly bandwidthMbps?: number;
  /** @default `<stack>-<construct path>` */
  readonly name?: string;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the resources. @default none */
  readonly overrides?: Overrides<
    'alicloud_vpc_peer_connection' | 'alicloud_vpc_peer_connection_accepter' | 'alicloud_route_entry'
  >;
}

/**
 * Connects two VPCs, in one region or two, with routes in both directions. Security groups still control
 * access. Their rules must use addresses, because they cannot refer to a group of another network. The
 * connections of one network are created one at a time, in the stack's order.
 */
export class NetworkPeering extends Construct implements ITopologySource {
  public readonly peerConnectionId: string;
  /** Depend on this to come after the routes. */
  public readonly ready: ITerraformDependable;
  private readonly connected: readonly ITerraformDependable[];

  /** @throws ValidationError for networks that share addresses, or a route table that is not known */
  public constructor(
    scope: Construct,
    id: string,
    private readonly props: NetworkPeeringProps,
  ) {
    super(scope, id);
    guardStack(this);
    assertOptions(this, props, checkedProps(OPTIONS.NetworkPeeringProps, new.target === NetworkPeering));
    const { from, to, toAccountId, bandwidthMbps, overrides } = props;
    const accepter = toAccountId === undefined ? [] : ['alicloud_vpc_peer_connection_accepter'];
    assertOverrides(this, overrides, ['alicloud_vpc_peer_connection', ...accepter, 'alicloud_route_entry']);
    assertOptions(this, from, OPTIONS.PeeredNetwork, 'from');
    assertOptions(this, to, OPTIONS.PeeredNetwork, 'to');
    this.assertApart(from.network, to.network);
    if (bandwidthMbps !== undefined && (!Number.isInteger(bandwidthMbps) || bandwidthMbps < 1)) {
      throw new ValidationError(
        this,
        `bandwidthMbps must be a whole number of at least 1, got ${bandwidthMbps}`,
      );
    }
    this.assertRoutesApart();
    // A VPC accepts one "CreateVpcPeerConnection" at a time, and the provider does not retry.
    const earlier = this.ofSameNetworks().flatMap(({ connected }) => connected);
    const connection = new vpcPeerConnection.VpcPeerConnection(this, 'connection', {
      vpcId: from.network.vpcId,
      acceptingVpcId: to.network.vpcId,
      acceptingRegionId: regionOfZone(this, to.network.vswitches[0]?.zone ?? ''),
      // The cloud fills the account in, and a plan without it would then replace the connection.
      acceptingAliUid:
        toAccountId === undefined ? this.ownAccount(from.provider) : this.accountNumber(toAccountId),
      peerConnectionName: resourceName(this, props.name ?? defaultName(this)),
      ...omitUndefined({ bandwidth: bandwidthMbps }),
      ...(earlier.length === 0 ? {} : { dependsOn: earlier }),
      ...tagsOf(this, props.tags),
      ...omitUndefined({ provider: from.provider }),
    });
    this.peerConnectionId = connection.id;
    const accepted: ITerraformDependable[] = [connection];
    if (toAccountId !== undefined) {
      accepted.push(
        new vpcPeerConnectionAccepter.VpcPeerConnectionAccepter(this, 'accepter', {
          instanceId: connection.id,
          ...omitUndefined({ provider: to.provider }),
        }),
      );
    }
    this.connected = accepted;
    this.createRoute('route-from', from, to.network);
    this.ready = shareDependency(this.createRoute('route-to', to, from.network));
    applyOverrides(overrides, this.node.children);
  }

  /** Returns the network that this connects with `network`, if that is one of its two. @internal */
  public peerOf(network: INetwork): INetwork | undefined {
    const { from, to } = this.props;
    if (isSameNetwork(network, from.network)) return to.network;
    return isSameNetwork(network, to.network) ? from.network : undefined;
  }

  public describeTopology(): Partial<Topology> {
    const { from, to } = this.props;
    return { peerings: [{ name: 'VPC peering', areas: [from.network.vpcId, to.network.vpcId] }] };
  }

  private ofSameNetworks(): NetworkPeering[] {
    const own = this.vpcIds();
    return TerraformStack.of(this)
      .node.findAll()
      .filter((other): other is NetworkPeering => other instanceof NetworkPeering && other !== this)
      .filter((other) => other.vpcIds().some((vpcId) => own.includes(vpcId)));
  }

  /** Rejects overlapping peers of one network: a route table can route each address to only one network. */
  private assertRoutesApart(): void {
    const { from, to } = this.props;
    for (const [own, peer] of [
      [from.network, to.network],
      [to.network, from.network],
    ] as const) {
      for (const other of this.ofSameNetworks()) {
        const sides = [other.props.from.network, other.props.to.network];
        if (!sides.some(({ vpcId }) => vpcId === own.vpcId)) continue;
        const taken = sides.find(({ vpcId }) => vpcId !== own.vpcId);
        if (taken === undefined || taken.vpcId === peer.vpcId || !this.share(taken, peer)) continue;
        throw new ValidationError(
          this,
          `networks that ${own.cidr} is connected with must not share addresses, got ${taken.cidr} and ${peer.cidr}: ` +
            'change the cidr of one of them',
        );
      }
    }
  }

  private vpcIds(): readonly string[] {
    const { from, to } = this.props;
    return [from.network.vpcId, to.network.vpcId];
  }

  private createRoute(id: string, side: PeeredNetwork, other: INetwork): routeEntry.RouteEntry {
    const routeTableId = side.routeTableId ?? side.network.routeTableId;
    if (routeTableId === undefined) {
      throw new ValidationError(
        this,
        `the route table of network ${side.network.cidr} is not known: pass its routeTableId`,
      );
    }
    assertIdentifiers(this, { routeTableId });
    return new routeEntry.RouteEntry(this, id, {
      routeTableId,
      destinationCidrblock: other.cidr,
      nexthopType: 'VpcPeer',
      nexthopId: this.peerConnectionId,
      dependsOn: [...this.connected],
      ...omitUndefined({ provider: side.provider }),
    });
  }

  private ownAccount(provider: TerraformProvider | undefined): number {
    return Token.asNumber(
      new dataAlicloudAccount.DataAlicloudAccount(this, 'account', omitUndefined({ provider })).id,
    );
  }

  private accountNumber(accountId: string): number {
    if (isUnresolved(accountId)) return Token.asNumber(accountId);
    if (/^\d{1,16}$/.test(accountId)) return Number(accountId);
    throw new ValidationError(this, `toAccountId must be the number of an account, got ${accountId}`);
  }

  /** Returns whether the networks share an address. Returns false for tokens. */
  private share(...networks: readonly [INetwork, INetwork]): boolean {
    if (networks.some(({ cidr }) => isUnresolved(cidr))) return false;
    const [one, other] = networks.map(({ cidr }) => parseNetwork(this, 'cidr', cidr, VPC_PREFIX_LENGTHS));
    return one !== undefined && other !== undefined && overlaps(one, other);
  }

  private assertApart(from: INetwork, to: INetwork): void {
    if (!this.share(from, to)) return;
    throw new ValidationError(
      this,
      `networks that are connected must not share addresses, got ${from.cidr} and ${to.cidr}: change the cidr of one of them`,
    );
  }
}
