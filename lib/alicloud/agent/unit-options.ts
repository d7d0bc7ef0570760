import { DATA_DIRECTORY } from '../../core/node/machine-folders';

/** Differs, beside the image, where there is no unit yet. */
export const NEW_UNIT = 'new';

/**
 * Names of the options of `docker run` by which two units differ, e.g. `memory`; `image` and `unit` for what else does. None for another
 * order of the starts alone, which asks for no start.
 */
export function differingOptions(before: string, after: string): readonly string[] {
  if (before === '') return [NEW_UNIT, 'image'];
  const [one, other] = [optionsOf(before), optionsOf(after)];
  const names = new Set([...one.keys(), ...other.keys()]);
  const differing = [...names].filter((name) => one.get(name) !== other.get(name));
  if (differing.length > 0) return differing;
  return withoutOrder(before) === withoutOrder(after) ? [] : ['unit'];
}

function withoutOrder(unit: string): string {
  return unit.replace(/^After=.*\n/m, '');
}

function optionsOf(unit: string): ReadonlyMap<string, string> {
  const line = /^ExecStart=.* run (.*)$/m.exec(unit)?.[1] ?? '';
  const words = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? [];
  const options = new Map<string, string>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    if (!word.startsWith('--')) {
      // The first word that belongs to no option.
      options.set('image', word);
      options.set('command', words.slice(at + 1).join(' '));
      break;
    }
    const name = word.slice(2);
    const hasValue = !['rm', 'init'].includes(name);
    options.set(name, `${options.get(name) ?? ''} ${hasValue ? (words[at + 1] ?? '') : ''}`);
    if (hasValue) at++;
  }
  return options;
}

/** Folder of the machine with data that a container has had, and would have elsewhere; undefined where there is none. */
export function movedData(before: string, after: string): string | undefined {
  const [had, has] = [volumesOf(before), volumesOf(after)];
  const moved = [...had].find(([path, folder]) => has.has(path) && has.get(path) !== folder);
  return moved?.[1];
}

/** Folders of a unit's data by the container's path of each. */
function volumesOf(unit: string): ReadonlyMap<string, string> {
  const volumes = optionsOf(unit).get('volume')?.trim().split(' ') ?? [];
  const pairs = volumes.map((volume) => volume.split(':', 2) as [string, string]);
  return new Map(
    pairs.filter(([folder]) => folder.startsWith(DATA_DIRECTORY)).map(([folder, path]) => [path, folder]),
  );
}
