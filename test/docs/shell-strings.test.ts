import ts from 'typescript';
import { textFiles } from './repository';

/** Patterns that identify a line as shell or Perl code. */
const CODE = [
  /\s(?:&&|\|\|)(?:\s|$)/,
  /\$\([a-z]|"\$[\w@{]|[<>]\/dev\/|2>&1/,
  /; (?:then|do)\b|^\s*(?:set -\w+|fi|done|esac)$/,
  /^\s*(?:cat|cd|chmod|cp|docker|echo|exec|ln|mkdir|mv|printf|rm|systemctl|touch) [-"'/$X]/,
  /\bmy [$@%]/,
];

/** Files whose strings may have such lines, and why. */
const ALLOWED: Readonly<Record<string, string>> = {
  'lib/command/bundle/bundle.ts': 'prints commands for the user to type',
};

/** Returns the text of a string, with X for each substitution. */
function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join('X');
}

/** Returns the lines of a string, or of an array whose strings are joined to a script. */
function linesOf(node: ts.Node): readonly string[] {
  if (!ts.isArrayLiteralExpression(node)) return textOf(node)?.trim().split('\n') ?? [];
  const texts = node.elements.flatMap((element) => textOf(element) ?? []);
  // The arguments of `sh -c` are not lines of a script.
  return texts.includes('-c') ? [] : texts;
}

/** Lists the first line of code of each multi-line script in a TypeScript source file. */
function scriptsIn(source: string): readonly string[] {
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    const lines = linesOf(node).filter((line) => !line.startsWith('#!'));
    const code = lines.find((line) => CODE.some((sign) => sign.test(line)));
    if (lines.length > 1 && code !== undefined) found.push(code.trim());
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('source.ts', source, ts.ScriptTarget.Latest));
  return found;
}

const library = textFiles().filter(({ path }) => path.startsWith('lib/'));

it.each([
  'const script = `set -eu\n  cd ${folder}`;',
  'run(`mkdir -p ${folder}\n  touch ${folder}/file`);',
  "run('cd /opt\\nls');",
  "run(['for name in a b; do', '  use $name', 'done'].join('\\n'));",
  'const perl = String.raw`\nuse strict;\nmy $id = shift;`;',
])('finds the script in %j', (source) => {
  expect(scriptsIn(source)).toHaveLength(1);
});

it.each([
  'run(`test -e ${path} && echo yes`);',
  "run(['sh', '-c', 'cat >\"$0\"', path]);",
  'say(`No host serves.\nDeploy again.`);',
])('accepts %j', (source) => {
  expect(scriptsIn(source)).toEqual([]);
});

it('has no script of several lines in a string: put it into agent/scripts, with its inputs as arguments', () => {
  const found = library
    .filter(({ path }) => path.endsWith('.ts'))
    .map(({ path, text }) => ({ path, scripts: scriptsIn(text) }))
    .filter(({ scripts }) => scripts.length > 0);
  expect(found.filter(({ path }) => !(path in ALLOWED))).toEqual([]);
  expect(found.map(({ path }) => path).sort()).toEqual(Object.keys(ALLOWED).sort());
});

it('begins each shell script with the line by which the test of ShellCheck finds it', () => {
  const scripts = library.filter(({ path }) => path.endsWith('.sh'));
  expect(scripts.filter(({ text }) => !/^#!.*\b(?:sh|bash)\n/.test(text)).map(({ path }) => path)).toEqual(
    [],
  );
});

it('gives each script a name of its own, since it is read by that', () => {
  const names = library.flatMap(
    ({ path }) => /\/(?:node|boot|scripts)\/([^/]+\.(?:sh|pl|py))$/.exec(path)?.[1] ?? [],
  );
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

it('installs no pipe, which the Rust coreutils cannot do over an existing file', () => {
  const installers = library.filter(({ text }) => /\binstall .*(?:\/dev\/stdin|\/dev\/fd\/|<\()/.test(text));
  // This one removes the file first, as test/parsers/rust-coreutils.test.ts shows.
  expect(installers.map(({ path }) => path)).toEqual(['lib/rabbitmq/node/rabbitmq-generation.sh']);
});
