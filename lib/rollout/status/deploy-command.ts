import { basename } from 'node:path';
import { manifestIn } from './manifest';

const ALONE = ' --ignore-missing-stack-dependencies';

/**
 * Makes each `cdktf deploy` in `text` work in an app with several stacks. A host's scripts do not know their
 * stack, and cdktf rejects a stack without those that it depends on.
 * @param directory of the synthesised stack
 */
export function completeDeployCommands(text: string, directory: string): string {
  const stack = ` ${basename(directory)}`;
  const flag = manifestIn(directory).some(({ usesOtherStacks }) => usesOtherStacks) ? ALONE : '';
  return text
    .replaceAll(ALONE, '')
    .replace(
      /npx cdktf deploy( \S+|)/g,
      (_, next: string) => `npx cdktf deploy${stack}${flag}${next === stack ? '' : next}`,
    );
}
