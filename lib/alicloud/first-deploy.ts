/** Records in the state whether a stack was ever healthy, so that `discard` never deletes one that was. */
import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { TerraformData } from '../core/terraform/terraform-data';
import { FOUND_MACHINES, HAS_SERVED } from './agent/account/first-deploy-markers';
import { PresentMachines } from './present-machines';

/** Records how many machines existed when this marker was created. In an older deployment, some did. */
export function markFoundMachines(scope: Construct, present: PresentMachines): TerraformData {
  return new TerraformData(scope, 'found-machines', {
    input: { [FOUND_MACHINES]: `\${${present.count}}` },
    lifecycle: { ignoreChanges: ['input'] },
  });
}

/** Adds a marker that exists from the first time that a group was `ready`. */
export function markHealthy(group: Construct, ready: ITerraformDependable): void {
  // The capital letter avoids a clash with the construct ids of hosts.
  new TerraformData(group, 'Served', { input: { [HAS_SERVED]: true }, dependsOn: [ready] });
}
