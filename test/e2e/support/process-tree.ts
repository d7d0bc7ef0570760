import { readdirSync, readFileSync } from 'node:fs';

/**
 * Kills process `root` and all its descendants with SIGKILL, and returns their command lines. All are stopped
 * with SIGSTOP first, so that none can start another process or react to the death of another one (as
 * Terraform would to that of its terminal).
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

/** Lists `root` and all its descendants. */
export function listTree(root: number): readonly number[] {
  return [root, ...childrenOf(new Map([[root, '']])).flatMap(listTree)];
}

/** Sends SIGSTOP to the children of `parent` whose command line contains `name`. */
export function haltChildren(parent: number, name: string): void {
  for (const pid of childrenOf(new Map([[parent, '']])))
    if (commandOf(pid).includes(name)) signal(pid, 'SIGSTOP');
}

/** Children of `parents` that are not themselves in `parents`. */
function childrenOf(parents: ReadonlyMap<number, string>): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => !parents.has(pid) && parents.has(parentOf(pid)));
}

/** Process id of the parent; 0 when `pid` has ended. */
function parentOf(pid: number): number {
  // The second field is the program name in parentheses, and may itself contain spaces and parentheses.
  return Number(/^.*\) \S (\d+)/s.exec(read(pid, 'stat'))?.[1] ?? 0);
}

/** Is empty for a process that has exited. */
export function commandOf(pid: number): string {
  return read(pid, 'cmdline').replaceAll('\0', ' ').trim();
}

function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** Sends a signal, and ignores a process that has already exited. */
function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
