/** Matches what may be the address of a resource, data source, local or module within an expression. */
const REFERENCE = /(?<![\w.-])(?:data\.)?[A-Za-z_][\w-]*\.[\w-]+/g;

type ValuesByName<Value> = Readonly<Record<string, Value | undefined>>;
/** The arguments of a block. */
export type Block = ValuesByName<unknown>;

/** Contents of `cdk.tf.json`. */
export interface ConfigurationFile {
  readonly resource?: ValuesByName<ValuesByName<Block>>;
  readonly data?: ValuesByName<ValuesByName<Block>>;
  readonly locals?: Block;
  readonly module?: ValuesByName<Block>;
  readonly output?: ValuesByName<Block>;
  readonly moved?: readonly { readonly from: string; readonly to: string }[];
  readonly removed?: readonly { readonly from: string }[];
}

/** Describes which blocks of a configuration refer to which. Reads only the blocks that it is asked about. */
export class References {
  private readonly known = new Map<string, ReadonlySet<string>>();

  public constructor(public readonly file: ConfigurationFile) {}

  /** Lists the addresses of the resources and modules. */
  public listBlocks(): readonly string[] {
    const types = Object.entries({ ...this.file.resource, module: this.file.module });
    return types.flatMap(([type, blocks = {}]) => Object.keys(blocks).map((name) => `${type}.${name}`));
  }

  /** Returns the block of a resource or data source, or that of the module that has it. */
  public findBlock(address: string): Block | undefined {
    const { resource, data, module: modules } = this.file;
    const [first = '', second = '', third = ''] = address.split(/[.[]/);
    if (first === 'data') return data?.[second]?.[third];
    return first === 'module' ? modules?.[second] : resource?.[first]?.[second];
  }

  /** Lists what `value` refers to, directly or through any block that is not in `ends`. */
  public follow(value: unknown, ends?: ReadonlyMap<string, unknown>): ReadonlySet<string> {
    // A loop over a set also visits what is added meanwhile.
    const reached = new Set(referencesIn(value));
    for (const address of reached)
      if (ends?.has(address) !== true) for (const next of this.referencesOf(address)) reached.add(next);
    return reached;
  }

  /** Adds to the `depends_on` of `resource` those of `addresses` that close no cycle. */
  public addDependencies(resource: string, addresses: readonly string[]): void {
    const block: { depends_on?: readonly string[] } | undefined = this.findBlock(resource);
    const added = addresses.filter((address) => !this.follow(address).has(resource));
    if (block === undefined || added.length === 0) return;
    block.depends_on = [...new Set([...(block.depends_on ?? []), ...added])];
    this.known.delete(resource);
  }

  private referencesOf(address: string): ReadonlySet<string> {
    const [kind, name = ''] = address.split('.');
    return this.known.getOrInsertComputed(
      address,
      () => new Set(referencesIn(kind === 'local' ? this.file.locals?.[name] : this.findBlock(address))),
    );
  }
}

/** Lists what may be addresses in the strings of `value`. */
export function referencesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.match(REFERENCE) ?? [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(referencesIn) : [];
}
