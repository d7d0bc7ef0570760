import { Fn, TerraformLocal, TerraformResource } from 'cdktf';
import { Construct } from 'constructs';
import { isUnresolved } from '../../core/model/options/unresolved';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { triggerWhile } from '../../core/terraform/expressions/trigger';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { ComputedValue } from '../../rollout/delivery/input-template';
import { EcsInput } from '../agent/input';
import { providerIdentity } from '../provider/provider-identity';
import { regionOfZone } from '../provider/region';
import { INetwork } from './network-interfaces';

/** Settings of `createBindingStep`. */
export interface BindingStepProps {
  readonly zoneName: string;
  readonly networks: readonly INetwork[];
  /** Binds the networks of the first deploy, and ignores later changes. */
  readonly attachment: TerraformResource;
}

/**
 * Creates the step that binds added networks to a DNS zone, and unbinds removed ones. The provider's
 * attachment would also unbind every VPC that was bound in the console.
 */
export function createBindingStep(scope: Construct, id: string, props: BindingStepProps): TerraformData {
  const { zoneName: name, networks, attachment } = props;
  const agent = new AgentProgram(scope, 'agent', 'alicloud');
  const vpcs = networks.map(({ vpcId, vswitches }) => ({
    vpcId,
    regionId: findRegion(scope, vswitches[0]?.zone ?? ''),
  }));
  const declared = new TerraformLocal(scope, 'vpcs', vpcs);
  const bound = `${attachment.terraformResourceType}.${attachment.friendlyUniqueId}.vpcs[*].vpc_id`;
  const isUnbound = `length(setsubtract(local.${declared.friendlyUniqueId}[*].vpcId, ${bound})) > 0`;
  const zone = ComputedValue.fromExpression('self.triggers_replace.zone');
  return new TerraformData(scope, id, {
    triggersReplace: {
      zone: { id: attachment.getStringAttribute('zone_id'), name, vpcs },
      state: triggerWhile([isUnbound], 'bound'),
    },
    provisioners: [
      agent.onCreate<EcsInput>('bind-zone', {
        zone,
        boundVpcs: ComputedValue.fromExpression(bound),
        identity: () => ComputedValue.fromArguments(providerIdentity(attachment)),
      }),
      agent.onDestroy<EcsInput>('record-zone', { zone }),
    ],
  });
}

function findRegion(scope: Construct, zone: string): string {
  return isUnresolved(zone) ? Fn.replace(zone, '/-?[a-z]$/', '') : regionOfZone(scope, zone);
}
