import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

/** Describes an argument as the provider's source does; see `attributes.json` of the bindings. */
export interface ProviderArgument {
  readonly type: 'String' | 'Int' | 'Float' | 'Bool' | 'List' | 'Set' | 'Map';
  readonly optional?: boolean;
  readonly required?: boolean;
  /** Whether a change replaces the resource. */
  readonly forceNew?: boolean;
  readonly deprecated?: boolean;
  readonly removed?: boolean;
  readonly maxItems?: number;
  /** The elements of a list of values. */
  readonly elem?: ProviderArgument;
  /** The arguments of a nested block. */
  readonly block?: ProviderArguments;
}

/** Arguments by their Terraform names. */
export type ProviderArguments = Readonly<Record<string, ProviderArgument>>;

interface ProviderResource {
  readonly attributes: ProviderArguments;
  readonly timeouts?: Readonly<Record<string, string>>;
}

let resources: Readonly<Record<string, ProviderResource>> | undefined;

/** Returns the arguments of a resource type, with its block `timeouts`. Reads the facts on first use. */
export function argumentsOf(type: string): ProviderArguments {
  resources ??= JSON.parse(
    readFileSync(createRequire(__filename).resolve('@cdktf/provider-alicloud/attributes.json'), 'utf8'),
  ) as Readonly<Record<string, ProviderResource>>;
  const resource = resources[type];
  if (resource === undefined) throw new Error(`the bindings have no resource ${type}`);
  const operations = Object.keys(resource.timeouts ?? {});
  if (operations.length === 0) return resource.attributes;
  const time: ProviderArgument = { type: 'String', optional: true };
  const block = Object.fromEntries(operations.map((operation) => [operation, time]));
  return { ...resource.attributes, timeouts: { type: 'List', optional: true, maxItems: 1, block } };
}
