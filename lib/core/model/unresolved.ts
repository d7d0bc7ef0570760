/** Marks a cdktf token: `$` in a string, `#` in the only element of a list, `&` in the only key of a map. */
const TOKEN_MARKER = /[$#&]\{TfToken\[/;
/** cdktf encodes the token of a number as a number near -1.9e289. */
const NUMBER_TOKENS_BELOW = -1e280;

/**
 * Returns whether `value` is or contains a token, whose value is known only when the stack is applied.
 * Stands in for `Token.isUnresolved` everywhere, since pure code does not import cdktf.
 */
export function isUnresolved(value: unknown): boolean {
  if (typeof value === 'string') return TOKEN_MARKER.test(value);
  if (typeof value === 'number') return Number.isFinite(value) && value < NUMBER_TOKENS_BELOW;
  if (typeof value !== 'object' || value === null) return false;
  if ('resolve' in value && typeof value.resolve === 'function') return true;
  return (Array.isArray(value) ? value : Object.keys(value)).some(isUnresolved);
}

/** Returns whether Terraform evaluates a part of the unescaped `text`: a token or a written `${var.name}`. */
export function hasExpression(text: string): boolean {
  return text.includes('${') || isUnresolved(text);
}

/** Describes `value` for an error message, where the code of a token would say nothing. */
export function describeValue(value: string | number): string {
  const unknown = isUnresolved(value) || hasExpression(String(value));
  return unknown ? 'a Terraform expression, which is not known at synth' : String(value);
}
