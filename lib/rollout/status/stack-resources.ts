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
