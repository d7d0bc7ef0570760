import { SlbAcl } from '@cdktf/provider-alicloud/lib/slb-acl';
import { SlbAclEntryAttachment } from '@cdktf/provider-alicloud/lib/slb-acl-entry-attachment';
import { SlbListener } from '@cdktf/provider-alicloud/lib/slb-listener';
import { SlbLoadBalancer } from '@cdktf/provider-alicloud/lib/slb-load-balancer';
import { SlbServerGroup } from '@cdktf/provider-alicloud/lib/slb-server-group';
import { SlbServerGroupServerAttachment } from '@cdktf/provider-alicloud/lib/slb-server-group-server-attachment';
import { ITerraformDependable } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { Peer } from '../../core/connections/peer';
import { ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology } from '../../core/model/hosts/topology';
import { assertKnown } from '../../core/model/options/option-tokens';
import { checkedProps, omitUndefined } from '../../core/model/options/options';
import { shareDependency } from '../../core/terraform/blocks/dependencies';
import { UndeclaredEntryCheck } from '../../core/terraform/blocks/undeclared-entry-check';
import { RemovalGuard } from '../../core/terraform/guards/removal-guard';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { markBillable, claimAddress } from '../account/purchase-order';
import { assertVswitchAddress } from '../network/cidr';
import { IVswitch } from '../network/network-interfaces';
import { checkNetworkToken } from '../network/network-condition';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { regionOfZone } from '../provider/region';
import { networkIdPart } from '../resource-name';
import { tagsOf } from '../tags';
import {
  BaseLoadBalancer,
  BaseLoadBalancerProps,
  ListenerResources,
  ServerAttachment,
} from './base-load-balancer';
import { AllowedNetwork, allowedNetworks } from './listener-checks';
import { CLASSIC_LISTENER_TYPES } from './listener-resources';
import { linkOf, LoadBalancerListener } from './load-balancer-listener';
import { InstancesByAddress } from './servers-by-address';

/** The network that the cloud probes and forwards from; see "CLB health checks" of Server Load Balancer. */
const BALANCERS_NETWORK = '100.64.0.0/10';
const BALANCERS = Peer.ipv4(BALANCERS_NETWORK);

/**
 * An address that no host has (RFC 5737). It stays in each access list while networks are added and removed,
 * because an empty list would admit everyone; see "Access control" of Server Load Balancer.
 */
const NOBODY = '192.0.2.1/32';

/** Settings of a `LoadBalancer`. */
export interface LoadBalancerProps extends BaseLoadBalancerProps {
  /** The primary zone, which holds the address. @default the first zone of the network */
  readonly masterZone?: string;
  /**
   * The standby zone. The available combinations depend on the region.
   * @default the network's next zone; none in a network of one zone
   */
  readonly slaveZone?: string;
  /**
   * Private address in the vSwitch of the master zone.
   * @default chosen by the cloud at the first apply
   */
  readonly address?: string;
  /**
   * A fixed size that is billed by the hour, e.g. `slb.s2.small`. Only accounts that already have one can buy
   * it.
   * @default none, billed by usage
   */
  readonly specification?: string;
}

/**
 * A private address in front of brokers: a Classic Load Balancer in two zones that passes TCP through.
 * Brokers see the addresses of their clients.
 * Brokers cannot use the load balancer themselves, so shovels and federation use the nodes' addresses.
 */
export class LoadBalancer extends BaseLoadBalancer<LoadBalancerProps> implements ITopologySource {
  public readonly loadBalancerId: string;
  /** The private address. */
  public readonly address: string;
  /** Depend on this to come after all listeners. Each broker joins them as soon as it has its machine. */
  public readonly ready: ITerraformDependable;
  private instances: InstancesByAddress | undefined;

  /** @throws ValidationError for bad input, e.g. two listeners on one port, or an empty `allowFrom` */
  public constructor(scope: Construct, id: string, props: LoadBalancerProps) {
    super(scope, id, props, checkedProps(OPTIONS.LoadBalancerProps, new.target === LoadBalancer), {
      own: ['alicloud_slb_load_balancer'],
      ofListeners: CLASSIC_LISTENER_TYPES,
    });
    const balancer = this.createLoadBalancer();
    applyOverrides(props.overrides, [balancer]);
    this.loadBalancerId = balancer.id;
    this.address = props.address ?? balancer.address;
    this.ready = shareDependency(this.createListeners(balancer));
  }

