// Implements the two rules that oxlint does not have.
/** @typedef {{ loc: { start: { line: number }, end: { line: number } } }} Located */
/** @typedef {{ report(problem: object): void, sourceCode: { lines: string[], getAllComments(): Located[] } }} Context */

const MOST_COLUMNS = 110;
const STRETCHED = "CallExpression[callee.name='stretched']";
/**
 * Places where a value is an asserted bound: a matcher's argument, a guarantee of the fault checker, or an
 * operand of a comparison.
 */
const PROMISES = [
  'CallExpression[callee.property.name=/^to[A-Z]/] > .arguments',
  'CallExpression[callee.name=/^expect(NoLoss|Served)$/] > .arguments',
  'Property[key.name=/^at(Most|Least)$/] > .value',
  'BinaryExpression[operator=/^[<>]/] > *',
].join(', ');

/** Maps the selector of each kind of weak assertion to the reason why it cannot fail. */
const WEAK = {
  "CallExpression[callee.property.name='toThrow'][callee.object.property.name='not'][arguments.length>0]":
    'it also passes when nothing is thrown: assert on the message from errorOf(action)',
  "CallExpression[callee.property.name=/^to(Contain|Match|Throw)$/] > Literal[value='']":
    'every string contains the empty string: name the expected text',
  'CallExpression > MemberExpression[property.name=/^toBe(Defined|Truthy|Falsy)$/]':
    'nearly every value passes: compare the content',
  "CallExpression[callee.object.name='Testing'][callee.property.name='synth'][arguments.length=1]":
    'it skips the validations: pass true',
  "CallExpression[callee.name='expect'] CallExpression[callee.property.name='parse'] > CallExpression[callee.property.name='stringify']":
    'a JSON round trip succeeds whatever the code does: compare the value',
  "CallExpression[callee.name='expect'] > CallExpression[callee.property.name='every']":
    'it is true of an empty list: compare what must be the same, or count as well',
  "CallExpression[callee.property.name='toMatchObject'] > ObjectExpression Property > Literal.value[regex]":
    'toMatchObject takes a regular expression for an empty object, which matches anything: use expect.stringMatching',
  "CallExpression[callee.property.name=/^toBeLessThan/] > MemberExpression > CallExpression[callee.name='expect'] > CallExpression[callee.property.name=/^(indexOf|lastIndexOf|search|findIndex)$/]":
    'it is -1 for what is missing: match both parts in their order',
  "ExpressionStatement > CallExpression[callee.name='expect']": 'it asserts nothing: add what is expected',
  "ExpressionStatement > AwaitExpression > CallExpression[callee.name='expect']":
    'it asserts nothing: add what is expected',
  "CatchClause CallExpression[callee.name='expect']":
    'it does not run when nothing is thrown: use toThrow, rejects or errorOf',
  [`:matches(${PROMISES}):matches(${STRETCHED}), :matches(${PROMISES}) ${STRETCHED}`]:
    'load must not relax a guarantee: use stretched only for timeouts',
};

/** Rejects long comment lines, which the formatter does not wrap. @param {Context} context */
function commentWidth({ sourceCode, report }) {
  return {
    Program() {
      for (const { loc } of sourceCode.getAllComments()) {
        const lines = sourceCode.lines.slice(loc.start.line - 1, loc.end.line);
        if (lines.some((line) => /^\s*(?:\/\/|\/?\*)/.test(line) && line.length > MOST_COLUMNS))
          report({ loc, message: `wrap the comment at ${MOST_COLUMNS} columns` });
      }
    },
  };
}

/** Rejects tests that cannot fail. @param {Context} context */
function weakAssertions({ report }) {
  return Object.fromEntries(
    Object.entries(WEAK).map(([selector, message]) => [
      selector,
      (/** @type {Located} */ node) => report({ node, message }),
    ]),
  );
}

export default {
  meta: { name: 'own' },
  rules: { 'comment-width': { create: commentWidth }, 'weak-assertions': { create: weakAssertions } },
};
