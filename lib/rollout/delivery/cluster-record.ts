import { Lazy, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { checkDataBeforeDeploy } from '../../compatibility/data-check';
import { GroupSpec } from '../../core/model/host';
import { TerraformData } from '../../core/terraform/terraform-data';
import { FIRST_DEPLOY, missingDataMarker, startsEmpty } from '../agent/cluster-deploy';
import { AgentProgram } from './agent-program';
import { Computed, InputTemplate } from './input-template';
import { triggerWhileMarked } from './marker-trigger';

/**
 * Records in the state that a cluster has been deployed, and when. A later roll-out that finds no data on any
 * host then knows that the data is lost, even if all hosts are new. Creates nothing for a group without data.
 */
export class ClusterRecord {
  /** Part of the input of the roll-out's agent. */
  public readonly input: InputTemplate = {};
  /** Triggers that start the roll-out when the cluster is to start empty, or data was found missing. */
  public readonly triggers: Readonly<Record<string, string>> = {};
  private readonly resource: TerraformData | undefined;

  public constructor(scope: Construct, { name, hosts }: GroupSpec, agent: AgentProgram) {
    if (hosts.every(({ services }) => services.every(({ stores }) => stores === undefined))) return;
    this.resource = new TerraformData(scope, 'first-deploy', {
      input: '${plantimestamp()}',
      lifecycle: { ignoreChanges: ['input'] },
      provisioners: [agent.onCreate(FIRST_DEPLOY, { cluster: { id: Computed.fromExpression('self.id') } })],
    });
    const { address } = this.resource;
    this.input = {
      cluster: {
        id: Computed.fromExpression(`${address}.id`),
        createdAt: Computed.fromExpression(`${address}.output`),
        plannedAt: Computed.fromExpression('plantimestamp()'),
      },
    };
    const stack = TerraformStack.of(scope);
    checkDataBeforeDeploy(stack);
    const note = missingDataMarker({ stack: stack.node.id, name });
    this.triggers = { data: triggerWhileMarked([note], startsEmpty(name)) };
  }

  /** Copies the dependencies of `rollOut`, so that a first deploy that fails earlier leaves no record. */
  public comeJustBefore(rollOut: TerraformData): void {
    this.resource?.addOverride('depends_on', Lazy.anyValue({ produce: () => rollOut.dependsOn }));
  }
}
