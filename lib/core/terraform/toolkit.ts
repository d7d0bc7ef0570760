import { TerraformStack } from 'cdktf';
import { ValidationError } from '../model/errors';

/** jsii marks each class with its package and version. */
const TYPE_INFORMATION = Symbol.for('jsii.rtti');

/**
 * Checks that the program and this library use the same toolkit. Two copies of one toolkit work together.
 * @throws ValidationError if one has cdktf and the other has cdktn
 */
export function assertSameToolkit(stack: TerraformStack): void {
  const [program, library] = [stack.constructor, TerraformStack].map(findToolkit);
  if (program === undefined || library === undefined || program.name === library.name) return;
  const { version } = program.name === 'cdktn' ? program : library;
  throw new ValidationError(
    stack,
    `this stack is from ${program.name} ${program.version}, but cdktf-brokers has loaded ${library.name} ` +
      `${library.version}: add "cdktf": "npm:cdktn@${version}" to the dependencies in package.json, and install again`,
  );
}

function findToolkit(type: object | null): { readonly name: string; readonly version: string } | undefined {
  if (type === null) return undefined;
  const { fqn = '', version = '' } = (Reflect.get(type, TYPE_INFORMATION) ?? {}) as Record<string, string>;
  const [name] = /^cdkt[fn](?=\.)/.exec(fqn) ?? [];
  return name === undefined ? findToolkit(Reflect.getPrototypeOf(type)) : { name, version };
}
