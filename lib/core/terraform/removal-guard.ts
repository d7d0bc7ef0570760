import { TerraformElement, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { instanceOf } from './addresses';
import { terraformText } from './text';

/** Named after the setting that lifts the guard, since Terraform's error shows this id. */
const ID = 'deletionProtection';
/** The id in earlier releases. */
const FORMER_ID = 'deletion-protection';

/** Something that no plan may remove. */
interface Guarded {
  /** An instance of the block, and what Terraform calls it when it refuses. */
  readonly name: string;
  readonly isProtected: boolean;
}

/**
 * Makes Terraform refuse a plan that removes something protected. A resource's own `prevent_destroy`
 * disappears with its block, so it prevents only a replacement. The guard's block stays, with one instance a
 * name. A missing name would destroy an instance, which Terraform refuses before any change. The guard
 * depends on nothing, so even a failed deploy guards every name.
 */
export class RemovalGuard extends TerraformElement {
  /** Returns the guard of the stack of `scope`. */
  public static of(scope: Construct): RemovalGuard {
    const stack = TerraformStack.of(scope);
    const made = stack.node.tryFindChild(ID);
    return made instanceof RemovalGuard ? made : new RemovalGuard(stack, ID);
  }

  private readonly guarded: Guarded[] = [];

  private constructor(scope: Construct, id: string) {
    super(scope, id, 'terraform_data');
  }

  /**
   * Guards `construct`. Once it is unprotected, one apply releases it and the next can remove it.
   * @param construct whose path is its name
   * @param kind what it is, for the message
   */
  public add(construct: Construct, kind: string, isProtected: boolean): void {
    const path = construct.node.path.slice(this.cdktfStack.node.path.length + 1);
    this.guarded.push({ name: `${path} (${kind})`, isProtected });
  }

  public override toTerraform(): object {
    const kept = this.guarded.filter(({ isProtected }) => isProtected);
    const names = JSON.stringify(kept.map(({ name }) => name));
    const released = this.guarded.filter(({ isProtected }) => !isProtected);
    return {
      resource: {
        terraform_data: {
          [this.friendlyUniqueId]: {
            for_each: `\${toset(${terraformText(names)})}`,
            lifecycle: { prevent_destroy: true },
          },
        },
      },
      moved: [
        { from: `terraform_data.${FORMER_ID}`, to: `terraform_data.${this.friendlyUniqueId}` },
        // Moves released names to a block that does not exist, so nothing protects them.
        ...released.map(({ name }) => ({
          from: instanceOf(this.friendlyUniqueId, name),
          to: instanceOf(`${this.friendlyUniqueId}-released`, name),
        })),
      ],
    };
  }
}

/** Returns arguments that forbid replacing or destroying a resource while its block exists. */
export function keptWhen(isProtected: boolean): { readonly lifecycle?: { readonly preventDestroy: true } } {
  return isProtected ? { lifecycle: { preventDestroy: true } } : {};
}
