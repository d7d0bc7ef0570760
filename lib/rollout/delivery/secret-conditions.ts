import { Fn, TerraformElement } from 'cdktf';
import { Construct } from 'constructs';
import { NamedSecret } from '../../core/model/secret';
import { PASSWORD_FORM } from '../../core/model/secret-form';
import { TerraformData } from '../../core/terraform/terraform-data';

/**
 * Has Terraform refuse values that their software cannot take: in the plan, or before `checked` where they are made in the same run. An
 * ECS node looks at those that it fetches.
 */
export class SecretConditions extends TerraformElement {
  public constructor(
    scope: Construct,
    id: string,
    private readonly checked: TerraformData,
    private readonly secrets: () => readonly NamedSecret[],
  ) {
    super(scope, id, 'local');
  }

  public override toTerraform(): object {
    const known = this.secrets().filter(
      ({ secret }) => secret.reference === undefined && secret.generated !== true,
    );
    // Hosts of a group have most of their secrets in common.
    const given = [...new Map(known.map((each) => [`${each.name} ${each.secret.value}`, each])).values()];
    if (given.length === 0) return {};
    // By way of a local, since Terraform prints what a condition names, and not every source calls its value sensitive.
    const fits = given.map(({ secret, form = PASSWORD_FORM }) => {
      // The functions of cdktf quote a text and leave its backslashes alone.
      const pattern = `^(?:${form.pattern})$`.replaceAll('\\', '\\\\');
      const fit: unknown = Fn.can(Fn.regex(pattern, secret.value));
      return Fn.nonsensitive(Fn.sensitive(fit)) as unknown;
    });
    const precondition = given.map(({ name, form = PASSWORD_FORM }, index) => ({
      condition: `\${local.${this.friendlyUniqueId}[${index}]}`,
      error_message: `Secret ${name} ${form.rule}: give it another value.`,
    }));
    return {
      locals: { [this.friendlyUniqueId]: fits },
      resource: { terraform_data: { [this.checked.friendlyUniqueId]: { lifecycle: { precondition } } } },
    };
  }
}
