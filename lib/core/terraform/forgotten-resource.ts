import { TerraformElement } from 'cdktf';
import { Construct } from 'constructs';

/** The first release that knows `removed` blocks: an older one says so before it reads them. */
const TERRAFORM_VERSION = '>= 1.7';

/**
 * A `removed` block, for which cdktf has no class: takes a resource out of the state and leaves alone what it stands for. It does nothing
 * where the state has no such resource.
 */
export class ForgottenResource extends TerraformElement {
  /** @param id of the construct that the resource had in `scope` */
  public constructor(
    scope: Construct,
    id: string,
    private readonly type: string,
  ) {
    super(scope, id, type);
  }

  public override toTerraform(): object {
    const from = `${this.type}.${this.friendlyUniqueId}`;
    return {
      removed: [{ from, lifecycle: { destroy: false } }],
      // An override of the stack's own, which may ask for more, comes after it.
      terraform: { required_version: TERRAFORM_VERSION },
    };
  }
}
