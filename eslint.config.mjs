import tseslint from 'typescript-eslint';

const STRETCHED = "CallExpression[callee.name='stretched']";
/** Places where a value is a bound: the argument of a matcher, a promise of the checker, or a side of a comparison. */
const PROMISES = [
  'CallExpression[callee.property.name=/^to[A-Z]/] > .arguments',
  'CallExpression[callee.name=/^expect(NoLoss|Served)$/] > .arguments',
  'Property[key.name=/^at(Most|Least)$/] > .value',
  'BinaryExpression[operator=/^[<>]/] > *',
].join(', ');

// One rule, which .oxlintrc.json cannot express; all others are there.
export default [
  { ignores: ['*', '!test/', '!simulator/'] },
  {
    // Kinds of tests that cannot fail.
    files: ['test/**/*.ts', 'simulator/test/**/*.ts'],
    languageOptions: { parser: tseslint.parser },
    // So that its rules are known where a line is exempt from one of them.
    plugins: { '@typescript-eslint': tseslint.plugin },
    linterOptions: { reportUnusedDisableDirectives: 'off' },
    rules: {
      'no-restricted-syntax': [
        'error',
        ...Object.entries({
          "CallExpression[callee.property.name='toThrow'][callee.object.property.name='not'][arguments.length>0]":
            'it passes when nothing is refused: hold refusalOf(action) against what it must not say',
          "CallExpression[callee.property.name=/^to(Contain|Match|Throw)$/] > Literal[value='']":
            'every text has the empty one: name what is to be there',
          'CallExpression > MemberExpression[property.name=/^toBe(Defined|Truthy|Falsy)$/]':
            'nearly everything is: compare the content',
          "CallExpression[callee.object.name='Testing'][callee.property.name='synth'][arguments.length=1]":
            'it leaves the validations out: pass true',
          "CallExpression[callee.name='expect'] CallExpression[callee.property.name='parse'] > CallExpression[callee.property.name='stringify']":
            'JSON comes back as it was whatever the code does: compare the value',
          "CallExpression[callee.name='expect'] > CallExpression[callee.property.name='every']":
            'it is true of an empty list: compare what must be the same, or count as well',
          "ExpressionStatement > CallExpression[callee.name='expect']":
            'it asserts nothing: add what is expected',
          "ExpressionStatement > AwaitExpression > CallExpression[callee.name='expect']":
            'it asserts nothing: add what is expected',
          "CatchClause CallExpression[callee.name='expect']":
            'it does not run when nothing is thrown: use toThrow, rejects or refusalOf',
          [`:matches(${PROMISES}):matches(${STRETCHED}), :matches(${PROMISES}) ${STRETCHED}`]:
            'load must not relax a promise: stretched is for time-outs only',
        }).map(([selector, message]) => ({ selector, message })),
      ],
    },
  },
];
