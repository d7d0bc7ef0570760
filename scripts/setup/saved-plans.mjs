// `cdktf diff` saves its plan next to the synthesised stack, and a plan contains the whole state with
// secrets.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** Removes the saved plan of every stack under `outputDirectory`, the `cdktf.out` of a project. */
export function removeSavedPlans(outputDirectory) {
  const stacks = join(outputDirectory, 'stacks');
  if (!existsSync(stacks)) return;
  for (const stack of readdirSync(stacks)) rmSync(join(stacks, stack, 'plan'), { force: true });
}
