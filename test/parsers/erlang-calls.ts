/** Finds the remote calls in Erlang code, also where that is a part of a shell script. */

const NAME = String.raw`[a-z]\w*`;
/** `module:function(` */
const DIRECT_CALL = new RegExp(String.raw`(?<![\w$:.-])(${NAME}):(${NAME})\(`, 'g');
/** `module, function, [`, as arguments of `erpc:call` or of a function that wraps it. */
const INDIRECT_CALL = new RegExp(
  String.raw`(?:[Cc]all|Ask)\((?:[^,\n]+, |element\(2, \w+\), )?(${NAME}), (${NAME}), \[`,
  'g',
);
/** `fun module:function/1` */
const REFERENCE = new RegExp(String.raw`\bfun (${NAME}:${NAME}/\d)`, 'g');
/** Type specifications name types as if they were functions. */
const SPECIFICATION = /^-(?:spec|type) [^]*?\.$/gm;
/** A reference such as `fun name/1` is one token, because it has no `end`. */
const TOKEN = /"(?:\\.|[^"\\])*"|<<|>>|\bfun [\w:]+\/\d|\w+|\S/g;
const OPENING = new Set(['(', '[', '{', '<<', 'fun', 'begin', 'case', 'if', 'receive', 'try']);
const CLOSING = new Set([')', ']', '}', '>>', 'end']);

/** Lists each call as `module:function/arity`. */
export function listCalls(source: string): readonly string[] {
  const code = source.replace(/^\s*%.*$/gm, '').replace(SPECIFICATION, '');
  const calls = [...code.matchAll(DIRECT_CALL), ...code.matchAll(INDIRECT_CALL)].map(
    ({ 0: text, 1: module, 2: name, index }) =>
      `${module}:${name}/${countArguments(code.slice(index + text.length))}`,
  );
  return [...calls, ...[...code.matchAll(REFERENCE)].map(([, call = '']) => call)];
}

/** @param code begins after the opening bracket */
function countArguments(code: string): number {
  let [depth, commas, isEmpty] = [0, 0, true];
  for (const [token] of code.matchAll(TOKEN)) {
    if (CLOSING.has(token) && depth-- === 0) break;
    if (OPENING.has(token)) depth++;
    if (token === ',' && depth === 0) commas++;
    isEmpty = false;
  }
  return isEmpty ? 0 : commas + 1;
}
