import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_RESOURCES_FILE, OwnResource } from '../alicloud/agent/account/request';
import { referencesIn } from '../core/terraform/late-dependencies';

type Named<Value> = Readonly<Record<string, Value | undefined>>;
/** The arguments of a block. */
export type Block = Named<unknown>;

/** Contents of `cdk.tf.json`. */
export interface ConfigurationFile {
  readonly resource?: Named<Named<Block>>;
  readonly data?: Named<Named<Block>>;
  readonly locals?: Block;
  readonly module?: Named<Block>;
  readonly output?: Named<Block>;
  readonly moved?: readonly { readonly from: string; readonly to: string }[];
}

/** A synthesised stack on ECS: which of its resources are the library's, and what refers to them. */
export class StackConfiguration {
  public static read(directory: string): StackConfiguration {
    const read = (name: string): unknown => JSON.parse(readFileSync(join(directory, name), 'utf8'));
    return new StackConfiguration(
      read('cdk.tf.json') as ConfigurationFile,
      read(OWN_RESOURCES_FILE) as OwnResource[],
    );
  }

  /** The construct path of each of the library's resources, by its address. */
  public readonly own: ReadonlyMap<string, string>;

  public constructor(
    public readonly file: ConfigurationFile,
    own: readonly OwnResource[],
  ) {
    this.own = new Map(own.map(({ address, path }) => [address, path]));
  }

  /** Returns the address that the next deploy gives to a resource of the state. */
  public resolveMove(address: string): string {
    return this.file.moved?.find(({ from, to }) => from === address && !to.includes('['))?.to ?? address;
  }

  /** Returns the block of a resource or data source, or that of the module that has it. */
  public findBlock(address: string): Block | undefined {
    const { resource, data, module: modules } = this.file;
    const [first = '', second = '', third = ''] = address.split(/[.[]/);
    if (first === 'data') return data?.[second]?.[third];
    return first === 'module' ? modules?.[second] : resource?.[first]?.[second];
  }

  /** Lists the library's resources that `value` refers to, directly or through any other block. */
  public findOwnReferences(value: unknown): readonly string[] {
    // A loop over a set also visits what is added meanwhile.
    const reached = new Set(referencesIn(value));
    for (const address of reached) {
      if (this.own.has(address)) continue;
      const block = address.startsWith('local.')
        ? this.file.locals?.[address.slice('local.'.length)]
        : this.findBlock(address);
      for (const next of referencesIn(block)) reached.add(next);
    }
    return [...reached].filter((address) => this.own.has(address));
  }
}
