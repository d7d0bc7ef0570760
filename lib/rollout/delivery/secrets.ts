/** How Terraform watches and checks the secrets of a group without showing them. */
import { Annotations, Aspects, Fn, IResolveContext, Lazy, TerraformElement } from 'cdktf';
import { Construct } from 'constructs';
import { HostSpec } from '../../core/model/hosts/host';
import { LIMITS } from '../../core/model/input-limits';
import { ISecret, NamedSecret } from '../../core/model/secrets/secret';
import { PASSWORD_FORM } from '../../core/model/secrets/secret-form';
import { describeReference } from '../../core/model/secrets/secret-reference';
import { fetchedSecrets } from '../../core/node/secret-references';
import { Secret } from '../../core/secret';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformLiteral } from '../../core/terraform/expressions/text';

/** Results of checks that share a local value. Terraform copies the whole value for each condition. */
const CHECKS_A_LOCAL = 50;
/** Terraform writes the whole state after each resource that it creates. */
const MAX_RESOURCES_WITHOUT_WARNING = 500;

/**
 * Resolves `secret` to the bare expression `sensitive(…)`. Callers build on that text, since each function
 * of cdktf records a stack trace, which takes seconds for thousands of secrets.
 */
export function secretExpression(context: IResolveContext, secret: ISecret): string {
  const sensitive: unknown = secret instanceof Secret ? secret.value : Fn.sensitive(secret.value);
  return String(context.resolve(sensitive)).slice('${'.length, -'}'.length);
}

/** Returns an expression that changes with the value of one of `secrets`. No plan shows its result. */
export function digestExpression(context: IResolveContext, secrets: readonly NamedSecret[]): string {
  const values = secrets.map(({ secret }) => secretExpression(context, secret));
  return values.length === 0 ? '' : `\${sensitive(sha256(join("\\n", [${values.join(', ')}])))}`;
}

/** Creates a resource that is replaced when the value of a secret changes. No plan shows its digest. */
export function secretsDigest(
  scope: Construct,
  id: string,
  secrets: () => readonly NamedSecret[],
): TerraformData {
  const produce = (context: IResolveContext): string => digestExpression(context, distinct(secrets()));
  return new TerraformData(scope, id, { triggersReplace: Lazy.stringValue({ produce }) });
}

/**
 * Makes Terraform reject secret values that the software cannot use. Terraform checks a known value in the
 * plan, and any other value before it creates `checked`. An ECS machine checks the secrets that it fetches.
 */
export class SecretConditions extends TerraformElement {
  public constructor(
    scope: Construct,
    id: string,
    private readonly checked: TerraformData,
    private readonly secrets: () => readonly NamedSecret[],
  ) {
    super(scope, id, 'local');
    Aspects.of(this).add({
      visit: () => {
        this.warnOfManyResources();
      },
    });
  }

  public override toTerraform(): object {
    const given = distinct(this.secrets()).filter(({ secret }) => secret.generated !== true);
    if (given.length === 0) return {};
    // The results are locals, since Terraform prints every value that a failed condition names.
    const locals = Array.from({ length: Math.ceil(given.length / CHECKS_A_LOCAL) }, (_, index) => ({
      local: `${this.friendlyUniqueId}_${index}`,
      secrets: given.slice(index * CHECKS_A_LOCAL, (index + 1) * CHECKS_A_LOCAL),
    }));
    const precondition = locals.flatMap(({ local, secrets }) =>
      secrets.map(({ name, form = PASSWORD_FORM }, index) => ({
        condition: `\${local.${local}[${index}]}`,
        error_message: `Secret ${name} must have at most ${LIMITS.secretBytes / 1000} kB, and ${form.rule}: give it another value.`,
      })),
    );
    return {
      locals: Object.fromEntries(
        locals.map(({ local, secrets }) => [
          local,
          Lazy.anyValue({ produce: (context) => secrets.map((each) => fits(context, each)) }),
        ]),
      ),
      resource: { terraform_data: { [this.checked.friendlyUniqueId]: { lifecycle: { precondition } } } },
    };
  }

  private warnOfManyResources(): void {
    if (this.secrets().length <= MAX_RESOURCES_WITHOUT_WARNING) return;
    const { length } = this.cdktfStack.node.findAll().filter((each) => each instanceof TerraformData);
    if (length <= MAX_RESOURCES_WITHOUT_WARNING) return;
    Annotations.of(this).addWarning(
      `This stack has ${length} terraform_data resources. Each Secret.generate adds one, and apply time grows quadratically with their number. ` +
        'Generate one secret, and give each user secret.derive(name) (needs TypeScript).',
    );
  }
}

function fits(context: IResolveContext, { secret, form = PASSWORD_FORM }: NamedSecret): string {
  const pattern = terraformLiteral(`^(?:${form.pattern})$`);
  const value = secretExpression(context, secret);
  const isShort = `length(base64encode(${value})) <= ${4 * Math.ceil(LIMITS.secretBytes / 3)}`;
  return `\${nonsensitive(sensitive(can(regex(${pattern}, ${value})) && ${isShort}))}`;
}

/** Lists the secrets that Terraform knows. Lists a secret once when all hosts have the same value for it. */
function distinct(secrets: readonly NamedSecret[]): readonly NamedSecret[] {
  const byName = Map.groupBy(
    secrets.filter(({ secret }) => secret.reference === undefined),
    ({ name }) => name,
  );
  return [...byName.values()].flatMap((all) =>
    new Set(all.map(({ secret }) => secret.value)).size === 1 ? all.slice(0, 1) : all,
  );
}

/** Lists an error for each secret that must be fetched, since a container has no RAM role. */
export function unreachableSecrets(hosts: readonly HostSpec[]): string[] {
  return hosts.flatMap((host) =>
    host.services.flatMap(({ secrets }) =>
      fetchedSecrets(secrets).map(
        (secret) =>
          `secrets must have a value in a container, got ${describeReference(secret)} as ${secret.file} of ${host.name}, ` +
          'which only an EcsPlatform machine can fetch. Use Secret.generate, Secret.fromVariable or Secret.of.',
      ),
    ),
  );
}
