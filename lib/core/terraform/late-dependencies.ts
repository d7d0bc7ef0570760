import { TerraformResource, TerraformStack } from 'cdktf';

/** Matches what may be the address of a resource, data source, local or module within an expression. */
const REFERENCE = /(?<![\w.-])(?:data\.)?[A-Za-z_][\w-]*\.[\w-]+/g;

type Blocks<Block> = Readonly<Record<string, Block | undefined>>;

/** The parts of a synthesised stack that can refer to each other. */
interface Configuration {
  readonly resource?: Blocks<Blocks<{ depends_on?: readonly string[] }>>;
  readonly data?: Blocks<Blocks<unknown>>;
  readonly locals?: Blocks<unknown>;
  readonly module?: Blocks<unknown>;
}

interface LateDependency {
  readonly resource: TerraformResource;
  readonly before: () => readonly TerraformResource[];
}

const ofStacks = new WeakMap<TerraformStack, LateDependency[]>();

/**
 * Makes `resource` depend on resources that are known only at synth. Skips resources of other stacks, and
 * those that depend on `resource` themselves, because Terraform rejects cycles.
 */
export function dependAtSynth(resource: TerraformResource, before: LateDependency['before']): void {
  const stack = resource.cdktfStack;
  const all = ofStacks.get(stack) ?? [];
  all.push({ resource, before });
  if (ofStacks.has(stack)) return;
  ofStacks.set(stack, all);
  const render = stack.toTerraform.bind(stack) as () => Configuration;
  stack.toTerraform = () => {
    const configuration = render();
    const graph = new References(configuration);
    for (const each of all) {
      const own = each.before().filter(({ cdktfStack }) => cdktfStack === stack);
      graph.add(each.resource, own.map(addressOf));
    }
    return configuration;
  };
}

/** Describes which blocks of a configuration refer to which. Reads only the blocks that it is asked about. */
class References {
  private readonly known = new Map<string, Set<string>>();

  public constructor(private readonly configuration: Configuration) {}

  /** Adds to the resource's `depends_on` those of `addresses` that close no cycle. */
  public add(resource: TerraformResource, addresses: readonly string[]): void {
    const block = this.configuration.resource?.[resource.terraformResourceType]?.[resource.friendlyUniqueId];
    const own = addressOf(resource);
    const added = addresses.filter((address) => !this.leadsTo(own, address));
    if (block === undefined || added.length === 0) return;
    block.depends_on = [...new Set([...(block.depends_on ?? []), ...added])];
    this.known.delete(own);
  }

  private leadsTo(goal: string, start: string): boolean {
    // A loop over a set also visits what is added meanwhile.
    const reached = new Set([start]);
    for (const address of reached) for (const next of this.referencesOf(address)) reached.add(next);
    return reached.has(goal);
  }

  private referencesOf(address: string): ReadonlySet<string> {
    const found = this.known.get(address) ?? new Set(referencesIn(this.blockAt(address)));
    this.known.set(address, found);
    return found;
  }

  private blockAt(address: string): unknown {
    const { resource, data, locals, module: modules } = this.configuration;
    const [first = '', second = '', third = ''] = address.split('.');
    if (first === 'data') return data?.[second]?.[third];
    if (first === 'local') return locals?.[second];
    return first === 'module' ? modules?.[second] : resource?.[first]?.[second];
  }
}

/** Lists what may be addresses in the strings of `value`. */
export function referencesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.match(REFERENCE) ?? [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(referencesIn) : [];
}

function addressOf({ terraformResourceType, friendlyUniqueId }: TerraformResource): string {
  return `${terraformResourceType}.${friendlyUniqueId}`;
}
