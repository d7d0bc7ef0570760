/**
 * Tells the library's resources from the user's. Neither the type nor the scope does: users have the same
 * bindings, and may declare a resource inside one of our constructs.
 */
import { TerraformResource, TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { TlsResource } from '../../core/terraform/blocks/tls-resource';
import { Guard } from '../../core/terraform/guards/guard';
import { RenameGuard } from '../../core/terraform/guards/rename-guard';
import { pathOf } from '../../core/terraform/names/addresses';
import { OwnResource } from '../agent/account/request';
import { requireSupportedRelease } from '../provider/provider-version';

const marked = new WeakSet<TerraformResource>();

/** Marks and returns a cloud resource that the library has declared. `discard` deletes no others. */
export function markOwn<Resource extends TerraformResource>(resource: Resource): Resource {
  marked.add(resource);
  requireSupportedRelease(resource.cdktfStack);
  return resource;
}

export function isOwnCloudResource(construct: IConstruct): construct is TerraformResource {
  return (
    construct instanceof TerraformResource &&
    marked.has(construct) &&
    construct.terraformResourceType.startsWith('alicloud_')
  );
}

/** Lists the library's cloud resources that use the provider with this alias. Call it at synth. */
export function listCloudResources(
  stack: TerraformStack,
  alias: string | undefined,
): readonly TerraformResource[] {
  return stack.node
    .findAll()
    .filter(isOwnCloudResource)
    .filter((each) => each.provider?.alias === alias);
}

/** Lists the library's cloud resources, steps, secrets and guards. The list is complete only at synth. */
export function listOwnResources(stack: TerraformStack): readonly OwnResource[] {
  return stack.node.findAll().flatMap((each) => {
    if (each instanceof Guard || each instanceof RenameGuard) {
      const { resource } = each.toTerraform() as { readonly resource?: { readonly terraform_data: object } };
      return Object.keys(resource?.terraform_data ?? {}).map((name) => ({
        address: `terraform_data.${name}`,
        path: '',
      }));
    }
    const isOwn =
      each instanceof TerraformData ||
      each instanceof TlsResource ||
      (each instanceof TerraformResource && marked.has(each));
    return isOwn
      ? [{ address: `${each.terraformResourceType}.${each.friendlyUniqueId}`, path: pathOf(each) }]
      : [];
  });
}

/** Unlike the order of constructs, this order stays the same when they move. */
export function sortById(resources: readonly TerraformResource[]): readonly TerraformResource[] {
  return resources.toSorted((one, other) => (one.friendlyUniqueId < other.friendlyUniqueId ? -1 : 1));
}
