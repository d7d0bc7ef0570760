import { EcsDiskAttachment } from '@cdktf/provider-alicloud/lib/ecs-disk-attachment';
import { Instance } from '@cdktf/provider-alicloud/lib/instance';
import { SecurityGroup } from '@cdktf/provider-alicloud/lib/security-group';
import { LocalExecProvisioner, TerraformStack } from 'cdktf';
import { Data } from './terraform-data';

const MOST_HOSTS = 9;

/** Drains each machine before Terraform takes it, unless the whole group is destroyed. */
export function releaseMachines(
  firewall: SecurityGroup,
  machines: readonly { readonly instance: Instance; readonly attachment: EcsDiskAttachment }[],
  { request, agent }: { readonly request: string; readonly agent: string },
): void {
  const stack = TerraformStack.of(firewall);
  const atEnd = (action: string, variables: Record<string, string> = {}): LocalExecProvisioner => ({
    type: 'local-exec',
    when: 'destroy',
    command: `node ${agent}/main.js ${action}`,
    environment: { BROKERS_REQUEST: request, ...variables },
  });
  for (let index = 0; index < MOST_HOSTS; index += 1) {
    const host = `prod-rabbitmq-${index + 1}`;
    const machine = machines[index];
    const membership = new Data(stack, `${host}-membership`, {
      count: machine === undefined ? 0 : 1,
      triggersReplace: { instance: machine?.instance.id ?? '', disk: machine?.attachment.id },
      input: { host, firewall: firewall.id },
      provisioners: [
        atEnd('release', {
          BROKERS_RELEASED: '${jsonencode(merge(self.input, self.triggers_replace))}',
          BROKERS_ROLE: '${jsonencode(try(self.input.role, null))}',
        }),
      ],
    });
    if (machine !== undefined)
      new Data(stack, `${host}-dissolution`, { dependsOn: [membership], provisioners: [atEnd('dissolve')] });
  }
}
