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
  readonly args: readonly string[];
}

/** Whether `command` is about to plan `stack`. A single stack needs no name, and names may have wildcards. */
export function isAskedFor(stack: TerraformStack, { args }: PlannedCommand): boolean {
  const stacks = stack.node.root.node.children.filter((child) => TerraformStack.isStack(child));
  return stacks.length === 1 || args.some((word) => patternOf(word).test(stack.node.id));
}

function patternOf(word: string): RegExp {
  const escaped = word.replace(/[^\w*?]/g, '\\$&');
  return new RegExp(`^${escaped.replace(/\*+/g, '.*').replaceAll('?', '.')}$`);
}

/**
 * Finds the cdktf command that started this app. cdktf does not tell an app which stacks were requested.
 * @returns undefined for any other command, or if the operating system does not expose it
 */
export function plannedCommand(variables: NodeJS.ProcessEnv): PlannedCommand | undefined {
  if (variables['CDKTF_CONTEXT_JSON'] === undefined) return undefined;
  let id = process.ppid;
  for (let generation = 0; generation < MOST_GENERATIONS && id > 1; generation += 1) {
    const { parent, args } = processOf(id);
    const program = args.slice(0, 3).findIndex((word) => /(^|\/)cdkt[fn](\.js)?$/.test(word));
    const action = ACTIONS.get(args[program + 1] ?? '');
    if (program >= 0) return action && { action, args: args.slice(program + 2) };
    id = parent;
  }
  return undefined;
}

function processOf(id: number): { readonly parent: number; readonly args: readonly string[] } {
  try {
    const [, parent] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${id}/status`, 'utf8')) ?? [];
    return { parent: Number(parent), args: readFileSync(`/proc/${id}/cmdline`, 'utf8').split('\0') };
  } catch {
    // macOS has no /proc. Windows has no ps either.
    const { status, stdout } = spawnSync('ps', ['-o', 'ppid=', '-o', 'args=', '-p', String(id)], {
      encoding: 'utf8',
    });
    const [parent = '0', ...args] = status === 0 ? stdout.trim().split(/\s+/) : [];
    return { parent: Number(parent), args };
  }
}
