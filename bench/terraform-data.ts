import { Fn, TerraformMetaArguments, TerraformResource, TerraformStack, Token } from 'cdktf';

/** Terraform's own resource that keeps a value, as the programs by hand need it: a few lines of anyone's code. */
export class Data extends TerraformResource {
  public constructor(
    stack: TerraformStack,
    id: string,
    private readonly config: TerraformMetaArguments & {
      readonly triggersReplace?: unknown;
      readonly input?: unknown;
    },
  ) {
    super(stack, id, { terraformResourceType: 'terraform_data', ...config });
  }

  /** 64 digits that Terraform makes once. */
  public static generated(stack: TerraformStack, id: string): Data {
    return new Data(stack, id, {
      triggersReplace: '${sensitive(sha256(uuid()))}',
      lifecycle: { ignoreChanges: ['triggers_replace'] },
    });
  }

  /** Changes whenever one of `secrets` does. */
  public static digest(stack: TerraformStack, id: string, secrets: readonly Data[]): Data {
    const values = secrets.map(({ value }) => value);
    return new Data(stack, id, { triggersReplace: Fn.sensitive(Fn.sha256(Fn.join('\n', values))) });
  }

  public get value(): string {
    return Token.asString(Fn.sensitive(this.getStringAttribute('triggers_replace')));
  }

  /** The value for a variable of a process whose output stays visible. */
  public get encoded(): string {
    return Token.asString(Fn.nonsensitive(Fn.sensitive(Fn.base64encode(this.value))));
  }

  public get address(): string {
    return `terraform_data.${this.friendlyUniqueId}`;
  }

  protected override synthesizeAttributes(): Record<string, unknown> {
    return { triggers_replace: this.config.triggersReplace, input: this.config.input };
  }
}

/** Gives each value of a request its variable. */
export function valueVariables(values: readonly string[]): Record<string, string> {
  return Object.fromEntries(values.map((value, number) => [`BROKERS_VALUE_${number}`, value]));
}
