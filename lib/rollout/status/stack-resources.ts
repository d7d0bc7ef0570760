import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A resource of a synthesised stack. */
export interface StackResource {
  readonly type: string;
  readonly name: string;
  /** Its arguments. Texts are templates of Terraform. */
  readonly values: Readonly<Record<string, unknown>>;
}

/** Lists the resources of the stack in `directory`. */
export function resourcesIn(directory: string): readonly StackResource[] {
  const { resource = {} } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as {
    readonly resource?: Readonly<Record<string, Readonly<Record<string, StackResource['values']>>>>;
  };
  return Object.entries(resource).flatMap(([type, named]) =>
    Object.entries(named).map(([name, values]) => ({ type, name, values })),
  );
}

/** Lists the variables that Terraform gives to the agent of one of the library's resources. */
export function agentVariablesOf({ type, values }: StackResource): Readonly<Record<string, string>> {
  type Provisioner = { readonly 'local-exec'?: { readonly environment?: Readonly<Record<string, string>> } };
  const provisioners = (
    type === 'terraform_data' ? (values['provisioner'] ?? []) : []
  ) as readonly Provisioner[];
  return Object.fromEntries(
    provisioners.flatMap((each) => Object.entries(each['local-exec']?.environment ?? {})),
  );
}
