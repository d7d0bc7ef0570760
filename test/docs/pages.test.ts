import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { createApp } from '../../stacks/app';
import { anchorsOf, codeOf, having, linksOf, pages, ROOT, rowsOf, TextFile, textFiles } from './repository';

/** The built-in commands of npm. */
const NPM_COMMANDS = ['ci', 'config', 'init', 'install', 'pack', 'pkg', 'publish'];
const CDKTF_COMMANDS = ['get', 'list', 'synth', 'diff', 'deploy', 'output', 'destroy'];

interface Package {
  readonly name: string;
  readonly scripts?: Record<string, string>;
}

const packages = ['.', 'providers/alicloud', 'simulator'].map(
  (folder) => JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8')) as Package,
);
/** Returns the npm scripts of the named workspace, or those of the project. */
const scriptsOf = (workspace?: string): Record<string, string> =>
  packages.find(({ name }, index) => (workspace === undefined ? index === 0 : name === workspace))?.scripts ??
  {};

const sources = textFiles()
  .filter(({ path }) => !path.endsWith('.md') && !path.startsWith('test/docs/'))
  .map(({ text }) => text)
  .join('\n');

const stacks = createApp({ BROKERS_DEPRECATED: '1' }).node.children.map(({ node }) => node.id);

/** Returns whether the file and the anchor of a link in `page` exist. */
function leadsSomewhere(page: string, target: string): boolean {
  const [file = '', anchor] = target.split('#');
  const linked = file === '' ? join(ROOT, page) : join(ROOT, dirname(page), file);
  return existsSync(linked) && (anchor === undefined || anchorsOf(linked).includes(anchor));
}

/** Lists the paths of repository files and folders that a page mentions as code. */
const namedPathsOf = ({ text }: TextFile): string[] =>
  codeOf(text)
    .filter(({ language }) => language === '')
    .map((code) => code.text)
    .filter((code) =>
      /^(?:lib|test|stacks|scripts|images|docs|examples|bench|providers|simulator|\.ci)(?:\/[\w./-]*)?$/.test(
        code,
      ),
    );

/** Lists the matches of `pattern` in the code of a page, except in TypeScript code. */
const commandsOf =
  (pattern: RegExp) =>
  ({ text }: TextFile): RegExpExecArray[] =>
    codeOf(text)
      .filter(({ language }) => language !== 'ts')
      .flatMap((code) => [...code.text.matchAll(pattern)]);

describe('a page', () => {
  it.each(having(pages(), linksOf))('links only to what exists: $path', ({ path, found }) => {
    expect(found.filter((target) => !leadsSomewhere(path, target))).toEqual([]);
  });

  it.each(having(pages(), namedPathsOf))('names only files and folders that exist: $path', ({ found }) => {
    expect(found.filter((named) => !existsSync(join(ROOT, normalize(named))))).toEqual([]);
  });

  it.each(having(pages(), commandsOf(/(?:^|npx |npm run )cdktf (?:-- )?([a-z]+)(?: ([a-z][\w-]*))?/gm)))(
    'names only stacks and commands that exist: $path',
    ({ found }) => {
      for (const [command, verb, stack] of found) {
        expect(CDKTF_COMMANDS, command).toContain(verb);
        if (stack !== undefined) expect(stacks, command).toContain(stack);
      }
    },
  );

  // The changelog also names the variables that were removed.
  const manual = pages().filter(({ path }) => path !== 'CHANGELOG.md');

  it.each(
    having(manual, ({ text }) =>
      codeOf(text).flatMap((code) => [...code.text.matchAll(/\b(BROKERS_[A-Z_]*[A-Z])\b(?:=(\S+))?/g)]),
    ),
  )('names only variables that something reads: $path', ({ found }) => {
    for (const [, name = '', value = ''] of found) {
      if (name.startsWith('BROKERS_PROD_')) expect(() => createApp({ [name]: value }), name).not.toThrow();
      else expect(sources).toMatch(new RegExp(`\\b${name}\\b`));
    }
  });
});

