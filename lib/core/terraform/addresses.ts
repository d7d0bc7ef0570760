/** Names constructs and resources as Terraform's state does. */
import { TerraformStack } from 'cdktf';
import { Construct, IConstruct, RootConstruct } from 'constructs';
import { terraformText } from './text';

/** Lists the construct ids from the stack down to `construct`. */
export function idsOf(construct: IConstruct): string[] {
  const { scopes } = construct.node;
  return scopes.slice(scopes.indexOf(TerraformStack.of(construct)) + 1).map(({ node }) => node.id);
}

/** Returns the construct path within the stack. Omits the id `Default`, as the names of resources do. */
export function pathOf(construct: IConstruct): string {
  return idsOf(construct)
    .filter((id) => id !== 'Default')
    .join('/');
}

/** Returns the name that Terraform has for a construct with these ids in `stack`. */
export function logicalId(stack: TerraformStack, [first, ...ids]: readonly string[]): string {
  const leaf = ids.reduce<Construct>((scope, id) => new Construct(scope, id), new RootConstruct(first));
  return stack.getLogicalId(leaf.node);
}

/** Returns the address of one instance of a `terraform_data` with `for_each`, for a `moved` block. */
export function instanceOf(block: string, key: string): string {
  return `terraform_data.${block}[${terraformText(JSON.stringify(key))}]`;
}
