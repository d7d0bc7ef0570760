import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Commands of cdktf that plan, with their aliases. */
const PLANNING = ['diff', 'plan', 'deploy', 'apply', 'destroy'];
/** cdktf starts the app through a shell, which may start it through npm and another shell. */
const MOST_GENERATIONS = 5;

/**
 * Finds the words after `diff`, `deploy` or `destroy` in the cdktf command that started this app.
 * cdktf tells an app nothing of the stacks that it was asked for.
 * @returns undefined for another command, and where the system does not show the command
 */
export function plannedWords(variables: NodeJS.ProcessEnv): readonly string[] | undefined {
  if (variables['CDKTF_CONTEXT_JSON'] === undefined) return undefined;
  let id = process.ppid;
  for (let generation = 0; generation < MOST_GENERATIONS && id > 1; generation += 1) {
    const { parent, words } = processOf(id);
    const program = words.slice(0, 3).findIndex((word) => /(^|\/)cdkt[fn](\.js)?$/.test(word));
    if (program >= 0)
      return PLANNING.includes(words[program + 1] ?? '') ? words.slice(program + 2) : undefined;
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
