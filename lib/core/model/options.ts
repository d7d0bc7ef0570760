import { ErrorSubject, ValidationError } from './errors';
import { nearest } from './nearest';
import { isOfKind, kindOf, OptionKind, REQUIRED_OBJECT } from './option-kinds';

/** Names of members; of all alternatives where `Options` is a union. */
type NameOf<Options> = Options extends unknown ? keyof Options & string : never;

/**
 * Names of all options of `Options`. Beside a name stands an `OptionKind`, or anything else where the value is checked by
 * whoever reads it. A list that lacks a name, or has one that is none, does not compile, so it cannot be out of date.
 */
export type OptionNames<Options> = Readonly<Record<NameOf<Options>, unknown>>;

/**
 * Checks that whoever passes `options` without a compiler spelt them as we do, and gave values of their kinds. A member that
 * is `undefined` is left out. A subclass may take options of its own and pass all of them on: its parent does not check those.
 * @param within the option that they are the members of, e.g. `statistics`
 * @throws ValidationError for a name that is none of `names`, with the nearest one; for a value of another kind
 */
export function assertOptions<Options extends object>(
  subject: ErrorSubject,
  options: Options | undefined,
  names: OptionNames<Options>,
  within = '',
): void {
  const prefix = within === '' ? '' : `${within}.`;
  const given: unknown = options;
  if (within !== '' && (given === undefined || given === null)) return;
  assertKind(subject, within === '' ? 'options' : within, REQUIRED_OBJECT, given);
  const members = given as Readonly<Record<string, unknown>>;
  for (const [name, value] of Object.entries(members)) {
    if (value === undefined || Object.hasOwn(names, name)) continue;
    const known = Object.keys(names);
    const meant = nearest(name, known);
    const way =
      meant === undefined
        ? `leave it out, or use one of ${known.join(', ')}`
        : `did you mean ${prefix}${meant}?`;
    throw new ValidationError(subject, `there is no such option, got "${prefix}${name}": ${way}`);
  }
  for (const [name, kind] of Object.entries(names)) {
    if (isOptionKind(kind)) assertKind(subject, `${prefix}${name}`, kind, members[name]);
  }
}

function isOptionKind(kind: unknown): kind is OptionKind {
  return typeof kind === 'object' && kind !== null && 'matches' in kind;
}

/** @throws ValidationError for a value of another kind, and for none where the kind asks for one */
export function assertKind(subject: ErrorSubject, option: string, kind: OptionKind, value: unknown): void {
  if ((value === undefined && !kind.required) || isOfKind(kind, value)) return;
  throw new ValidationError(subject, `${option} must be ${kind.what}, got ${kindOf(value)}`);
}

/**
 * `options`, with `defaults` for what they leave out. A member that is `undefined` counts as left out, which whoever passes
 * optional settings on may write.
 */
export function withDefaults<Defaults extends object, Options extends object>(
  defaults: Defaults,
  options: Options | undefined,
): Defaults & Options {
  const given = Object.entries(options ?? {}).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(given) } as Defaults & Options;
}

/** `members` without those that are undefined, to be spread where a member must be there or be left out. */
export function defined<Members extends object>(
  members: Members,
): { readonly [Name in keyof Members]?: Exclude<Members[Name], undefined> } {
  const given = Object.entries(members).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as { [Name in keyof Members]?: Exclude<Members[Name], undefined> };
}