describe('the manual', () => {
  it('has every page and section that a source names', () => {
    const named =
      sources.match(/(?<=node_modules\/cdktf-brokers\/|[^\w/])docs\/[\w/-]+(?:\.\w+)?(?:#[\w-]+)?/g) ?? [];
    // One of them is printed with the path of the installed package.
    expect(named).toEqual(expect.arrayContaining(['docs/figures.md', 'docs/monitoring.md#heartbeat']));
    expect(named.filter((target) => !leadsSomewhere('README.md', target))).toEqual([]);
  });

  it('has the pages that the files of a released init name', () => {
    const named = ['environments', 'images', 'network', 'yaml-reference'].map((name) => `docs/${name}.md`);
    expect(named.filter((target) => !leadsSomewhere('README.md', target))).toEqual([]);
  });

  it('has each page in a table of contents', () => {
    const listed = pages()
      .filter(({ path }) => ['docs/README.md', 'docs/zh-CN/README.md', 'CONTRIBUTING.md'].includes(path))
      .flatMap((page) => linksOf(page).map((link) => join(dirname(page.path), link)));
    const unlisted = pages().filter(({ path }) => path.startsWith('docs/') && !listed.includes(path));
    expect(unlisted.map(({ path }) => path)).toEqual([]);
  });

  it('explains only messages that the library prints', () => {
    const library = textFiles().filter(({ path }) => path.startsWith('lib/'));
    const rows = rowsOf(readFileSync(join(ROOT, 'docs/troubleshooting.md'), 'utf8'), 'Message');
    const messages = rows.flatMap((row) => codeOf(row['Message'] ?? '')).map(({ text }) => text);
    expect(messages.length).toBeGreaterThan(10);
    expect(messages.filter((message) => !library.some(({ text }) => text.includes(message)))).toEqual([]);
  });
});

it("an environment's variable that nothing reads is reported", () => {
  expect(() => createApp({ BROKERS_PROD_NODEZ: '3' })).toThrow('BROKERS_PROD_NODEZ');
});

describe('npm commands', () => {
  it.each(
    having(textFiles(), ({ text }) => [
      ...text.matchAll(/\bnpm run (?:--silent )?([a-z][a-z:-]*)(?: -w ([@\w/-]+))?/g),
    ]),
  )('of $path are in package.json', ({ found }) => {
    const unknown = found.filter(([, name = '', workspace]) => scriptsOf(workspace)[name] === undefined);
    expect(unknown.map(([command]) => command)).toEqual([]);
  });

  it.each(
    having(pages(), ({ text }) =>
      codeOf(text)
        .flatMap((code) => [
          ...code.text.matchAll(/\bnpm run (?:--silent )?(?!cdktf\b)([a-z][a-z:-]*) -- ([^\n]*)/g),
        ])
        .flatMap(([command, name = '', options = '']) =>
          [...options.matchAll(/--[a-z-]+/g)].map(([option]) => ({ command, name, option })),
        ),
    ),
  )('of $path have the options that the page shows', ({ found }) => {
    for (const { command, name, option } of found) {
      const [script = ''] = /scripts\/\S+/.exec(scriptsOf()[name] ?? '') ?? [];
      const help = script === '' ? '' : readFileSync(join(ROOT, script), 'utf8');
      expect(help, command).toContain(`  ${option} `);
    }
  });

  // The help texts are prose in code blocks.
  const written = pages().filter(({ path }) => path !== 'docs/commands.md');

  it.each(having(written, commandsOf(/\bnpm (?:--silent )?(?!run\b)([a-z]+)/g)))(
    'of $path are known to npm',
    ({ found }) => {
      const known = [...NPM_COMMANDS, ...Object.keys(scriptsOf()).filter((name) => name === 'test')];
      expect(found.map(([, name = '']) => name).filter((name) => !known.includes(name))).toEqual([]);
    },
  );
});
