import { AgentError } from '../../rollout/agent/engine';
import { IEcsApi } from './ecs-api';

/** First words of the description of a rule that stays although no construct of its group's stack declares it. */
export const DECLARED_ELSEWHERE = 'declared elsewhere';

/** Refusals for a rule that is not there. */
const GONE = /InvalidSecurityGroupRuleId\.NotFound|InvalidSecurityGroupRule\.RuleNotExist/;

/** A rule as `DescribeSecurityGroupAttribute` has it; what does not apply is empty or left out. */
interface Permission {
  readonly SecurityGroupRuleId: string;
  readonly Direction: 'ingress' | 'egress';
  readonly IpProtocol: string;
  readonly PortRange: string;
  readonly Policy: string;
  readonly Description?: string;
  readonly SourceCidrIp?: string;
  readonly Ipv6SourceCidrIp?: string;
  readonly SourceGroupId?: string;
  readonly SourcePrefixListId?: string;
  readonly DestCidrIp?: string;
  readonly Ipv6DestCidrIp?: string;
  readonly DestGroupId?: string;
  readonly DestPrefixListId?: string;
}

interface SecurityGroupAttribute {
  readonly Permissions?: { readonly Permission?: readonly Permission[] };
}

/**
 * Removes the rules of a security group whose ids are not among `declared`, but for those that are declared elsewhere. Where a declared one
 * is missing, the cloud does not list what was deployed, and nothing is removed.
 * @returns a line for each, or one with the reason
 */
export async function removeUndeclaredRules(
  api: IEcsApi,
  securityGroupId: string,
  declared: readonly string[],
): Promise<readonly string[]> {
  const { Permissions } = (await api.request('DescribeSecurityGroupAttribute', {
    SecurityGroupId: securityGroupId,
    NicType: 'intranet',
  })) as SecurityGroupAttribute;
  const rules = Permissions?.Permission ?? [];
  const missing = declared.find((id) => !rules.some((rule) => rule.SecurityGroupRuleId === id));
  if (missing !== undefined)
    return [`no rule is removed, since ${securityGroupId} lacks ${missing}, which is declared: deploy again`];
  const undeclared = rules.filter(
    ({ SecurityGroupRuleId: id, Description = '' }) =>
      !declared.includes(id) && !Description.startsWith(DECLARED_ELSEWHERE),
  );
  for (const { SecurityGroupRuleId, Direction } of undeclared) {
    try {
      await api.request(Direction === 'egress' ? 'RevokeSecurityGroupEgress' : 'RevokeSecurityGroup', {
        SecurityGroupId: securityGroupId,
        SecurityGroupRuleId: [SecurityGroupRuleId],
      });
    } catch (error) {
      // Somebody else has removed it, or this did, and the answer was lost.
      if (!(error instanceof AgentError && GONE.test(error.message))) throw error;
    }
  }
  return undeclared.map((rule) => `removed a rule that no construct declares: ${described(rule)}`);
}

function described(rule: Permission): string {
  const { Direction, IpProtocol, PortRange, Policy } = rule;
  const peers =
    Direction === 'egress'
      ? [rule.DestCidrIp, rule.Ipv6DestCidrIp, rule.DestGroupId, rule.DestPrefixListId]
      : [rule.SourceCidrIp, rule.Ipv6SourceCidrIp, rule.SourceGroupId, rule.SourcePrefixListId];
  return `${[Direction, IpProtocol, PortRange, Policy].join(' ').toLowerCase()} ${peers.find(Boolean) ?? ''}`;
}
