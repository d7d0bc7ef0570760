import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { LIBRARY_FOLDER } from '../folder';
import { ScriptSpec } from '../model/service';

const texts = new Map<string, string>();
let paths: ReadonlyMap<string, string> | undefined;

/** The shell script `<name>.sh` of the library, as it is installed on a node: without comments. */
export function nodeScript(name: string): ScriptSpec {
  return { name, text: textOf(`${name}.sh`) };
}

/** The Python script `<name>.py` of the library, as it is installed on a node: without comments. */
export function pythonScript(name: string): ScriptSpec {
  return { name, text: textOf(`${name}.py`) };
}

function textOf(file: string): string {
  let text = texts.get(file);
  if (text === undefined) {
    text = installedText(readFileSync(pathOf(file), 'utf8'));
    texts.set(file, text);
  }
  return text;
}

/** File names are unique in all folders: they are what scripts are called on a node. */
function pathOf(file: string): string {
  paths ??= new Map(
    readdirSync(LIBRARY_FOLDER, { recursive: true, encoding: 'utf8' }).map((path) => [basename(path), path]),
  );
  const path = paths.get(file);
  if (path === undefined) throw new Error(`there is no script ${file}`);
  return join(LIBRARY_FOLDER, path);
}

/**
 * `text` of a script as a node gets it: with the line ends that its shell knows, whatever the checkout or the package has,
 * and without comments and Python's docstrings, which are a sixth of the user data.
 */
export function installedText(text: string): string {
  const lines = text.split(/\r?\n/);
  return lines
    .filter((line, index) => index === 0 || !/^\s*#/.test(line))
    .join('\n')
    .replace(/^ *"""[^"]*"""\n/gm, '');
}
