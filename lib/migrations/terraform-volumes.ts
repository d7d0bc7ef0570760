/** Up to format 6, volumes are resources, which Terraform deletes with their cluster. */
import { Construct } from 'constructs';
import { ForgottenResource } from '../core/terraform/blocks/forgotten-resource';
import { RemovalGuard } from '../core/terraform/guards/removal-guard';

/** Removes the volume `name` of `group` from the state, and from the guard of `deletionProtection`. */
export function forgetTerraformVolume(group: Construct, name: string): void {
  RemovalGuard.of(group).add(new ForgottenResource(group, name, 'docker_volume'), 'volume', false);
}
