import { Lazy, TerraformLocal } from 'cdktf';
import { Construct } from 'constructs';
import { TerraformCheck } from './terraform-check';
import { TerraformData } from './terraform-data';

/** Settings of an `Undeclared`. */
export interface UndeclaredProps {
  /** Names of what the stack declares, known at synth. */
  readonly declared: () => readonly string[];
  /** Expression for the texts of what exists and is not declared. */
  readonly existing: () => string;
  /** What to say of `texts`, an expression for all of them. */
  readonly warning: (texts: string) => string;
}

/**
 * What somebody added by hand to a list of which Terraform sees only the entries that it has made: each plan warns of it. A plan that
 * changes what is declared looks for nothing, since the entries that it is about to remove look the same; neither does the first.
 */
export class Undeclared extends Construct {
  /** Expression for the texts. */
  public readonly texts: string;

  public constructor(scope: Construct, id: string, { declared, existing, warning }: UndeclaredProps) {
    super(scope, id);
    // Has the time of the last plan that changed it.
    const changed = new TerraformData(this, 'changed', {
      triggersReplace: Lazy.listValue({ produce: () => [...declared()].sort() }),
      input: '${plantimestamp()}',
      lifecycle: { ignoreChanges: ['input'] },
    });
    // A value of its own, since a warning prints the expression that it comes from.
    const local = new TerraformLocal(
      this,
      'texts',
      Lazy.stringValue({
        produce: () => `\${${changed.address}.input == plantimestamp() ? [] : ${existing()}}`,
      }),
    );
    this.texts = `local.${local.friendlyUniqueId}`;
    new TerraformCheck(this, 'none', [
      {
        condition: `\${length(${this.texts}) == 0}`,
        errorMessage: warning(`\${join(", ", ${this.texts})}`),
      },
    ]);
  }
}
