import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

/** The folder of the project. */
export const ROOT = resolve(__dirname, '..', '..');

/** A file by its path from `ROOT`, with its text. */
export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** A piece of code in a page: a block between fences, with its language, or a span within a line. */
export interface Code {
  readonly language: string;
  readonly text: string;
}

/** All text files of the project, except those that `.gitignore` excludes. */
export function textFiles(): readonly TextFile[] {
  const ignored = readFileSync(join(ROOT, '.gitignore'), 'utf8').split('\n').filter(Boolean).map(pattern);
  const below = (directory: string): string[] =>
    readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
      const path = join(directory, entry.name);
      const places = [entry.name, `/${relative(ROOT, path)}`];
      if (entry.name === '.git' || ignored.some((rule) => places.some((place) => rule.test(place))))
        return [];
      return entry.isDirectory() ? below(path) : [path];
    });
  return below(ROOT)
    .sort()
    .map((path) => ({ path: relative(ROOT, path), text: readFileSync(path, 'utf8') }))
    .filter(({ text }) => !text.includes('\0'));
}

/** The Markdown pages, except those in test/golden. */
export function pages(): readonly TextFile[] {
  return textFiles().filter(({ path }) => path.endsWith('.md') && !path.startsWith('test/golden/'));
}

/**
 * Returns the files in which `find` finds something, each with the results, so that no file passes a test
 * with nothing to check.
 * @throws Error when no file matches, because the test would then check nothing
 */
export function having<T>(
  files: readonly TextFile[],
  find: (file: TextFile) => readonly T[],
): readonly { readonly path: string; readonly found: readonly T[] }[] {
  const some = files
    .map((file) => ({ path: file.path, found: find(file) }))
    .filter(({ found }) => found.length > 0);
  if (some.length === 0) throw new Error('no file has what this test is about');
  return some;
}

/** Fenced blocks and inline spans of a page, in their order. */
export function codeOf(page: string): readonly Code[] {
  return [...page.matchAll(/^ *```(\w*)\n([\s\S]*?)^ *```$|`([^`\n]+)`/gm)].map(
    ([, language = '', block, span = '']) => ({ language, text: block ?? span }),
  );
}

/** The text without its code. */
function proseOf(page: string): string {
  return page.replace(/^ *```\w*\n[\s\S]*?^ *```$|`[^`\n]+`/gm, '');
}

/** Lists the links and images of a page that lead to files of the project. */
export function linksOf({ text }: TextFile): string[] {
  return [...proseOf(text).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^(?:https?|mailto):/.test(target));
}

/** Reads the second-level sections of a page, by their headings. */
export function sectionsOf(page: string): ReadonlyMap<string, string> {
  const [, ...sections] = readFileSync(join(ROOT, page), 'utf8').split(/^## /m);
  return new Map(sections.map((text) => [text.slice(0, text.indexOf('\n')), text]));
}

/**
 * Reads the fenced blocks of one task in docs/operations.md.
 * @throws Error when the page has no such section
 */
export function stepsOf(task: string): readonly Code[] {
  const section = sectionsOf('docs/operations.md').get(task);
  if (section === undefined) throw new Error(`docs/operations.md has no section "${task}"`);
  return codeOf(section).filter(({ language }) => language !== '');
}

/** Lists the shell commands and the whole programs in a section of the tutorial, in their order. */
export function readTutorial(title: string): readonly string[] {
  return codeOf(sectionsOf('docs/tutorial.md').get(title) ?? '')
    .filter(({ language }) => language !== '')
    .flatMap(({ language, text }) => (language === 'sh' ? text.trim().split('\n') : text));
}

/** Returns the one complete program of a page. */
export function composingSnippet(page = 'README.md'): string {
  const blocks = codeOf(readFileSync(join(ROOT, page), 'utf8')).filter(({ language }) => language === 'ts');
  const [only, ...others] = blocks.filter(isApplication);
  if (only === undefined || others.length > 0) throw new Error(`${page} must show one application`);
  return only.text;
}

/** The README's application in `subnet`, with outputs in the place of its published port and its summary. */
export function readmeProgramIn(subnet: string): string {
  return composingSnippet()
    .replace('App, ', 'App, TerraformOutput, ')
    .replace("'messaging'", "'local'")
    .replace("{ removalPolicy: 'delete' }", `{ subnet: '${subnet}' }`)
    .replace(
      /^platform\.publish.*\n.*DeploySummary.*/m,
      `new TerraformOutput(stack, 'address', { value: pair.endpoint('amqp') });
      new TerraformOutput(stack, 'password', { value: mq.administratorPassword.value, sensitive: true });`,
    );
}

/** Reads the rows of all tables whose first column is `firstColumn`. Each row has its cells by column. */
export function rowsOf(page: string, firstColumn: string): Record<string, string>[] {
  const cellsOf = (line: string): string[] => line.split(/ *\| */).slice(1, -1);
  return (page.match(/(?:^\|.*\n)+/gm) ?? []).flatMap((table) => {
    const [columns = [], , ...rows] = table.trimEnd().split('\n').map(cellsOf);
    if (columns[0] !== firstColumn) return [];
    return rows.map((cells) => Object.fromEntries(columns.map((name, index) => [name, cells[index] ?? ''])));
  });
}

/** Reads the README's three commands that begin a project, with the tutorial's placeholder for a URL. */
export function firstCommands(): readonly [install: string, init: string, deploy: string] {
  const [block] = codeOf(readFileSync(join(ROOT, 'README.md'), 'utf8')).filter(
    ({ language }) => language === 'sh',
  );
  const text = block?.text.replace('"git+file://$OLDPWD"', 'git+URL-OF-THIS-REPOSITORY') ?? '';
  const [install, init, deploy, ...others] = text.match(/^np[mx] .*/gm) ?? [];
  if (install === undefined || init === undefined || deploy === undefined || others.length > 0)
    throw new Error(`the README must begin a project with three commands, got: ${text}`);
  return [install, init, deploy];
}

/** Whether a piece of code is a complete program. */
export function isApplication({ language, text }: Code): boolean {
  return language === 'ts' && text.startsWith('import ');
}

/**
 * Converts a line of `.gitignore` to a regular expression. The line is a file or folder name, or a path from
 * `ROOT`, and may have `*` within a name.
 */
function pattern(line: string): RegExp {
  const name = line.replace(/\/$/, '').replace(/[.+^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`^${name.replaceAll('*', '[^/]*')}$`);
}

/** The anchors of a page's headings, as GitHub generates them. */
export function anchorsOf(path: string): string[] {
  return [...readFileSync(path, 'utf8').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}
