import { TerraformElement } from 'cdktf';
import { Construct } from 'constructs';
import { Assertion } from './terraform-check';

/**
 * Fails the plan, or the apply if only that knows the condition. It is the precondition of an output. Nothing
 * depends on that output, and since it is null, it appears in no plan and no state.
 */
export class StackCondition extends TerraformElement {
  public constructor(
    scope: Construct,
    id: string,
    private readonly assertion: Assertion,
  ) {
    super(scope, id, 'output');
  }

  public override toTerraform(): object {
    const { condition, errorMessage } = this.assertion;
    const precondition = [{ condition, error_message: errorMessage }];
    return { output: { [this.friendlyUniqueId]: { value: '${null}', precondition } } };
  }
}
