import { ITerraformDependable, TerraformStack } from 'cdktf';
import { Construct, IConstruct } from 'constructs';

/**
 * Turns `after` into `dependsOn` for a resource in `scope`. Keeps non-constructs and items of the same stack.
 * Terraform cannot depend on another stack's resource, so that whole stack is deployed first.
 */
export function dependsOn(scope: IConstruct, after: readonly ITerraformDependable[]): ITerraformDependable[] {
  const stack = TerraformStack.of(scope);
  const stackOf = (item: ITerraformDependable): TerraformStack =>
    Construct.isConstruct(item) ? TerraformStack.of(item) : stack;
  for (const other of after.map(stackOf)) if (other !== stack) stack.addDependency(other);
  return after.filter((item) => stackOf(item) === stack);
}
