import { DataAlicloudSecurityGroupRules } from '@cdktf/provider-alicloud/lib/data-alicloud-security-group-rules';
import { SecurityGroupRule } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { ITerraformDependable, Lazy, TerraformResource } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { TerraformData } from '../core/terraform/terraform-data';
import { Undeclared } from '../core/terraform/undeclared';
import { DECLARED_ELSEWHERE } from './agent/rule-removal';
import { providerIdentity } from './provider-identity';
import { SecurityGroup } from './security-group';
import { AgentProgram } from '../rollout/delivery/agent-program';
import { RequestFile } from '../rollout/delivery/request-file';

/** Expression for the properties that identify a rule `each`, as the cloud lists it. */
const LISTED =
  'join(" ", [each.direction, each.ip_protocol, each.port_range, each.policy, each.priority, each.direction == "ingress" ? ' +
  '"${each.source_cidr_ip}${each.source_group_id}" : "${each.dest_cidr_ip}${each.dest_group_id}"])';
/** Expression for the same properties of a rule `each` that Terraform has created. */
const MADE =
  'join(" ", [each.type, each.ip_protocol, each.port_range, each.policy, each.priority, ' +
  'coalesce(each.cidr_ip, each.source_security_group_id)])';

/** A security group, and what declares its rules. */
export interface RulesProps {
  /** Name of the group. */
  readonly name: string;
  readonly firewall: SecurityGroup;
  /** Rules of the group that are no children of `firewall`. @default none */
  readonly others?: readonly SecurityGroupRule[];
}

/** Settings of an `UndeclaredRules`. */
export interface UndeclaredRulesProps extends RulesProps {
  readonly agent: AgentProgram;
  readonly request: Pick<RequestFile, 'withoutValues'>;
  /** Rules are removed only after this resource, because a departing host may need them until then. */
  readonly after: ITerraformDependable;
}

/**
 * Handles security group rules that no construct declares, e.g. rules added in the console.
 * Each plan warns about them, and each deploy removes them. Terraform itself sees only its own rules.
 */
export class UndeclaredRules extends Construct {
  public constructor(scope: Construct, id: string, props: UndeclaredRulesProps) {
    super(scope, id);
    const { firewall, after, agent, request } = props;
    // The warning also appears in the deploy that removes the rules, so its wording must fit both cases.
    const { found, texts } = warnOfRules(this, props, 'a deploy removes rules');
    new TerraformData(this, 'removal', {
      // `timestamp()` is unknown during a plan. The result is constant, so the next plan is empty.
      triggersReplace: `\${length(${texts}) > 0 ? (timestamp() == "" ? "" : "none") : "none"}`,
      dependsOn: [after],
      provisioners: [
        agent.onCreate(
          'remove-rules',
          request.withoutValues({
            // Which provider reads the rules is known only at synth.
            BROKERS_ROLE: Lazy.stringValue({
              produce: () => JSON.stringify(providerIdentity(found) ?? null),
            }),
            BROKERS_SECURITY_GROUP: firewall.securityGroupId,
            BROKERS_UNDECLARED: `\${length(${texts})}`,
            BROKERS_RULES: Lazy.stringValue({
              produce: () => `\${jsonencode(${eachOf(rulesOf(props), 'each.security_group_rule_id')})}`,
            }),
          }),
        ),
      ],
    });
  }
}

/**
 * Warns in each plan of rules that no construct declares.
 * @param subject first words of the warning
 * @returns where the rules are read, and an expression for the undeclared ones
 */
export function warnOfRules(
  scope: Construct,
  props: RulesProps,
  subject = 'remove by hand the rules',
): { readonly found: DataAlicloudSecurityGroupRules; readonly texts: string } {
  const found = new DataAlicloudSecurityGroupRules(scope, 'found', {
    groupId: props.firewall.securityGroupId,
  });
  const { texts } = new Undeclared(scope, 'undeclared', {
    declared: () => rulesOf(props).map(({ node }) => node.id),
    existing: () =>
      `[for each in data.${found.terraformResourceType}.${found.friendlyUniqueId}.rules : ${LISTED} if ` +
      `!startswith(each.description, "${DECLARED_ELSEWHERE}") && !contains(${eachOf(rulesOf(props), MADE)}, ${LISTED})]`,
    warning: (rules) =>
      `${subject} of security group ${props.name} that no construct declares: ${rules}. To keep one, ` +
      `declare it with connections.allowFrom, or begin its description with "${DECLARED_ELSEWHERE}"`,
  });
  return { found, texts };
}

/** Recognises a rule by its type, since the project may have its own bindings. */
function isRule(construct: IConstruct): construct is SecurityGroupRule {
  return (
    TerraformResource.isTerraformResource(construct) &&
    construct.terraformResourceType === SecurityGroupRule.tfResourceType
  );
}

/** Lists the declared rules. The list is complete only at synth. */
function rulesOf({ firewall, others = [] }: RulesProps): readonly SecurityGroupRule[] {
  const rules = firewall.node.children.filter(isRule);
  // `allowTo` adds children that are rules of other groups.
  return [...rules.filter((rule) => rule.securityGroupIdInput === firewall.securityGroupId), ...others];
}

/** Returns an expression that lists `value` for each rule. */
function eachOf(rules: readonly SecurityGroupRule[], value: string): string {
  const addresses = rules.map((rule) => `${rule.terraformResourceType}.${rule.friendlyUniqueId}`);
  return `[for each in [${addresses.join(', ')}] : ${value}]`;
}
