/** Compares the regular expressions of permissions, as rabbitmq_patterns.erl does. */

/** Stands for any character, since no pattern names it. */
const FILLER = '\u0001';
const MAX_NAME_BYTES = 255;
const MAX_EXAMPLES = 10_000;
const TOKEN = /\\\W|\(\?:|\.[*+]|./gs;
const NEGATION = /\[\^|\(\?<?!|\\[A-Z]/;
const [ANY, START, END] = [Symbol('any string'), Symbol('start'), Symbol('end')];
const SPECIAL_TOKENS = new Map<string, Example>([
  ['^', [START]],
  ['$', [END]],
  ['.', [FILLER]],
  ['.*', [ANY]],
  ['.+', [FILLER, ANY]],
]);

/** One way to match a pattern. */
type Example = readonly (string | symbol)[];

/** Returns a pattern that allows only what both allow. It is one of the two if that can be shown. */
export function intersectPatterns(running: string, declared: string): string {
  if (covers(running, declared)) return declared;
  const suffix = `(?=.*(?:${declared}))`;
  const both = `^(?=.*(?:${running}))${suffix}`;
  return covers(declared, running) || running.endsWith(suffix) || tryCompile(both) === undefined
    ? running
    : both;
}

/** Returns true only if `wide` is known to match every name that `narrow` matches. */
function covers(wide: string, narrow: string): boolean {
  if ([wide, '', '^$'].includes(narrow)) return true;
  // A broker reads an empty pattern as `^$`.
  if (wide === '') return false;
  if (wide.startsWith(`${narrow}|`) || wide.endsWith(`|${narrow}`)) return true;
  return matchesExamples(wide, '.*') || matchesExamples(wide, narrow);
}

/** A pattern with a negation may match the filler, and still exclude other characters. */
function matchesExamples(wide: string, narrow: string): boolean {
  const [compiled, hasNegation] = [tryCompile(wide), NEGATION.test(wide)];
  const tokens = [...(narrow.match(TOKEN) ?? [])];
  const examples = parse(tokens);
  if (compiled === undefined || examples === undefined || tokens.length > 0) return false;
  return examples
    .flatMap(listNames)
    .every((name) => compiled.test(name) && !(hasNegation && name.includes(FILLER)));
}

/** Takes `tokens` up to a closing parenthesis. Reads only text, anchors, alternatives, groups and dots. */
function parse(tokens: string[]): readonly Example[] | undefined {
  const finished: Example[] = [];
  let examples: readonly Example[] = [[]];
  while (tokens.length > 0 && tokens[0] !== ')') {
    const token = tokens.shift() ?? '';
    if (token === '|') {
      finished.push(...examples);
      examples = [[]];
      continue;
    }
    const inner = token.startsWith('(') ? parseGroup(tokens) : readToken(token);
    if (inner === undefined || examples.length * inner.length > MAX_EXAMPLES) return undefined;
    examples = examples.flatMap((before) => inner.map((each) => [...before, ...each]));
  }
  return [...finished, ...examples];
}

function parseGroup(tokens: string[]): readonly Example[] | undefined {
  const examples = parse(tokens);
  return tokens.shift() === ')' ? examples : undefined;
}

function readToken(token: string): readonly Example[] | undefined {
  return /^[\\*+?[{]$/.test(token) ? undefined : [SPECIAL_TOKENS.get(token) ?? [token.slice(-1)]];
}

/** No queue or exchange has an empty name in a permission check. */
function listNames(example: Example): readonly string[] {
  const parts = [example.includes(START) ? '' : ANY, ...example, example.includes(END) ? '' : ANY];
  const write = (part: string | symbol, count: number): string =>
    typeof part === 'string' ? part : FILLER.repeat(part === ANY ? count : 0);
  return [0, 1, MAX_NAME_BYTES]
    .map((count) => parts.map((part) => write(part, count)).join(''))
    .filter((name) => name !== '');
}

function tryCompile(pattern: string): RegExp | undefined {
  try {
    return new RegExp(pattern);
  } catch {
    return undefined;
  }
}