  public describeTopology(): Partial<Topology> {
    const { listeners, network, allowFrom } = this.props;
    const { name, address } = this;
    return {
      frontEnds: [
        {
          kind: 'load-balancer',
          title: 'classic load balancer',
          name,
          address,
          area: network.vpcId,
          ports: listeners.map((listener) => ({
            name: listener.name,
            port: listener.port,
            allowFrom: allowedNetworks(this, listener, allowFrom).map(({ cidr }) => cidr),
          })),
          sources: [BALANCERS_NETWORK],
        },
      ],
      links: listeners.map((listener) => linkOf(listener, { name, address })),
    };
  }

  protected get host(): string {
    return this.address;
  }

  protected serverAt(address: string): string {
    const { network, listeners } = this.props;
    const addresses = listeners.flatMap(({ target }) => target.nodes.map((node) => node.address));
    this.instances ??= new InstancesByAddress(this, 'instances', network.vpcId, addresses);
    return this.instances.instanceId(address);
  }

  protected listen(
    listener: LoadBalancerListener,
    allowed: readonly AllowedNetwork[],
    after: ITerraformDependable,
  ): ListenerResources {
    const { name, port, idleTimeoutSeconds, healthCheck } = listener;
    const group = this.createServerGroup(listener);
    const { acl, entries } = this.createAcl(listener, allowed);
    const made = new SlbListener(this, `listener-${name}`, {
      loadBalancerId: this.loadBalancerId,
      frontendPort: port,
      protocol: 'tcp',
      description: name,
      bandwidth: -1,
      // Only the network load balancer offers least connections; see "SLB scheduling algorithms".
      scheduler: 'wrr',
      serverGroupId: group.id,
      establishedTimeout: idleTimeoutSeconds,
      aclStatus: 'on',
      aclType: 'white',
      aclIds: [acl.id],
      healthCheckType: healthCheck.kind,
      healthCheckConnectPort: healthCheck.port,
      healthCheckInterval: healthCheck.intervalSeconds,
      healthCheckTimeout: healthCheck.timeoutSeconds,
      healthyThreshold: healthCheck.healthyThreshold,
      unhealthyThreshold: healthCheck.unhealthyThreshold,
      ...(healthCheck.kind === 'http'
        ? { healthCheckUri: healthCheck.path, healthCheckHttpCode: 'http_2xx' }
        : {}),
      dependsOn: [after, ...entries],
    });
    this.openTarget(listener, allowed);
    return { listener: made, serverGroupId: group.id, resources: [made, group, acl, ...entries] };
  }

  protected attachServer(id: string, attachment: ServerAttachment): IConstruct {
    return new SlbServerGroupServerAttachment(this, id, { ...attachment, type: 'ecs' });
  }

  private createLoadBalancer(): SlbLoadBalancer {
    const { address, specification, deletionProtection = true } = this.props;
    assertIdentifiers(this, { specification });
    const master = this.masterVswitch();
    const slaveZone = this.slaveZone(master);
    if (address !== undefined) this.assertAddress(address, master);
    const balancer = new SlbLoadBalancer(this, 'load-balancer', {
      loadBalancerName: this.name,
      addressType: 'intranet',
      vswitchId: master.vswitchId,
      masterZoneId: master.zone,
      ...omitUndefined({ slaveZoneId: slaveZone, address }),
      ...(specification === undefined
        ? { instanceChargeType: 'PayByCLCU' }
        : { instanceChargeType: 'PayBySpec', loadBalancerSpec: specification }),
      deleteProtection: deletionProtection ? 'on' : 'off',
      dependsOn: [this.markKind('classic')],
      ...tagsOf(this, this.props.tags),
      lifecycle: {
        preventDestroy: deletionProtection,
        // A second zone of the network may differ from the cloud's choice, and would replace the load
        // balancer.
        ...(this.props.slaveZone === undefined ? { ignoreChanges: ['slave_zone_id'] } : {}),
      },
    });
    RemovalGuard.of(this).add(this, 'classic load balancer', deletionProtection);
    claimAddress(balancer, this.name, master.vswitchId, address);
    return markBillable(balancer, 'load balancer', [master.zone, slaveZone ?? []].flat());
  }

