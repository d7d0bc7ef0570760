/**
 * The only code that replaces a member of the user's stack. Prefer an aspect, a validation or a lazy value.
 * The hook is the stack's `synthesizer`, which cdktf offers for this purpose. `Testing.synth` skips it.
 */
import { IResolveContext, Lazy, TerraformElement, TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { join } from 'node:path';
import { locateFailedValidations } from './failed-validations';

type AfterSynth = (folder: string, stack: TerraformStack) => void;

/** The steps around the synth of one stack. A step that is added twice runs once. */
export interface SynthHook {
  /** Run before the stack's aspects, when the app has prepared all stacks. */
  readonly before: Set<() => void>;
  /** Run when the stack has been written to its folder. */
  readonly after: Set<AfterSynth>;
  /** The app's output folder, while the stack is being written. */
  outdir?: string;
}

/** Returns a function that calls `create` once for each construct, and keeps the result. */
export function oncePer<Key extends IConstruct, Value>(create: (key: Key) => Value): (key: Key) => Value {
  const values = new WeakMap<Key, Value>();
  return (key) => {
    if (!values.has(key)) values.set(key, create(key));
    return values.get(key) as Value;
  };
}

/** Installs the hook of a stack, unless it has one, and returns it. */
export const hookSynth = oncePer((stack: TerraformStack) => {
  const hook: SynthHook = { before: new Set(), after: new Set() };
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize: (session) => {
      hook.outdir = session.outdir;
      try {
        for (const step of hook.before) step();
        synthesizer.synthesize(session);
        const folder = join(session.outdir, session.manifest.forStack(stack).workingDirectory);
        for (const step of hook.after) step(folder, stack);
      } catch (error) {
        locateFailedValidations(stack, error);
        throw error;
      } finally {
        delete hook.outdir;
      }
    },
  };
  return hook;
});

/** Calls `step` with the folder of `stack` each time it has been synthesised. */
export function afterSynth(stack: TerraformStack, step: AfterSynth): void {
  hookSynth(stack).after.add(step);
}

/** Calls `step` while the app prepares its stacks, which it does for all before it writes the first. */
export class PrepareStep extends TerraformElement {
  public constructor(
    stack: TerraformStack,
    id: string,
    private readonly step: () => void,
  ) {
    super(stack, id);
  }

  public override toTerraform(): object {
    const produce = ({ preparing }: IResolveContext): undefined => {
      if (preparing) this.step();
    };
    // cdktf omits a member whose value is undefined.
    return { locals: Lazy.anyValue({ produce }) };
  }
}

/**
 * Wraps one of the methods that cdktf also calls outside the synthesizer, and that have no extension point:
 * `toTerraform` in `Testing.synth`, `getLogicalId` in constructors, and `addDependency` in any token.
 */
export function wrapMethod<Name extends 'toTerraform' | 'getLogicalId' | 'addDependency'>(
  stack: TerraformStack,
  name: Name,
  wrap: (original: TerraformStack[Name]) => TerraformStack[Name],
): void {
  stack[name] = wrap(stack[name].bind(stack) as TerraformStack[Name]);
}
