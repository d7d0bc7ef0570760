// A Mac's shell is an interactive zsh, which reads some text differently from the sh that runs our tests.
import { codeOf, having, pages } from './repository';

const SINGLE_QUOTED = String.raw`\\.|'[^']*'`;
const DOUBLE_QUOTED = String.raw`"(?:\\.|[^"\\])*"`;
const QUOTED = new RegExp(`${SINGLE_QUOTED}|${DOUBLE_QUOTED}`, 'gs');

const OUTSIDE_OF_QUOTES = {
  'a comment, which zsh passes as arguments': /(^|\s)#/,
  'a pattern, which fails in zsh unless a file matches': /(?<!\$)[?[]|(^|[\s=])[^\s/]*\*/,
  'a placeholder, which is a redirection': /<[\w-]+>/,
  'a word that zsh replaces with the path of a program': /\s=\w/,
  'an option that ends the terminal at the first error': /\bset -\w*e/,
};
const OUTSIDE_OF_SINGLE_QUOTES = {
  'an exclamation mark, which expands the history': /![^\s=(]/,
  'a subscript or modifier of zsh': /\$\w+(\[|:[a-zA-Z])/,
};

function findPasteProblems(block: string): readonly string[] {
  const bare = block.replace(QUOTED, '_');
  const expanded = block.replace(QUOTED, (text) => (text.startsWith('"') ? text : '_'));
  return [
    ...Object.entries(OUTSIDE_OF_QUOTES).filter(([, pattern]) => pattern.test(bare)),
    ...Object.entries(OUTSIDE_OF_SINGLE_QUOTES).filter(([, pattern]) => pattern.test(expanded)),
  ].map(([problem]) => `${problem}:\n${block}`);
}

it.each([
  'npx cdktf deploy # ends when healthy',
  '# first\nnpx cdktf deploy',
  'npx cdktf deploy *',
  'curl http://host/?a=1',
  'terraform apply -replace=node[0]',
  'aliyun --key <key>',
  'echo "hello!world"',
  'echo "$HOST:port"',
  'set -eu',
])('%j cannot be pasted', (block) => {
  expect(findPasteProblems(block)).toHaveLength(1);
});

it.each(
  having(pages(), ({ text }) => codeOf(text).filter(({ language }) => /^(ba|z|)sh(ell)?$/.test(language))),
)('the shell blocks of $path can be pasted into zsh', ({ found }) => {
  expect(found.flatMap(({ text }) => findPasteProblems(text))).toEqual([]);
});
