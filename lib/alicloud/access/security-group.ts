import { SecurityGroup as SecurityGroupResource } from '@cdktf/provider-alicloud/lib/security-group';
import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { Connections, IConnectable, ISecurityGroup } from '../../core/connections/connections';
import { Peer } from '../../core/connections/peer';
import { Port } from '../../core/connections/port';
import { addStackDependency } from '../../core/connections/stack-cycle';
import { findOrigin, listStackNames } from '../../core/connections/token-origin';
import { ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology, TopologyRule } from '../../core/model/hosts/topology';
import { assertOptions, checkedProps, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertInteger } from '../../core/model/options/values';
import { terraformText } from '../../core/terraform/expressions/text';
import { guardStack } from '../../core/terraform/guards/guards';
import { stackNameOf } from '../../core/terraform/names/addresses';
import { defaultName } from '../../core/terraform/names/default-names';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { PreviousRuleName } from '../../migrations/previous-rule-name';
import { INetwork } from '../network/network-interfaces';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import { idPart, networkIdPart } from '../resource-name';
import { tagsOf } from '../tags';
import { listRules, markAsForeign } from './port-rules';
import { CLIENT_PRIORITIES, RuleRegistry } from './rule-registry';

/** See "CreateSecurityGroup" in the ECS API reference. */
const NAME = /^\p{L}[\p{L}\d.:_-]{1,127}$/u;
const DESCRIPTION = /^(?!https?:\/\/).{2,256}$/su;

/** Settings of a `SecurityGroup`. */
export interface SecurityGroupProps {
  /** The network of the group's members. */
  readonly network: INetwork;
  /** @default `<stack>-<construct path>` */
  readonly name?: string;
  /** @default none */
  readonly description?: string;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the group. @default none */
  readonly overrides?: Overrides<'alicloud_security_group'>;
}

/** Options of `SecurityGroup.fromSecurityGroupId`. */
export interface ImportedSecurityGroupOptions {
  /**
   * Priority of the rules that `connections.allowTo` adds to groups of other stacks, 2 to 98. Stacks that
   * declare the same rule need different priorities. Synth checks that within an app.
   *
   * Separate apps that share this group should each set it.
   * @default derived from the stack's name and both groups
   */
  readonly rulePriority?: number;
}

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
    this.#record(peer, port);
    const { securityGroupId } = this;
    const { from, previous } = this.#referTo(peer);
    const describe = (text?: string): string | undefined => this.describe(text);
    for (const [name, config] of listRules({ securityGroupId, peer, port, description, describe })) {
      const id = `${name}-from-${from}`;
      if (this.node.tryFindChild(id) !== undefined) continue;
      const rule = RuleRegistry.of(this).createRule(this, id, config);
      if (previous !== undefined) new PreviousRuleName(rule, `${name}-from-${previous}`);
    }
  }

  /** Lets the members reach `port` of `target`, by a rule in the stack of this group. */
  public addIngressTo(target: ISecurityGroup, port: Port, description?: string): void {
    const peer = Peer.securityGroup(this.securityGroupId);
    const isLocal = target instanceof SecurityGroup && TerraformStack.of(target) === TerraformStack.of(this);
    if (isLocal || !(target instanceof SecurityGroupRules)) {
      target.addIngress(peer, port, description);
      return;
    }
    target.#record(peer, port);
    const { securityGroupId } = target;
    const fix =
      "use connections.allowFrom on the target, or call allowTo on SecurityGroup.fromSecurityGroupId in the application's stack";
    for (const stack of findOrigin(this, securityGroupId).stacks)
      addStackDependency(this, stack, 'a firewall rule', fix);
    const priority = this instanceof ImportedSecurityGroup ? this.options.rulePriority : undefined;
    for (const [name, config] of listRules({
      securityGroupId,
      peer,
      port,
      description,
      describe: markAsForeign,
    }))
      RuleRegistry.of(this).createClientRule(this, name, { ...omitUndefined({ priority }), ...config });
  }

  public describeTopology(): Partial<Topology> {
    const id = this.securityGroupId;
    return { firewalls: [{ id, name: `security group ${this.node.id}`, rules: [...this.admitted] }] };
  }

  /** Returns the description that a rule gets. */
  protected describe(description: string | undefined): string | undefined {
    return description;
  }

  #record({ rule }: Peer, { protocol, from, to }: Port): void {
    const peer = rule.kind === 'ipv4' ? { cidr: rule.cidr } : { firewall: rule.securityGroupId };
    this.admitted.push({ peer, protocol, from, to });
  }

  /**
   * Makes this stack depend on that of a peer. Names the peer independently of other peers, so that no rule
   * renames another.
   * @returns the name, and that of earlier releases if it differs
   */
  #referTo({ rule }: Peer): { readonly from: string; readonly previous?: string } {
    const value = rule.kind === 'ipv4' ? rule.cidr : rule.securityGroupId;
    if (value === this.securityGroupId) return { from: 'members' };
    const { expression, stacks } = findOrigin(this, value);
    for (const stack of stacks) {
      const fix = `replace allowFrom with group.connections.allowTo(target, port) on a security group of ${stack.node.id}. If the rule admits a HaproxyPair, create the pair in the stack of its servers`;
      addStackDependency(this, stack, 'a firewall rule', fix);
    }
    if (rule.kind === 'ipv4') return { from: networkIdPart(this, value) };
    const origins = listStackNames({ expression, stacks });
    const others = origins.filter((origin) => origin !== stackNameOf(this));
    const name = isUnresolved(value) ? idPart(expression) : value;
    const from = [name, ...others].join('-in-');
    const own = findOrigin(this, this.securityGroupId);
    if (expression !== own.expression) return others.length === 0 ? { from } : { from, previous: name };
    const isOwn = stacks.every((stack) => own.stacks.includes(stack));
    return isOwn ? { from: 'members' } : { from, previous: 'members' };
  }
}

