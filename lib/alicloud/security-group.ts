import { SecurityGroup as SecurityGroupResource } from '@cdktf/provider-alicloud/lib/security-group';
import { SecurityGroupRule, SecurityGroupRuleConfig } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { DefaultTokenResolver, StringConcat, Tokenization } from 'cdktf';
import { Construct } from 'constructs';
import { Connections, IConnectable, ISecurityGroup } from '../core/connections/connections';
import { Peer } from '../core/connections/peer';
import { Port } from '../core/connections/port';
import { ValidationError } from '../core/model/errors';
import { assertOptions, defined } from '../core/model/options';
import { ITopologySource, Topology, TopologyRule } from '../core/model/topology';
import { assertIdentifiers } from '../core/terraform/identifiers';
import { DECLARED_ELSEWHERE } from './agent/rule-removal';
import { defaultName, idPart } from './resource-name';
import { INetwork } from './network';
import { terraformText } from '../core/terraform/text';
import { tagsOf } from './tags';
import { isUnresolved } from '../core/model/unresolved';
import { OPTIONS } from './options.generated';
import { applyOverrides } from './overrides/apply-overrides';
import { assertOverrides } from './overrides/override-checks';
import { Overrides } from './overrides/overrides';

/** See "CreateSecurityGroup" in the ECS API reference. */
const NAME = /^\p{L}[\p{L}\d.:_-]{1,127}$/u;
const DESCRIPTION = /^(?!https?:\/\/).{2,256}$/su;
/** Protocols that a rule can name, besides `all`; see "AuthorizeSecurityGroup" in the ECS API reference. */
const NAMED_PROTOCOLS = ['tcp', 'udp', 'icmp', 'gre'] as const;
/** Priorities go from 1 to 100, and the smaller number wins. Both lose to any rule that opens a port. */
const DENY_PRIORITY = 99;
const ALL_PROTOCOLS_PRIORITY = 100;

/** Settings of a `SecurityGroup`. */
export interface SecurityGroupProps {
  /** The network of the group's members. */
  readonly network: INetwork;
  /** @default `<stack>-<construct id>` */
  readonly name?: string;
  /** @default none */
  readonly description?: string;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the group. @default none */
  readonly overrides?: Overrides<'alicloud_security_group'>;
}

/** Settings of a rule besides its peer. */
type RuleOptions = Omit<SecurityGroupRuleConfig, 'securityGroupId' | 'type'>;

/** The rules of a security group. */
abstract class SecurityGroupRules extends Construct implements ISecurityGroup, IConnectable, ITopologySource {
  public abstract readonly securityGroupId: string;
  private readonly admitted: TopologyRule[] = [];

  /** Controls who may reach the members, and names the members as a peer of other groups. */
  public get connections(): Connections {
    return new Connections([this]);
  }

  /**
   * Lets `peer` reach `port` of the members. The same rule twice is one rule, with the first description.
   * A rule can name tcp, udp, icmp, gre or all, but not VRRP. `Port.vrrp` therefore admits all protocols, and
   * denies the four named ones by stronger rules. Rules that open a port are stronger still. The peer gets
   * VRRP and other unnamed protocols, but no port that was not opened to it.
   */
  public addIngress(peer: Peer, port: Port, description?: string): void {
    assertIdentifiers(this, peer.rule);
    const from = this.nameOf(peer);
    this.admitted.push({
      peer: peer.rule.kind === 'ipv4' ? { cidr: peer.rule.cidr } : { firewall: peer.rule.securityGroupId },
      protocol: port.protocol,
      from: port.from,
      to: port.to,
    });
    if (port.protocol !== 'vrrp') {
      this.addRule(`ingress-${port.toString()}-from-${from}`, peer, {
        ipProtocol: port.protocol,
        portRange: `${port.from}/${port.to}`,
        ...defined({ description }),
      });
      return;
    }
    for (const protocol of NAMED_PROTOCOLS) {
      this.addRule(`deny-${protocol}-from-${from}`, peer, {
        ipProtocol: protocol,
        portRange: protocol === 'tcp' || protocol === 'udp' ? '1/65535' : '-1/-1',
        policy: 'drop',
        priority: DENY_PRIORITY,
        description: 'VRRP is opened as all protocols without these',
      });
    }
    this.addRule(`ingress-${port.toString()}-from-${from}`, peer, {
      ipProtocol: 'all',
      portRange: '-1/-1',
      priority: ALL_PROTOCOLS_PRIORITY,
      description: description ?? 'VRRP',
    });
  }

