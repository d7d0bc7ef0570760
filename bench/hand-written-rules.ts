import { DataAlicloudSecurityGroupRules } from '@cdktf/provider-alicloud/lib/data-alicloud-security-group-rules';
import { SecurityGroup } from '@cdktf/provider-alicloud/lib/security-group';
import { SecurityGroupRule } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { TerraformLocal, TerraformStack } from 'cdktf';
import { Data } from './terraform-data';

/** Keeps the time of the last plan that changed what is `declared`. */
export function noteChange(stack: TerraformStack, id: string, declared: readonly string[]): void {
  new Data(stack, id, {
    triggersReplace: declared,
    input: '${plantimestamp()}',
    lifecycle: { ignoreChanges: ['input'] },
  });
}

/** Rules that are not among ours are told by a plan, and removed by a deploy. */
export function removeOtherRules(
  firewall: SecurityGroup,
  rules: readonly SecurityGroupRule[],
  { request, agent, after }: { readonly request: string; readonly agent: string; readonly after: Data },
): void {
  const stack = TerraformStack.of(firewall);
  const found = new DataAlicloudSecurityGroupRules(stack, 'found', { groupId: firewall.id });
  const ours = rules
    .map(({ friendlyUniqueId }) => `alicloud_security_group_rule.${friendlyUniqueId}`)
    .join(', ');
  const made =
    'join(" ", [each.type, each.ip_protocol, each.port_range, each.policy, each.priority, coalesce(each.cidr_ip, each.source_security_group_id)])';
  const listed =
    'join(" ", [each.direction, each.ip_protocol, each.port_range, each.policy, each.priority, each.direction == "ingress" ? "${each.source_cidr_ip}${each.source_group_id}" : "${each.dest_cidr_ip}${each.dest_group_id}"])';
  const others = new TerraformLocal(
    stack,
    'other-rules',
    `\${[for each in data.alicloud_security_group_rules.${found.friendlyUniqueId}.rules : ${listed} if !startswith(each.description, "declared elsewhere") && !contains([for each in [${ours}] : ${made}], ${listed})]}`,
  );
  noteChange(stack, 'rules-changed', ours.split(', '));
  const count = `length(local.${others.friendlyUniqueId})`;
  new Data(stack, 'removal', {
    triggersReplace: `\${${count} > 0 ? (timestamp() == "" ? "" : "none") : "none"}`,
    dependsOn: [after],
    provisioners: [
      {
        type: 'local-exec',
        command: `node ${agent}/main.js remove-rules`,
        environment: {
          BROKERS_REQUEST: request,
          BROKERS_ROLE: 'null',
          BROKERS_SECURITY_GROUP: firewall.id,
          BROKERS_UNDECLARED: `\${${count}}`,
          BROKERS_RULES: `\${jsonencode([for each in [${ours}] : each.security_group_rule_id])}`,
        },
      },
    ],
  });
  stack.addOverride('check.no-other-rules.assert', [
    { condition: `\${${count} == 0}`, error_message: 'a deploy removes rules that are not declared' },
  ]);
}
