import { App, TerraformStack, Testing } from 'cdktf';

/** Returns the stacks of an app by id, with cross-stack references resolved as in `App.synth`. */
export function preparedApp(app: App): Readonly<Record<string, string>> {
  const stacks = app.node.findAll().filter((construct) => TerraformStack.isStack(construct));
  for (const stack of stacks) stack.prepareStack();
  return Object.fromEntries(stacks.map((stack) => [stack.node.id, Testing.synth(stack, true)]));
}
