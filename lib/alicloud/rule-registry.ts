import { SecurityGroupRule, SecurityGroupRuleConfig } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { Annotations, Lazy, TerraformStack } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { findOrigin, listStackNames } from '../core/connections/token-origin';
import { shortDigest } from '../core/model/digest';
import { pathOf, stackNameOf } from '../core/terraform/addresses';
import { idPart } from './resource-name';
import { markOwn } from './own-resources';

/** Rules of `allowFrom` have priority 1, and rules that deny have 99. */
export const CLIENT_PRIORITIES = { min: 2, max: 98 } as const;

/** Returns a name for a group or network that is unique in the app. It is final only at synth. */
type Identity = () => string;

const ofApps = new WeakMap<IConstruct, RuleRegistry>();

/**
 * The security group rules of an app. The cloud treats rules with the same group, port, peer and priority as
 * one, so deleting one of two such resources revokes both.
 */
export class RuleRegistry {
  public static of({ node: { root } }: IConstruct): RuleRegistry {
    const registry = ofApps.get(root) ?? new RuleRegistry();
    ofApps.set(root, registry);
    return registry;
  }

  private readonly groups = new Map<string, IConstruct>();
  private readonly rules = new Map<string, SecurityGroupRule>();
  private readonly clientRules = new Map<string, ClientRule[]>();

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

  /** Creates a rule of `allowTo`, unless the stack of `client` has it already. */
  public createClientRule(client: Construct, name: string, config: SecurityGroupRuleConfig): void {
    const key = this.keyOf(client, config);
    const stack = TerraformStack.of(client);
    const earlier = this.clientRules.get(key) ?? [];
    if (earlier.some((each) => each.cdktfStack === stack && each.fixedPriority === config.priority)) return;
    const rule = new ClientRule(client, `${name}-to-${shortDigest(key)}`, config, {
      name,
      server: this.identify(client, config.securityGroupId),
      client: this.identify(client, peerOf(config)),
    });
    this.clientRules.set(key, [...earlier, markOwn(rule)]);
    rule.node.addValidation({ validate: () => findConflicts(rule, earlier) });
  }

  private keyOf(scope: IConstruct, config: SecurityGroupRuleConfig): string {
    const ends = [config.securityGroupId, peerOf(config)].map(
      (end) => this.groups.get(end)?.node.path ?? this.identify(scope, end)(),
    );
    return JSON.stringify([...ends, config.ipProtocol, config.portRange, config.policy]);
  }

  private identify(scope: IConstruct, value: string): Identity {
    const group = this.groups.get(value);
    if (group !== undefined) return () => `${stackNameOf(group)}/${pathOf(group)}`;
    const origin = findOrigin(scope, value);
    return () => [...listStackNames(origin), origin.expression].join('/');
  }
}

/** A rule that a client's stack adds to a server's group. Its priority is specific to that stack. */
class ClientRule extends SecurityGroupRule {
  public readonly fixedPriority: number | undefined;

  public constructor(
    scope: Construct,
    id: string,
    config: SecurityGroupRuleConfig,
    private readonly parts: { readonly name: string; readonly server: Identity; readonly client: Identity },
  ) {
    super(scope, id, config);
    this.fixedPriority = config.priority;
    this.priority = Lazy.numberValue({ produce: () => this.effectivePriority });
  }

  /** Does not depend on the construct that asked first, which may be removed while others need the rule. */
  public override get friendlyUniqueId(): string {
    const { name, server } = this.parts;
    return `${name}-to-${idPart(server())}_${this.digest}`;
  }

  public get effectivePriority(): number {
    const { min, max } = CLIENT_PRIORITIES;
    return this.fixedPriority ?? min + (Number.parseInt(this.digest, 16) % (max - min + 1));
  }

  private get digest(): string {
    const { server, client } = this.parts;
    return shortDigest(JSON.stringify([stackNameOf(this), server(), client(), this.fixedPriority]));
  }
}

function peerOf({ cidrIp, sourceSecurityGroupId }: SecurityGroupRuleConfig): string {
  return cidrIp ?? sourceSecurityGroupId ?? '';
}

function findConflicts(rule: ClientRule, others: readonly ClientRule[]): string[] {
  const { min, max } = CLIENT_PRIORITIES;
  const fix =
    rule.effectivePriority > max
      ? 'open VRRP in only one of them'
      : `in the stack that is not deployed yet, pass another rulePriority (${min} to ${max}) to SecurityGroup.fromSecurityGroupId`;
  return others
    .filter((other) => other.effectivePriority === rule.effectivePriority)
    .map(
      ({ cdktfStack }) =>
        `stack ${cdktfStack.node.id} declares the same firewall rule with the same priority, ${rule.effectivePriority}, so removing either would revoke both: ${fix}`,
    );
}
