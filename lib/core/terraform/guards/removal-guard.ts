import { Construct } from 'constructs';
import { PREVIOUS_REMOVAL_GUARD } from '../../../migrations/guards/previous-addresses';
import { terraformText } from '../expressions/text';
import { idsOf, instanceOf } from '../names/addresses';
import { listGuardInstance } from '../names/moves';
import { Guard } from './guard';
import { DESTROY_ADVICE, REMOVAL_GUARD as ID } from './guard-names';

/** Something that no plan may remove. */
interface GuardedItem {
  /** The instance key, which Terraform shows in its error. */
  readonly name: string;
  readonly isProtected: boolean;
}

/**
 * Makes Terraform reject a plan that removes a protected resource.
 *
 * A resource's own `prevent_destroy` disappears with its block, so it only prevents replacement. The guard's
 * block stays, with one instance per name. A missing name would destroy an instance, which Terraform rejects
 * before any change. The guard has no dependencies, so even a failed deploy guards every name.
 */
export class RemovalGuard extends Guard {
  /** Returns the guard of the stack of `scope`. */
  public static of(scope: Construct): RemovalGuard {
    const existing = Guard.find(scope, ID);
    return existing instanceof RemovalGuard ? existing : new RemovalGuard(scope, ID);
  }

  private readonly guarded: GuardedItem[] = [];

  /**
   * Guards `construct`. Once it is unprotected, one apply releases it and the next can remove it.
   * @param construct its path is used as the name
   * @param kind what it is, for the error message
   */
  public add(construct: Construct, kind: string, isProtected: boolean): void {
    const name = `${idsOf(construct).join('/')} (${kind})`;
    this.guarded.push({ name, isProtected });
    listGuardInstance(construct, ID, name);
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
          ...(kept.length > 0 && {
            [DESTROY_ADVICE]: {
              for_each: '${toset(["first deploy with deletionProtection: false"])}',
              lifecycle: { prevent_destroy: true },
            },
          }),
        },
      },
      moved: [
        { from: `terraform_data.${PREVIOUS_REMOVAL_GUARD}`, to: `terraform_data.${this.friendlyUniqueId}` },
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
export function preventDestroyIf(isProtected: boolean): {
  readonly lifecycle?: { readonly preventDestroy: true };
} {
  return isProtected ? { lifecycle: { preventDestroy: true } } : {};
}
