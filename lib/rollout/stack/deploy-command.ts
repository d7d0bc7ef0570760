import { basename } from 'node:path';
import { ANY_PREFIX } from '../../core/model/command-prefix';
import { DEPLOY_ALONE } from '../agent/input';
import { manifestIn } from './manifest';

const DEPLOY = new RegExp(String.raw`${ANY_PREFIX} cdktf deploy( \S+|)`, 'g');

/**
 * Makes each `cdktf deploy` in `text` work in an app with several stacks. A host's scripts do not know their
 * stack, and cdktf rejects a stack without those that it depends on.
 * @param directory of the synthesised stack
 */
export function completeDeployCommands(text: string, directory: string): string {
  const stack = ` ${basename(directory)}`;
  const flag = manifestIn(directory).some(({ usesOtherStacks }) => usesOtherStacks) ? DEPLOY_ALONE : '';
  return text
    .replaceAll(DEPLOY_ALONE, '')
    .replace(DEPLOY, (_, next: string) => `npx cdktf deploy${stack}${flag}${next === stack ? '' : next}`);
}
