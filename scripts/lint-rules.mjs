// Lends ESLint's `max-len` to oxlint, which reads lib several times as fast. The formatter wraps no comments.
import { builtinRules } from 'eslint/use-at-your-own-risk';

export default { meta: { name: 'width' }, rules: { 'max-len': builtinRules.get('max-len') } };
