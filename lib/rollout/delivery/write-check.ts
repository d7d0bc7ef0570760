import { TerraformElement, TerraformLocal } from 'cdktf';
import { Construct } from 'constructs';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformLiteral } from '../../core/terraform/expressions/text';
import { locateWriteFailure } from '../agent/health/write-failure';

/**
 * Fails a deploy whose roll-out has ended while clients cannot write.
 *
 * If the roll-out itself failed, Terraform would skip the steps that follow it, and they may be the fix. So
 * the roll-out leaves a marker file, and the precondition of an output fails. Nothing depends on that output,
 * and since it is null, it appears in no plan and no state.
 */
export class WriteCheck extends TerraformElement {
  private readonly passes: TerraformLocal;
  private readonly failure: string;

  public constructor(scope: Construct, id: string, group: string, rollOut: TerraformData) {
    super(scope, id, 'output');
    const define = (name: string, expression: string): TerraformLocal =>
      new TerraformLocal(this, name, `\${${expression}}`);
    // The path is unknown until the roll-out has ended, so Terraform reads the file only then.
    const path = `(${rollOut.address}.id == "" ? "" : ${terraformLiteral(locateWriteFailure(group))})`;
    const found = define('failure', `fileexists(${path}) ? jsondecode(file(${path})) : null`);
    this.failure = `local.${found.friendlyUniqueId}`;
    // The file of an earlier deploy must not stop the plan of the next.
    const isOld = `timecmp(${this.failure}.time, plantimestamp()) <= 0`;
    this.passes = define('clients-can-write', `${this.failure} == null ? true : ${isOld}`);
  }

  public override toTerraform(): object {
    const precondition = {
      condition: `\${local.${this.passes.friendlyUniqueId}}`,
      error_message: `\${${this.failure} == null ? "" : ${this.failure}.text}`,
    };
    return { output: { [this.friendlyUniqueId]: { value: '${null}', precondition: [precondition] } } };
  }
}
