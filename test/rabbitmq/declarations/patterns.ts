import * as fc from 'fast-check';

/** Fragments of regular expressions, separated by spaces. */
const PIECES = String.raw`a z ü . * + ? | ^ $ ( ) (?: (?= (?! (?<= (?<! (?<n> (?> (?i) (?i:
  [ ] [^ - [:alpha:] [. [.] [= { } {2} {2,1} {0,900} {,3} {70000} , : = ! < > # / %{y}
  \ \. \- \_ \! \/ \] \d \w \b \B \1 \2 \8 \0 \x41 \u0041 \p{L} \Q \E \k<n> \c \v`.split(/\s+/);

/** Patterns built from these fragments. Most of them are invalid. */
export const anyPattern: fc.Arbitrary<string> = fc
  .array(fc.constantFrom(...PIECES, ' ', '${x}'), { minLength: 1, maxLength: 10 })
  .map((pieces) => pieces.join(''));

/** Whether these patterns compile depends on their compiled size. */
export const DEEP: readonly string[] = [
  '((((a{9}){9}){9}){9})',
  '('.repeat(100) + ')'.repeat(100),
  '(?:[a-z]x){0,600}',
  '[a-f]{1000}',
];

/** Patterns that both the broker and this library reject. */
export const BROKEN: readonly string[] = [
  '(',
  ')',
  'a(b',
  '[a',
  '*a',
  'a{3,2}',
  '[z-a]',
  '[~-\\!]',
  'a\\',
  '[]',
  '[^]a',
  '(?<=a+)b',
  '(a)\\2',
  '(?<n>a)|(?<n>b)',
];
