/** Records in the state whether a stack has ever served, so that `discard` deletes no deployment that has. */
import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { TerraformData } from '../core/terraform/terraform-data';
import { FOUND_MACHINES, HAS_SERVED } from './agent/account/first-deploy-markers';
import { PresentMachines } from './present-machines';

/** Keeps how many machines the first deploy with this marker found. An older deployment has some. */
export function noteFoundMachines(scope: Construct, present: PresentMachines): TerraformData {
  return new TerraformData(scope, 'found-machines', {
    input: { [FOUND_MACHINES]: `\${${present.count}}` },
    lifecycle: { ignoreChanges: ['input'] },
  });
}

/** Adds a marker that exists from the first time that a group was `ready`. */
export function noteServed(group: Construct, ready: ITerraformDependable): void {
  // No host has a capital in its name.
  new TerraformData(group, 'Served', { input: { [HAS_SERVED]: true }, dependsOn: [ready] });
}
