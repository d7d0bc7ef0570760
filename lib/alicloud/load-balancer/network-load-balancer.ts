// The package root loads these bindings on first use. Most stacks need none of them.
import {
  nlbListener,
  nlbLoadBalancer,
  nlbServerGroup,
  nlbServerGroupServerAttachment,
} from '@cdktf/provider-alicloud';
import { SecurityGroupRule } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { ITerraformDependable } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { Connections, IConnectable } from '../../core/connections/connections';
import { Peer } from '../../core/connections/peer';
import { Port } from '../../core/connections/port';
import { ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology } from '../../core/model/hosts/topology';
import { withTokenFlag } from '../../core/model/options/option-tokens';
import { checkedProps } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { shareDependency } from '../../core/terraform/blocks/dependencies';
import { preventDestroyIf, RemovalGuard } from '../../core/terraform/guards/removal-guard';
import { SecurityGroup } from '../access/security-group';
import { warnOfRules } from '../access/undeclared-rules';
import { markOwn } from '../account/own-resources';
import { markBillable, claimAddress } from '../account/purchase-order';
import { assertVswitchAddress } from '../network/cidr';
import { IVswitch } from '../network/network-interfaces';
import { OPTIONS } from '../options.generated';
import { applyOverrides, overridesFor } from '../overrides/apply-overrides';
import { tagsOf } from '../tags';
import {
  BaseLoadBalancer,
  BaseLoadBalancerProps,
  ListenerResources,
  ServerAttachment,
} from './base-load-balancer';
import { AllowedNetwork } from './listener-checks';
import { NETWORK_LISTENER_TYPES } from './listener-resources';
import { linkOf, LoadBalancerListener } from './load-balancer-listener';

const MIN_ZONES = 2;
/** Wins over the cloud's own rule that admits everyone (100), and loses to every rule that opens a port. */
const DENY_PRIORITY = 99;

/** Settings of a `NetworkLoadBalancer`. */
export interface NetworkLoadBalancerProps extends BaseLoadBalancerProps {
  /**
   * Zones with an address each, at least two of the network.
   * @default all zones of the network
   */
  readonly zones?: readonly string[];
  /**
   * Private address in the vSwitch of a zone, by zone.
   * @default chosen by the cloud at the first apply
   */
  readonly addresses?: Readonly<Record<string, string>>;
  /**
   * Lets brokers see the addresses of their clients. A broker then cannot reach itself through the load
   * balancer. Shovels and federation must use the nodes' addresses. Needs `servers`.
   * @default false, brokers see the addresses of the load balancer
   */
  readonly preserveClientIp?: boolean;
}

/**
 * A private name in front of brokers: a Network Load Balancer that passes TCP through.
 * It has an address in each of its zones.
 */
