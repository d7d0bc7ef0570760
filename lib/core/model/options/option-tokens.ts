/** Rejects the tokens that no code could use, whichever option they are given for. */
import { ErrorSubject, ValidationError } from '../errors';
import { FLAG, INSTANCE, LIST, OBJECT, OBJECT_LIST, OptionKind, TEXT } from './option-kinds';
import { isCollectionToken, isResolvable, isToken, UNKNOWN_VALUE } from './unresolved';

/** String options that also work with an untyped token, such as `variable.value`. */
const UNTYPED_TEXTS = [
  ...['accountId', 'address', 'bucket', 'cidr', 'email', 'endpoint', 'externalId', 'kmsKeyId'],
  ...['name', 'phone', 'prefix', 'ramRole', 'region', 'roleArn', 'routeTableId', 'server', 'serverName'],
  ...['sessionName', 'specification', 'toAccountId'],
];

/** @throws ValidationError if one of `options` is a token */
export function assertKnown(subject: ErrorSubject, options: Readonly<Record<string, unknown>>): void {
  for (const [option, value] of Object.entries(options)) {
    if (isToken(value))
      throw new ValidationError(subject, `${option} must be a literal value, got ${UNKNOWN_VALUE}`);
  }
}

/** @throws ValidationError if one of `options` is an untyped token, which cannot be written into a file */
export function assertTyped(subject: ErrorSubject, options: Readonly<Record<string, unknown>>): void {
  for (const [option, value] of Object.entries(options)) {
    if (!isResolvable(value)) continue;
    throw new ValidationError(
      subject,
      `${option} must be a string, got a token whose type is not known at synth: pass a literal string, or variable.stringValue`,
    );
  }
}

/** Returns `names` with the flag `option` accepting a token, because it is only passed on to Terraform. */
export function withTokenFlag<Names extends object>(names: Names, option: keyof Names): Names {
  const matches = (value: unknown): boolean => FLAG.matches(value) || isResolvable(value);
  return { ...names, [option]: { ...FLAG, matches } };
}

/**
 * Checks the tokens of an option. The code that reads a string, a number or an entry decides about those.
 * @throws ValidationError for a token in place of a flag, a whole list or map, or an object
 */
export function assertUsableToken(
  subject: ErrorSubject,
  option: string,
  kind: OptionKind,
  value: unknown,
): void {
  const name = option.slice(option.lastIndexOf('.') + 1);
  if (kind.matches === TEXT.matches) {
    if (!UNTYPED_TEXTS.includes(name)) assertTyped(subject, { [option]: value });
    return;
  }
  // The provider takes a whole map of tags.
  if (name === 'tags' && kind.matches === OBJECT.matches && isCollectionToken(value)) return;
  const isLiteralOnly = [LIST, OBJECT, OBJECT_LIST, INSTANCE].some(({ matches }) => matches === kind.matches);
  const isUnusable = isToken(value)
    ? isLiteralOnly || !kind.matches(value)
    : kind.matches === OBJECT_LIST.matches && Array.isArray(value) && value.some(isToken);
  if (isUnusable) throw new ValidationError(subject, `${option} must be ${kind.what}, got ${UNKNOWN_VALUE}`);
}
