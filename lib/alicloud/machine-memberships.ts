import { ITerraformDependable, Lazy } from 'cdktf';
import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { TerraformData } from '../core/terraform/terraform-data';
import { terraformText } from '../core/terraform/text';
import { ReleasingGroup } from './agent/release';
import { ProviderIdentity } from './agent/credentials';
import { MachineRollOutProps } from './machine-roll-out';

/** Settings of the `MachineMemberships` of a group. */
export interface MachineMembershipsProps extends Omit<MachineRollOutProps, 'members' | 'after'> {
  readonly role: () => ProviderIdentity | undefined;
}

/**
 * Has each machine released before Terraform takes its disk or deletes it, whatever the reason: fewer hosts, or `-replace`. Each has a
 * resource of its own, which exists as soon as the machine does, so that a deploy which fails at another one changes nothing about it. The
 * blocks of former hosts stay, since the end of a resource without a block runs nothing.
 */
export class MachineMemberships extends Construct {
  public readonly all: readonly ITerraformDependable[];

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: MachineMembershipsProps,
  ) {
    super(scope, id);
    const { machines } = props;
    const group = Lazy.stringValue({ produce: () => terraformText(JSON.stringify(this.group())) });
    const present = machines.map(({ host }) => host);
    const names = [...new Set([...present, ...props.possibleHosts])];
    this.all = names.map((name) => {
      const membership = this.createOne(name, group);
      if (present.includes(name)) this.createDissolution(membership, group);
      return membership;
    });
  }

  /**
   * Notes a destroy of the group before `membership` ends. Runs for a destroy alone: a replacement leaves this resource as it is, and a
   * former host has no block of it.
   */
  private createDissolution(membership: TerraformData, group: string): void {
    new TerraformData(this, `${membership.node.id}-dissolution`, {
      dependsOn: [membership],
      provisioners: [
        {
          type: 'local-exec',
          when: 'destroy',
          command: this.props.agentCommand('dissolve'),
          environment: { BROKERS_GROUP: group },
        },
      ],
    });
  }

  private createOne(name: string, group: string): TerraformData {
    const { machines, firewall, agentCommand, role } = this.props;
    const machine = machines.find(({ host }) => host === name);
    const { instance, diskAttachment } = machine ?? {};
    return new TerraformData(this, name, {
      count: machine === undefined ? 0 : 1,
      triggersReplace: { instance: instance?.id ?? '', ...defined({ disk: diskAttachment?.id }) },
      input: Lazy.anyValue({ produce: () => ({ host: name, firewall, ...defined({ role: role() }) }) }),
      provisioners: [
        {
          type: 'local-exec',
          when: 'destroy',
          command: agentCommand('release'),
          environment: {
            BROKERS_GROUP: group,
            BROKERS_RELEASED: '${jsonencode(merge(self.input, self.triggers_replace))}',
            BROKERS_ROLE: '${jsonencode(try(self.input.role, null))}',
          },
        },
      ],
    });
  }

  /** Tells the agent of the group. Has no value that is known in an apply alone: the end of a resource gets none. */
  private group(): ReleasingGroup {
    const { name, hosts, readyTimeoutSeconds, leaveCommand } = this.props.spec();
    return {
      name,
      region: this.props.region,
      readyTimeoutSeconds,
      hosts: hosts.map((host) => ({
        name: host.name,
        services: host.services.map(({ name: service, operations, stopTimeoutSeconds }) => ({
          name: service,
          operations,
          stopTimeoutSeconds,
        })),
      })),
      ...defined({ leaveCommand }),
    };
  }
}