export class NetworkLoadBalancer
  extends BaseLoadBalancer<NetworkLoadBalancerProps>
  implements IConnectable, ITopologySource
{
  public readonly loadBalancerId: string;
  /** The DNS name, which resolves to the addresses of all healthy zones. */
  public readonly dnsName: string;
  /** Who may use it; `allowFrom` opens a port of the load balancer, not of the brokers. */
  public readonly connections: Connections;
  /** Depend on this to come after all listeners. Each broker joins them as soon as it has its machine. */
  public readonly ready: ITerraformDependable;
  private readonly vswitches: readonly IVswitch[];

  /** @throws ValidationError for bad input, e.g. a network of one zone, or an empty `allowFrom` */
  public constructor(scope: Construct, id: string, props: NetworkLoadBalancerProps) {
    super(
      scope,
      id,
      props,
      checkedProps(
        withTokenFlag(OPTIONS.NetworkLoadBalancerProps, 'preserveClientIp'),
        new.target === NetworkLoadBalancer,
      ),
      { own: ['alicloud_nlb_load_balancer', 'alicloud_security_group'], ofListeners: NETWORK_LISTENER_TYPES },
    );
    if (props.preserveClientIp === true && props.servers === undefined) {
      throw new ValidationError(
        this,
        'preserveClientIp needs ECS instances, got nodes given by address: pass the instances in servers',
      );
    }
    this.vswitches = this.chooseVswitches();
    const firewall = new SecurityGroup(this, 'firewall', {
      network: props.network,
      name: this.name,
      ...tagsOf(this, this.props.tags),
      overrides: overridesFor(props.overrides, ['alicloud_security_group']),
    });
    this.connections = new Connections(
      [firewall],
      () => this.props.listeners.map(({ port }) => Port.tcp(port)),
      (port) => (props.preserveClientIp === true ? serversBehind(this.props.listeners, port) : []),
    );
    const balancer = this.createLoadBalancer(firewall);
    applyOverrides(props.overrides, [balancer]);
    this.loadBalancerId = balancer.id;
    this.dnsName = balancer.dnsName;
    this.ready = shareDependency(this.createListeners(balancer, [firewall]));
  }

  public describeTopology(): Partial<Topology> {
    const { listeners, network } = this.props;
    const { name, dnsName: address } = this;
    return {
      frontEnds: [
        {
          kind: 'load-balancer',
          title: 'network load balancer',
          name,
          address,
          area: network.vpcId,
          ports: listeners.map((listener) => ({ name: listener.name, port: listener.port })),
          sources: this.vswitches.map(({ cidr }) => cidr),
        },
      ],
      links: listeners.map((listener) => linkOf(listener, { name, address })),
      firewalls: this.connections.securityGroups.map(({ securityGroupId }) => ({
        id: securityGroupId,
        members: [{ name, address }],
      })),
    };
  }

  protected get host(): string {
    return this.dnsName;
  }

  protected serverAt(address: string): string {
    return address;
  }

  protected listen(
    listener: LoadBalancerListener,
    allowed: readonly AllowedNetwork[],
    after: ITerraformDependable,
  ): ListenerResources {
    const group = this.createServerGroup(listener);
    const made = new nlbListener.NlbListener(this, `listener-${listener.name}`, {
      loadBalancerId: this.loadBalancerId,
      listenerProtocol: 'TCP',
      listenerPort: listener.port,
      listenerDescription: listener.name,
      serverGroupId: group.id,
      idleTimeout: listener.idleTimeoutSeconds,
      dependsOn: [after],
      ...tagsOf(this, this.props.tags),
    });
    for (const { peer } of allowed) this.connections.allowFrom(peer, Port.tcp(listener.port), 'clients');
    this.openTarget(listener, allowed);
    return { listener: made, serverGroupId: group.id, resources: [made, group] };
  }

  protected attachServer(id: string, attachment: ServerAttachment): IConstruct {
    return new nlbServerGroupServerAttachment.NlbServerGroupServerAttachment(this, id, {
      ...attachment,
      ...(this.props.servers === undefined
        ? { serverType: 'Ip', serverIp: attachment.serverId }
        : { serverType: 'Ecs' }),
    });
  }

  private chooseVswitches(): readonly IVswitch[] {
    const { network, zones, addresses = {} } = this.props;
    const own = network.vswitches;
    const names = own.map(({ zone }) => zone);
    const unknown = [...(zones ?? []), ...Object.keys(addresses)].find((zone) => !names.includes(zone));
    if (unknown !== undefined) {
      throw new ValidationError(
        this,
        `zones must belong to the network, got ${unknown}: use some of ${names.join(', ')}`,
      );
    }
    const chosen = zones === undefined ? own : own.filter(({ zone }) => zones.includes(zone));
    const first = chosen.filter(
      ({ zone }, index) => chosen.findIndex((each) => each.zone === zone) === index,
    );
    if (first.length >= MIN_ZONES) return first;
    throw new ValidationError(
      this,
      `a network load balancer needs at least ${MIN_ZONES} zones, got ${first.length}: add a zone to the network, or ` +
        'use LoadBalancer (frontEnd: slb in YAML)',
    );
  }

  private createLoadBalancer(firewall: SecurityGroup): nlbLoadBalancer.NlbLoadBalancer {
    const deny = new SecurityGroupRule(this, 'deny-others', {
      securityGroupId: firewall.securityGroupId,
      type: 'ingress',
      nicType: 'intranet',
      policy: 'drop',
      ipProtocol: 'all',
      portRange: '-1/-1',
      priority: DENY_PRIORITY,
      cidrIp: '0.0.0.0/0',
      description: 'without a rule that denies, a network load balancer admits everyone',
    });
    markOwn(deny);
    warnOfRules(firewall, { name: this.name, firewall });
    const { deletionProtection = true } = this.props;
    const balancer = new nlbLoadBalancer.NlbLoadBalancer(this, 'load-balancer', {
      loadBalancerName: this.name,
      addressType: 'Intranet',
      vpcId: this.props.network.vpcId,
      crossZoneEnabled: true,
      securityGroupIds: [firewall.securityGroupId],
      zoneMappings: this.vswitches.map((vswitch) => this.mappingOf(vswitch)),
      deletionProtectionEnabled: deletionProtection,
      dependsOn: [deny, this.markKind('network')],
      ...tagsOf(this, this.props.tags),
      ...preventDestroyIf(deletionProtection),
    });
    RemovalGuard.of(this).add(this, 'network load balancer', deletionProtection);
    for (const { zone, vswitchId } of this.vswitches)
      claimAddress(balancer, this.name, vswitchId, this.props.addresses?.[zone]);
    return markBillable(
      balancer,
      'load balancer',
      this.vswitches.map(({ zone }) => zone),
    );
  }

  private mappingOf(vswitch: IVswitch): nlbLoadBalancer.NlbLoadBalancerZoneMappings {
    const { zone, vswitchId } = vswitch;
    const address = this.props.addresses?.[zone];
    if (address === undefined) return { zoneId: zone, vswitchId };
    assertVswitchAddress(this, address, vswitch);
    return { zoneId: zone, vswitchId, privateIpv4Address: address };
  }

  private createServerGroup({ name, healthCheck }: LoadBalancerListener): nlbServerGroup.NlbServerGroup {
    const { network, servers, preserveClientIp = false } = this.props;
    return new nlbServerGroup.NlbServerGroup(this, `server-group-${name}`, {
      serverGroupName: `${this.name}-${name}`,
      serverGroupType: servers === undefined ? 'Ip' : 'Instance',
      vpcId: network.vpcId,
      protocol: 'TCP',
      scheduler: 'Wlc',
      preserveClientIpEnabled: preserveClientIp,
      healthCheck: {
        healthCheckEnabled: true,
        healthCheckType: healthCheck.kind === 'http' ? 'HTTP' : 'TCP',
        healthCheckConnectPort: healthCheck.port,
        healthCheckInterval: healthCheck.intervalSeconds,
        healthCheckConnectTimeout: healthCheck.timeoutSeconds,
        healthyThreshold: healthCheck.healthyThreshold,
        unhealthyThreshold: healthCheck.unhealthyThreshold,
        ...(healthCheck.kind === 'http'
          ? { httpCheckMethod: 'HEAD', healthCheckUrl: healthCheck.path, healthCheckHttpCode: ['http_2xx'] }
          : {}),
      },
      ...tagsOf(this, this.props.tags),
    });
  }

  /** Opens the target to the load balancer's vSwitches, and to clients that keep their addresses. */
  private openTarget(
    { target, targetPort, targetPorts }: LoadBalancerListener,
    networks: readonly AllowedNetwork[],
  ): void {
    const { connections } = target;
    if (connections === undefined || connections.securityGroups.length === 0) return;
    for (const port of targetPorts) {
      for (const vswitch of this.vswitches)
        connections.allowFrom(this.peerOf(vswitch), port, 'load balancer');
    }
    if (this.props.preserveClientIp !== true) return;
    for (const { peer } of networks) connections.allowFrom(peer, Port.tcp(targetPort), 'clients');
  }

  private peerOf({ zone, cidr }: IVswitch): Peer {
    if (!isUnresolved(cidr)) return Peer.ipv4(cidr);
    throw new ValidationError(
      this,
      `cidr of the vSwitch in ${zone} must be known at synth, because firewall rules use it: give it as a literal string`,
    );
  }
}

/** Lists the firewalls and ports that the listeners within a range of ports forward to. */
function serversBehind(
  listeners: readonly LoadBalancerListener[],
  { protocol, from, to }: Port,
): readonly (readonly [Connections, Port])[] {
  return listeners
    .filter(({ port }) => protocol === 'tcp' && port >= from && port <= to)
    .flatMap(({ target: { connections }, targetPort }) =>
      connections?.securityGroups[0] === undefined ? [] : [[connections, Port.tcp(targetPort)] as const],
    );
}
