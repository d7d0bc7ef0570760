import { TerraformLocal } from 'cdktf';
import { Construct } from 'constructs';
import { StackCondition } from '../../core/terraform/blocks/stack-condition';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformLiteral } from '../../core/terraform/expressions/text';
import { locateWriteFailure } from '../agent/health/write-failure';

/**
 * Fails a deploy whose roll-out has ended while clients cannot write.
 *
 * If the roll-out itself failed, Terraform would skip the steps that follow it, and they may be the fix. So
 * the roll-out leaves a marker file, which a condition of the stack reads.
 */
export function checkWrites(parent: Construct, group: string, rollOut: TerraformData): void {
  const scope = new Construct(parent, 'Writes');
  const define = (name: string, expression: string): string =>
    `local.${new TerraformLocal(scope, name, `\${${expression}}`).friendlyUniqueId}`;
  // The path is unknown until the roll-out has ended, so Terraform reads the file only then.
  const path = `(${rollOut.address}.id == "" ? "" : ${terraformLiteral(locateWriteFailure(group))})`;
  const failure = define('failure', `fileexists(${path}) ? jsondecode(file(${path})) : null`);
  // The file of an earlier deploy must not stop the plan of the next.
  const isOld = `timecmp(${failure}.time, plantimestamp()) <= 0`;
  new StackCondition(scope, 'check', {
    condition: `\${${define('clients-can-write', `${failure} == null ? true : ${isOld}`)}}`,
    errorMessage: `\${${failure} == null ? "" : ${failure}.text}`,
  });
}
