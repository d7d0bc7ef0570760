import { TerraformStack } from 'cdktf';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Commands of cdktf that plan, with their aliases. */
const ACTIONS = new Map<string, PlannedCommand['action']>([
  ['diff', 'diff'],
  ['plan', 'diff'],
  ['deploy', 'deploy'],
  ['apply', 'deploy'],
  ['destroy', 'destroy'],
]);
/** cdktf starts the app through a shell, which may start it through npm and another shell. */
const MOST_GENERATIONS = 5;

/** A command of cdktf that plans. */
export interface PlannedCommand {
  readonly action: 'diff' | 'deploy' | 'destroy';
  /** The arguments after the action. */
  readonly words: readonly string[];
}

/** Whether `command` is about to plan `stack`. An only stack needs no name, and a name may have wildcards. */
export function isAskedFor(stack: TerraformStack, { words }: PlannedCommand): boolean {
  const stacks = stack.node.root.node.children.filter((child) => TerraformStack.isStack(child));
  return stacks.length === 1 || words.some((word) => patternOf(word).test(stack.node.id));
}

function patternOf(word: string): RegExp {
  const escaped = word.replace(/[^\w*?]/g, '\\$&');
  return new RegExp(`^${escaped.replace(/\*+/g, '.*').replaceAll('?', '.')}$`);
}

/**
 * Finds the cdktf command that started this app.
 * cdktf tells an app nothing of the stacks that it was asked for.
 * @returns undefined for another command, and where the system does not show the command
 */
export function plannedCommand(variables: NodeJS.ProcessEnv): PlannedCommand | undefined {
  if (variables['CDKTF_CONTEXT_JSON'] === undefined) return undefined;
  let id = process.ppid;
  for (let generation = 0; generation < MOST_GENERATIONS && id > 1; generation += 1) {
    const { parent, words } = processOf(id);
    const program = words.slice(0, 3).findIndex((word) => /(^|\/)cdkt[fn](\.js)?$/.test(word));
    const action = ACTIONS.get(words[program + 1] ?? '');
    if (program >= 0) return action && { action, words: words.slice(program + 2) };
    id = parent;
  }
  return undefined;
}

function processOf(id: number): { readonly parent: number; readonly words: readonly string[] } {
  try {
    const [, parent] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${id}/status`, 'utf8')) ?? [];
    return { parent: Number(parent), words: readFileSync(`/proc/${id}/cmdline`, 'utf8').split('\0') };
  } catch {
    // macOS has no /proc. Windows has no ps either.
    const { status, stdout } = spawnSync('ps', ['-o', 'ppid=', '-o', 'args=', '-p', String(id)], {
      encoding: 'utf8',
    });
    const [parent = '0', ...words] = status === 0 ? stdout.trim().split(/\s+/) : [];
    return { parent: Number(parent), words };
  }
}