  public describeTopology(): Partial<Topology> {
    const id = this.securityGroupId;
    return { firewalls: [{ id, name: `security group ${this.node.id}`, rules: [...this.admitted] }] };
  }

  /** Returns the description that a rule gets. */
  protected describe(description: string | undefined): string | undefined {
    return description;
  }

  private addRule(id: string, { rule }: Peer, options: RuleOptions): void {
    if (this.node.tryFindChild(id) !== undefined) return;
    new SecurityGroupRule(this, id, {
      securityGroupId: this.securityGroupId,
      type: 'ingress',
      nicType: 'intranet',
      policy: 'accept',
      ...options,
      ...asText(this.describe(options.description)),
      ...(rule.kind === 'ipv4'
        ? { cidrIp: rule.cidr }
        : defined({ sourceSecurityGroupId: rule.securityGroupId, sourceGroupOwnerId: rule.accountId })),
    });
  }

  /** Names a peer independently of other peers, so that no rule renames another. */
  private nameOf({ rule }: Peer): string {
    if (rule.kind === 'ipv4') return idPart(rule.cidr);
    if (rule.securityGroupId === this.securityGroupId) return 'members';
    const group = this.expressionOf(rule.securityGroupId);
    return group === this.expressionOf(this.securityGroupId) ? 'members' : group;
  }

  /** Names a token by its expression. The token's number would depend on the constructs made before. */
  private expressionOf(text: string): string {
    if (!isUnresolved(text)) return text;
    const resolver = new DefaultTokenResolver(new StringConcat());
    const expression = Tokenization.resolve(text, { scope: this, resolver, preparing: false }) as string;
    return idPart(expression);
  }
}

/** Rules for an existing group. They are marked, because the group's own stack removes undeclared rules. */
class ImportedSecurityGroup extends SecurityGroupRules {
  public constructor(
    scope: Construct,
    id: string,
    public readonly securityGroupId: string,
  ) {
    super(scope, id);
    assertIdentifiers(this, { securityGroupId });
  }

  protected override describe(description?: string): string {
    return description === undefined ? DECLARED_ELSEWHERE : `${DECLARED_ELSEWHERE}: ${description}`;
  }
}

/**
 * A firewall around hosts. Only opened ports can be reached, even by other members. Outbound traffic is not
 * restricted. Use it as `brokers.connections.allowFrom(app, Port.amqp)`.
 */
export class SecurityGroup extends SecurityGroupRules {
  /**
   * Imports an existing group. Ports that are opened here are added to its rules, with a description that
   * starts with `declared elsewhere`, so that the group's own stack keeps them. Import a group only once: the
   * cloud treats two equal rules as one, and removes them together.
   */
  public static fromSecurityGroupId(
    scope: Construct,
    id: string,
    securityGroupId: string,
  ): ISecurityGroup & IConnectable {
    return new ImportedSecurityGroup(scope, id, securityGroupId);
  }

  public readonly securityGroupId: string;

  /** @throws ValidationError for a name or description that the cloud does not take */
  public constructor(scope: Construct, id: string, props: SecurityGroupProps) {
    super(scope, id);
    if (new.target === SecurityGroup) assertOptions(this, props, OPTIONS.SecurityGroupProps);
    const { network, description, tags, overrides } = props;
    assertOverrides(this, overrides, ['alicloud_security_group']);
    const name = props.name ?? defaultName(this, id);
    if (!NAME.test(name) && !isUnresolved(name)) {
      throw new ValidationError(
        this,
        `name must have 2 to 128 letters, digits, . : _ or -, a letter first, got "${name}": choose another name`,
      );
    }
    if (description !== undefined && !DESCRIPTION.test(description) && !isUnresolved(description)) {
      throw new ValidationError(
        this,
        `description must have 2 to 256 characters and not begin with http:// or https://, got "${description}"`,
      );
    }
    const group = new SecurityGroupResource(this, 'group', {
      vpcId: network.vpcId,
      securityGroupName: name,
      innerAccessPolicy: 'Drop',
      ...asText(description),
      ...tagsOf(this, tags),
    });
    applyOverrides(overrides, [group]);
    this.securityGroupId = group.id;
  }
}

/** Escapes a description, so that Terraform takes it as plain text. */
function asText(description: string | undefined): { description?: string } {
  return description === undefined ? {} : { description: terraformText(description) };
}
