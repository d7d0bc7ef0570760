import { readdirSync, readFileSync } from 'node:fs';

/**
 * Ends process `root` and all that it has started by SIGKILL, and returns their commands. They stand still first, so that none
 * hears of the end of another, such as Terraform of the terminal that it runs in, and none starts one more.
 */
export function killTree(root: number): readonly string[] {
  const found = new Map<number, string>();
  for (let next = [root]; next.length > 0; next = childrenOf(found)) {
    for (const pid of next) {
      found.set(pid, commandOf(pid));
      signal(pid, 'SIGSTOP');
    }
  }
  for (const pid of found.keys()) signal(pid, 'SIGKILL');
  return [...found.values()];
}

/** Has the children of `parent` stand still whose command has `name` in it. */
export function haltChildren(parent: number, name: string): void {
  for (const pid of childrenOf(new Map([[parent, '']])))
    if (commandOf(pid).includes(name)) signal(pid, 'SIGSTOP');
}

/** Children of `parents` that are none of them. */
function childrenOf(parents: ReadonlyMap<number, string>): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => !parents.has(pid) && parents.has(parentOf(pid)));
}

/** Process id of the parent; 0 when `pid` has ended. */
function parentOf(pid: number): number {
  // The second field is the name of the program in brackets, which may have spaces and brackets.
  return Number(/^.*\) \S (\d+)/s.exec(read(pid, 'stat'))?.[1] ?? 0);
}

function commandOf(pid: number): string {
  return read(pid, 'cmdline').replaceAll('\0', ' ').trim();
}

function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** A process that has ended meanwhile needs none. */
function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