  private assertAddress(address: string, master: IVswitch): void {
    assertVswitchAddress(this, address, master);
    if (this.props.overrides?.alicloud_slb_load_balancer?.['address_type'] !== 'internet') return;
    throw new ValidationError(
      this,
      `address is for a private load balancer, got ${address} with address_type internet: leave out address, ` +
        'since the cloud chooses a public one',
    );
  }

  private masterVswitch(): IVswitch {
    const { network, masterZone } = this.props;
    const { vswitches } = network;
    const master =
      masterZone === undefined ? vswitches[0] : vswitches.find(({ zone }) => zone === masterZone);
    if (master !== undefined) return master;
    const zones = vswitches.map(({ zone }) => zone).join(', ');
    throw new ValidationError(
      this,
      `masterZone must be a zone of the network, got ${masterZone ?? 'none'}: use ${zones}`,
    );
  }

  private slaveZone(master: IVswitch): string | undefined {
    const { network, slaveZone } = this.props;
    if (slaveZone === undefined) return network.vswitches.find(({ zone }) => zone !== master.zone)?.zone;
    assertKnown(this, { slaveZone });
    regionOfZone(this, slaveZone);
    if (slaveZone !== master.zone) return slaveZone;
    throw new ValidationError(
      this,
      `slaveZone must differ from the master zone, got ${slaveZone} for both: choose another zone`,
    );
  }

  private createServerGroup({ name }: LoadBalancerListener): SlbServerGroup {
    return new SlbServerGroup(this, `server-group-${name}`, {
      loadBalancerId: this.loadBalancerId,
      name: `${this.name}-${name}`,
      ...tagsOf(this, this.props.tags),
    });
  }

  private createAcl(
    { name }: LoadBalancerListener,
    networks: readonly AllowedNetwork[],
  ): { readonly acl: SlbAcl; readonly entries: readonly SlbAclEntryAttachment[] } {
    const acl = new SlbAcl(this, `acl-${name}`, {
      name: `${this.name}-${name}`,
      ...tagsOf(this, this.props.tags),
    });
    // The map removes duplicates, since two tokens may stand for the same expression.
    const cidrs = new Map(
      [NOBODY, ...networks.map(({ cidr }) => cidr)].map((cidr) => [networkIdPart(this, cidr), cidr]),
    );
    const entries = [...cidrs].map(
      ([id, entry]) =>
        new SlbAclEntryAttachment(this, `acl-${name}-${id}`, {
          aclId: acl.id,
          entry,
          ...checkNetworkToken(entry),
        }),
    );
    const declared = entries.map((entry) => `${entry.terraformResourceType}.${entry.friendlyUniqueId}.entry`);
    new UndeclaredEntryCheck(this, `acl-${name}-undeclared`, {
      listDeclaredNames: () => entries.map(({ node }) => node.id),
      buildUndeclaredExpression: () =>
        `[for each in ${acl.terraformResourceType}.${acl.friendlyUniqueId}.entry_list : each.entry if ` +
        `!contains([${declared.join(', ')}], each.entry)]`,
      warning: (texts) =>
        `the access list of ${this.name}-${name} has entries that no construct declares: ${texts}. Remove them in the console, or declare ` +
        'them with allowFrom (clients or operators in YAML)',
    });
    return { acl, entries };
  }

  private openTarget(
    { target, targetPort, targetPorts }: LoadBalancerListener,
    networks: readonly AllowedNetwork[],
  ): void {
    for (const port of targetPorts) {
      target.connections?.allowFrom(BALANCERS, port, 'load balancer');
      if (port.from !== targetPort) continue;
      for (const { peer } of networks) target.connections?.allowFrom(peer, port, 'clients');
    }
  }
}
