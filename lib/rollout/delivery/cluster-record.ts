import { Lazy } from 'cdktf';
import { Construct } from 'constructs';
import { GroupSpec, storesData } from '../../core/model/host';
import { TerraformData } from '../../core/terraform/terraform-data';
import { triggerWhile } from '../../core/terraform/trigger';
import { FIRST_DEPLOY, startsEmpty } from '../agent/cluster-deploy';
import { AgentProgram } from './agent-program';
import { Computed, InputTemplate } from './input-template';

/**
 * Records in the state that a cluster has been deployed, and when. A later roll-out that finds no data on any
 * host then knows that the data is lost, even if all hosts are new.
 */
export class ClusterRecord {
  /** Part of the input of the roll-out's agent. */
  public readonly input: InputTemplate;
  /** Triggers that start the roll-out when the cluster is to start empty. */
  public readonly triggers: Readonly<Record<string, string>> = {};
  /** A Terraform condition that is known in a plan, and false in the one that creates the group. */
  public readonly isDeployed: string;
  private readonly resource: TerraformData;

  public constructor(scope: Construct, { name, hosts }: GroupSpec, agent: AgentProgram) {
    this.resource = new TerraformData(scope, 'first-deploy', {
      input: '${plantimestamp()}',
      lifecycle: { ignoreChanges: ['input'] },
      provisioners: [agent.onCreate(FIRST_DEPLOY, { cluster: { id: Computed.fromExpression('self.id') } })],
    });
    const { address } = this.resource;
    this.isDeployed = `${address}.input != plantimestamp()`;
    this.input = {
      cluster: {
        id: Computed.fromExpression(`${address}.id`),
        createdAt: Computed.fromExpression(`${address}.output`),
        plannedAt: Computed.fromExpression('plantimestamp()'),
      },
    };
    if (storesData(hosts)) this.triggers = { data: triggerWhile(startsEmpty(name) ? ['true'] : [], 'done') };
  }

  /** Copies the dependencies of `rollOut`, so that a first deploy that fails earlier leaves no record. */
  public comeJustBefore(rollOut: TerraformData): void {
    this.resource.addOverride('depends_on', Lazy.anyValue({ produce: () => rollOut.dependsOn }));
  }
}