/** Rules for an existing group. They are marked, because the group's own stack removes undeclared rules. */
class ImportedSecurityGroup extends SecurityGroupRules {
  public constructor(
    scope: Construct,
    id: string,
    public readonly securityGroupId: string,
    public readonly options: ImportedSecurityGroupOptions,
  ) {
    super(scope, id);
    guardStack(this);
    assertIdentifiers(this, { securityGroupId });
    assertOptions(this, options, OPTIONS.ImportedSecurityGroupOptions);
    const { min, max } = CLIENT_PRIORITIES;
    assertInteger(this, 'rulePriority', options.rulePriority ?? min, min, max);
  }

  protected override describe(description?: string): string {
    return markAsForeign(description);
  }
}

/**
 * A firewall around hosts. Only opened ports can be reached, even by other members. Outbound traffic is not
 * restricted. Use it as `app.connections.allowTo(brokers, Port.amqp)`.
 *
 * `allowTo` needs a target in the same VPC, and creates the rule in the stack of this group. The target's
 * `allowFrom` creates it in the target's stack instead, which synth rejects if this stack also depends on
 * that one.
 */
export class SecurityGroup extends SecurityGroupRules {
  /**
   * Imports an existing group. Ports that are opened here are added to its rules, with a description that
   * starts with `declared elsewhere`, so that the group's own stack keeps them. Declare each rule of
   * `allowFrom` only once: the cloud treats two equal rules as one, and removes them together.
   */
  public static fromSecurityGroupId(
    scope: Construct,
    id: string,
    securityGroupId: string,
    options: ImportedSecurityGroupOptions = {},
  ): ISecurityGroup & IConnectable {
    return new ImportedSecurityGroup(scope, id, securityGroupId, options);
  }

  public readonly securityGroupId: string;

  /** @throws ValidationError for a name or description that the cloud does not take */
  public constructor(scope: Construct, id: string, props: SecurityGroupProps) {
    super(scope, id);
    guardStack(this);
    assertOptions(this, props, checkedProps(OPTIONS.SecurityGroupProps, new.target === SecurityGroup));
    const { network, description, tags, overrides } = props;
    assertOverrides(this, overrides, ['alicloud_security_group']);
    const name = props.name ?? defaultName(this);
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
    RuleRegistry.of(this).addGroup(this.securityGroupId, this);
  }
}

/** Escapes a description, so that Terraform takes it as plain text. */
function asText(description: string | undefined): { description?: string } {
  return description === undefined ? {} : { description: terraformText(description) };
}
