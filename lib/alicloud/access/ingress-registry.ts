import { TerraformResource, TerraformStack } from 'cdktf';
import { Construct, IConstruct } from 'constructs';

/** Resources that lead clients to a host, such as its membership in a load balancer. */
export interface Ingress {
  /** The address or name that clients use. @default hosts do not advertise it */
  readonly from?: string;
  /** An instance id, an address or a name, as the same string or token that its owner returns. */
  readonly to?: string;
  /** Resources, or firewalls with their rules. Their dependencies count too. */
  readonly parts: readonly IConstruct[];
}

const ofStacks = new WeakMap<TerraformStack, IngressRegistry>();

/**
 * The ingress resources of one stack. Front ends record them, and groups of machines read them at synth. A
 * group depends on them, so each is created before its host starts and deleted after the host has left.
 */
export class IngressRegistry {
  /** Returns the ingress resources of the stack of `scope`. */
  public static of(scope: IConstruct): IngressRegistry {
    const stack = TerraformStack.of(scope);
    return ofStacks.getOrInsertComputed(stack, () => new IngressRegistry());
  }

  private readonly entries: Ingress[] = [];

  public add(entry: Ingress): void {
    this.entries.push(entry);
  }

  /** Lists the resources that lead to one of `targets`. */
  public listResourcesLeadingTo(targets: readonly string[]): readonly TerraformResource[] {
    const entries = this.entries.filter(({ to }) => to !== undefined && targets.includes(to));
    return resourcesOf(entries.flatMap(({ parts }) => parts));
  }

  /** Lists the resources that clients pass when they connect to one of `addresses`. Follows names. */
  public from(addresses: readonly string[]): readonly TerraformResource[] {
    const parts: IConstruct[] = [];
    const reached = new Set(addresses);
    for (const address of reached) {
      for (const entry of this.entries.filter(({ from }) => from === address)) {
        parts.push(...entry.parts);
        if (entry.to !== undefined) reached.add(entry.to);
      }
    }
    return resourcesOf(parts);
  }
}

/** Lists the resources among `parts` and their children. Skips values that are not constructs. */
export function resourcesOf(parts: readonly unknown[]): readonly TerraformResource[] {
  return parts
    .filter((part) => Construct.isConstruct(part))
    .flatMap((part) => [part, ...part.node.children])
    .filter((part) => TerraformResource.isTerraformResource(part));
}
