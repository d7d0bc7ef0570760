import { isDeepStrictEqual } from 'node:util';
import { ErrorSubject, ValidationError } from './errors';

/**
 * Reads the option `name`, which earlier releases called `formerName`.
 * @throws ValidationError when both are given and differ. The message has no value: a value may be a secret.
 */
export function renamedOption<
  Options,
  Name extends keyof Options & string,
  Former extends keyof Options & string,
>(subject: ErrorSubject, options: Options, name: Name, formerName: Former): Options[Name] | Options[Former] {
  const value = options[name];
  const former = options[formerName];
  if (value === undefined) return former;
  if (former === undefined || isDeepStrictEqual(value, former)) return value;
  throw new ValidationError(
    subject,
    `${formerName} is the former name of ${name}, got both with different values: leave ${formerName} out`,
  );
}

/**
 * Reads the CA certificates under either of their names.
 * @throws ValidationError when both are given and differ
 */
export function authorityIn(
  subject: ErrorSubject,
  options: Readonly<Partial<Record<'authority' | 'certificateAuthority', string | undefined>>>,
): string | undefined {
  return renamedOption(subject, options, 'authority', 'certificateAuthority');
}
