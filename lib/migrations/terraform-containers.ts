import { Construct } from 'constructs';
import { HostSpec, mainServiceOf } from '../core/model/hosts/host';
import { ForgottenResource } from '../core/terraform/blocks/forgotten-resource';

/**
 * Removes the containers of `group` from a state of format 1, in which Terraform created them. They keep
 * running, and the roll-out replaces them one at a time.
 */
export function forgetTerraformContainers(group: Construct, hosts: readonly HostSpec[]): void {
  for (const host of hosts)
    if (mainServiceOf(host) !== undefined) new ForgottenResource(group, host.name, 'docker_container');
}
