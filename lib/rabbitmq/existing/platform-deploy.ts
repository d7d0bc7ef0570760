import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { bashProgram } from '../../core/node/program';
import { dependsOn } from '../../core/terraform/dependencies';
import { TerraformData } from '../../core/terraform/terraform-data';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { GroupAccess } from '../../rollout/delivery/group-access';
import { Computed } from '../../rollout/delivery/input-template';
import { DeclarationsInput } from '../agent/request';
import { DeclarationsDeploy, DeclarationsDeployProps } from './declarations-deploy';

/** Settings of a `PlatformDeploy`. */
export interface PlatformDeployProps extends DeclarationsDeployProps {
  readonly ready: ITerraformDependable;
  readonly access: GroupAccess;
}

/**
 * Applies declarations through the cluster's platform. Applies them again after each roll-out of the cluster,
 * which may have replaced a host or all data.
 */
export class PlatformDeploy extends DeclarationsDeploy {
  /** The resource that exists once the declarations do. */
  public readonly declared: ITerraformDependable;

  public constructor(scope: Construct, id: string, props: PlatformDeployProps) {
    super(scope, id, props);
    const { access, ready } = props;
    const { path } = new AgentProgram(this, 'platform-agent', access.platform);
    const request = this.createRequest(() => ({
      program: `${path}/main.js`,
      group: access.renderRequest(),
      command: bashProgram('rabbitmq-stack'),
    }));
    const cluster = access.exportValues();
    const stored = {
      request: request.path,
      owner: Computed.fromExpression('self.input.owner'),
      access: Computed.fromExpression('self.input.cluster'),
    };
    // Runs nothing at creation: a failure would taint it, and Terraform would skip its destroy step.
    const removal = new TerraformData(this, 'removal', {
      input: { owner: this.owner.id, cluster },
      dependsOn: dependsOn(this, [ready]),
      provisioners: [this.agent.onDestroy<DeclarationsInput>('destroy', stored)],
    });
    this.declared = this.createStep(request, { cluster }, [removal], {
      owner: this.owner.id,
      access: cluster,
    });
  }
}
