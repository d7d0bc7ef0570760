import { SecurityGroupRule, SecurityGroupRuleConfig } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { Annotations, TerraformStack } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { findOrigin, listStackNames } from '../../core/connections/token-origin';
import { ValidationError } from '../../core/model/errors';
import { shortDigest } from '../../core/model/text/digest';
import { pathOf, stackNameOf } from '../../core/terraform/names/addresses';
import { markOwn } from '../account/own-resources';
import { idPart } from '../resource-name';

/** Rules of `allowFrom` have priority 1, and rules that deny have 99. */
export const CLIENT_PRIORITIES = { min: 2, max: 98 } as const;

const ofApps = new WeakMap<IConstruct, RuleRegistry>();

/**
 * The security group rules of an app. The cloud treats rules with the same group, port, peer and priority as
 * one, so deleting one of two such resources revokes both.
 */
export class RuleRegistry {
  public static of({ node: { root } }: IConstruct): RuleRegistry {
    return ofApps.getOrInsertComputed(root, () => new RuleRegistry());
  }

  private readonly groups = new Map<string, IConstruct>();
  private readonly rules = new Map<string, SecurityGroupRule>();
  private readonly clientRules = new Map<string, SecurityGroupRule[]>();

  /** Records the construct that creates a security group. */
  public addGroup(securityGroupId: string, group: IConstruct): void {
    this.groups.set(securityGroupId, group);
  }

  /** Creates a rule of `allowFrom`, and warns if the app has an equal one. */
  public createRule(group: Construct, id: string, config: SecurityGroupRuleConfig): SecurityGroupRule {
    const rule = markOwn(new SecurityGroupRule(group, id, config));
    const key = this.keyOf(group, config);
    const equal = this.rules.get(key);
    if (equal === undefined) this.rules.set(key, rule);
    else {
      Annotations.of(rule).addWarning(
        `${equal.node.path} declares the same firewall rule, and removing either revokes both until the ` +
          "other is deployed again: declare it once, or use connections.allowTo on the client's security group",
      );
    }
    return rule;
  }

  /**
   * Creates a rule of `allowTo`, unless the stack of `client` has it already. Its priority distinguishes it
   * from the same rule of another stack.
   */
  public createClientRule(client: Construct, name: string, config: SecurityGroupRuleConfig): void {
    const key = this.keyOf(client, config);
    const [server, peer] = [
      this.identify(client, config.securityGroupId),
      this.identify(client, peerOf(config)),
    ];
    const digest = shortDigest(JSON.stringify([stackNameOf(client), server, peer, config.priority]));
    const id = `${name}-to-${idPart(server)}_${digest}`;
    const earlier = this.clientRules.get(key) ?? [];
    if (earlier.some(({ node, cdktfStack }) => node.id === id && cdktfStack === TerraformStack.of(client)))
      return;
    const { min, max } = CLIENT_PRIORITIES;
    const priority = min + (Number.parseInt(digest, 16) % (max - min + 1));
    const rule = markOwn(new SecurityGroupRule(client, id, { priority, ...config }));
    // The construct that asked first may be removed while others still need the rule.
    rule.overrideLogicalId(id);
    assertOwnPriority(client, rule, earlier);
    this.clientRules.set(key, [...earlier, rule]);
  }

  private keyOf(scope: IConstruct, config: SecurityGroupRuleConfig): string {
    const ends = [config.securityGroupId, peerOf(config)].map((end) => this.identify(scope, end));
    return JSON.stringify([...ends, config.ipProtocol, config.portRange, config.policy]);
  }

  /** Returns a name for a group or a network that is unique in the app. */
  private identify(scope: IConstruct, value: string): string {
    const group = this.groups.get(value);
    if (group !== undefined) return `${stackNameOf(group)}/${pathOf(group)}`;
    const origin = findOrigin(scope, value);
    return [...listStackNames(origin), origin.expression].join('/');
  }
}

function peerOf({ cidrIp, sourceSecurityGroupId }: SecurityGroupRuleConfig): string {
  return cidrIp ?? sourceSecurityGroupId ?? '';
}

function assertOwnPriority(
  client: IConstruct,
  rule: SecurityGroupRule,
  others: readonly SecurityGroupRule[],
): void {
  const { priorityInput: priority = 1 } = rule;
  const equal = others.find(({ priorityInput }) => priorityInput === priority);
  if (equal === undefined) return;
  const { min, max } = CLIENT_PRIORITIES;
  const fix =
    priority > max
      ? 'open VRRP in only one of them'
      : `in the stack that is not deployed yet, pass another rulePriority (${min} to ${max}) to SecurityGroup.fromSecurityGroupId`;
  throw new ValidationError(
    client,
    `stack ${equal.cdktfStack.node.id} declares the same firewall rule with the same priority, ${priority}, so removing either would revoke both: ${fix}`,
  );
}
