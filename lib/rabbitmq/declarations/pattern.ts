import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertNoPlaceholder } from '../../core/model/secrets/secret';
import { compactPattern } from '../../core/model/text/compact-pattern';
import { exactPattern } from '../../core/model/text/regular-expression';
import { OPTIONS } from '../options.generated';
import { limitBacktracking } from './backtracking';
import { assertEntityName, assertKnownText } from './entity-name';

/**
 * Limit of a pattern's length times its repetition bounds. The broker's PCRE compiles a pattern to at most 64
 * KiB. A character takes up to nine bytes, and each repetition is a copy.
 */
export const MAX_COMPILED_CHARACTERS = 7000;
/** RabbitMQ 4.3 rejects a longer pattern; see `rabbit_re` in rabbitmq-server. */
export const MAX_PATTERN_BYTES = 1024;
/** The one inline option that is read here: it makes PCRE ignore case. */
const IGNORE_CASE = /^\(\?i\)/;
/** Inline options, atomic groups, possessive quantifiers, POSIX classes and escapes that only PCRE has. */
const PCRE_ONLY_SYNTAX = /\(\?[a-zP>#-]|[*+?}]\+|\[\[:|\\[AzZQpPhx]/;
/** PCRE rejects more than 250 groups within each other. */
const MAX_GROUPS = 100;
/** Letters and digits that mean the same after a backslash in PCRE and in JavaScript. */
const SHARED_ESCAPES = /^[dDwWsSbBnrtf1-9]$/;

/** Literal names of queues and exchanges. No character has a special meaning. */
export interface ExactNames {
  /** At least one. */
  readonly names: readonly string[];
}

/** Chooses queues and exchanges by a regular expression, or by name: `{ names: ['jobs.v1'] }`. */
export type NamePattern = string | ExactNames;

/**
 * Returns the regular expression that the broker gets.
 * @throws ValidationError as `assertPattern` does, and for names that are bad or known only at apply
 */
export function patternText(subject: ErrorSubject, what: string, pattern: NamePattern): string {
  if (typeof pattern === 'string') {
    assertPattern(subject, what, pattern);
    return pattern;
  }
  assertOptions(subject, pattern, OPTIONS.ExactNames, what);
  const given: Partial<ExactNames> = { ...pattern };
  const names = Array.isArray(given.names) ? (given.names as readonly string[]) : [];
  if (names.length === 0) {
    throw new ValidationError(
      subject,
      `${what} must be a regular expression or { names } with at least one, got ${JSON.stringify(pattern)}: name a queue or exchange`,
    );
  }
  for (const name of names) {
    assertEntityName(subject, `${what}.names`, name);
    assertKnownText(subject, `${what}.names`, name, 'its special characters must be escaped');
  }
  return patternOfNames(names);
}

/**
 * Returns a pattern for exactly these names. It lists them if a broker takes that, and is compact otherwise.
 * @param room the bytes that it may have
 */
export function patternOfNames(names: readonly string[], room = MAX_PATTERN_BYTES): string {
  const listed = exactPattern(names);
  return Buffer.byteLength(listed) <= room ? listed : compactPattern(names);
}

/**
 * Checks a regular expression of a policy or a permission. Accepts the syntax that PCRE and JavaScript read
 * alike, which covers nearly all patterns. Rejects:
 * - inline options such as `(?i)`, atomic groups and possessive quantifiers
 * - POSIX classes, `\p`, `\u` and `\Q`
 * - lookbehind of variable length
 * - a literal `{`, `}` or `]` without a backslash
 * @param what names the pattern in the error, e.g. `pattern`
 * @throws ValidationError with the reason
 */
export function assertPattern(subject: ErrorSubject, what: string, pattern: string): void {
  assertNoPlaceholder(subject, pattern);
  if (isUnresolved(pattern)) return;
  const problem = patternProblem(pattern);
  if (problem !== undefined) {
    throw new ValidationError(
      subject,
      `${what} must be a regular expression that PCRE and JavaScript read alike, got ${JSON.stringify(pattern)}: ${problem}`,
    );
  }
}

/** Returns why `pattern` is rejected. Returns undefined for an accepted pattern. */
export function patternProblem(pattern: string): string | undefined {
  if (pattern.length > MAX_COMPILED_CHARACTERS)
    return `it has more than ${MAX_COMPILED_CHARACTERS} characters`;
  if (/\p{Cc}|\p{Surrogate}/u.test(pattern))
    return 'it contains a control character or half a surrogate pair';
  const escape = firstUnsharedEscape(pattern);
  if (escape !== undefined) return `${escape} has no meaning that both share`;
  return syntaxProblem(pattern) ?? differenceProblem(pattern);
}

function firstUnsharedEscape(pattern: string): string | undefined {
  for (const [whole, letter = ''] of pattern.matchAll(/\\(.?)/gsu)) {
    if (!/^[A-Za-z0-9]$/.test(letter) && /^[\x20-\x7e]$/.test(letter)) continue;
    if (!SHARED_ESCAPES.test(letter)) return whole;
  }
  return undefined;
}

/** Returns whether a broker's own pattern can be matched here. */
export function isReadable(pattern: string): boolean {
  return patternProblem(caseSensitive(pattern)) === undefined;
}

/** Returns whether a pattern has syntax that only a broker can check. */
export function needsPcre(pattern: string): boolean {
  return PCRE_ONLY_SYNTAX.test(pattern);
}

/** Removes a leading `(?i)`. */
export function caseSensitive(pattern: string): string {
  return pattern.replace(IGNORE_CASE, '');
}

/** Returns whether an accepted pattern matches anywhere in `name`, as the broker would. */
export function patternMatches(pattern: string, name: string): boolean {
  return matcherOf(pattern)(name);
}

/** Compiles a pattern once, to match many names. */
export function matcherOf(pattern: string): (name: string) => boolean {
  return limitBacktracking(pattern, compile(caseSensitive(pattern), IGNORE_CASE.test(pattern) ? 'i' : ''));
}

function compile(pattern: string, flags = ''): RegExp {
  // JavaScript's strict mode rejects needless escapes that PCRE allows: `\_`, `\:`, `\-` outside a class.
  const strict = pattern.replace(/\\(.)/gs, (whole, letter: string) =>
    /[A-Za-z0-9]/.test(letter) ? whole : `\\x${letter.charCodeAt(0).toString(16)}`,
  );
  return new RegExp(strict, `u${flags}`);
}

function syntaxProblem(pattern: string): string | undefined {
  try {
    compile(pattern);
    return undefined;
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    // "Invalid regular expression: /(/u: Unterminated group"
    return message.slice(message.lastIndexOf(': ') + 2).toLowerCase();
  }
}

/** Finds syntax that JavaScript accepts, but PCRE rejects or reads differently. */
function differenceProblem(pattern: string): string | undefined {
  // PCRE looks for the end of `[.` with no regard to a backslash before the dot.
  const bare = pattern.replace(/\\(.)/gs, (_, letter: string) => (/[:.=]/.test(letter) ? `_${letter}` : '_'));
  const classes = bare.match(/\[[^\]]*\]/g) ?? [];
  const outside = bare.replace(/\[[^\]]*\]/g, '_');
  if (classes.some((set) => /^\[\^?\]$/.test(set))) return '[] and [^] do not end in PCRE';
  if (classes.some((set) => /^\[([:.=]).*\1\]$|.\[[:.=]/s.test(set))) {
    return 'PCRE takes [: [. and [= for the beginning of a class of its own';
  }
  if (classes.some((set) => /[^\x20-\x7e]/.test(set))) return 'PCRE reads bytes: a class may hold ASCII only';
  if (/[^\x20-\x7e][*+?{]/u.test(outside)) return 'PCRE reads bytes: put the repeated character in a group';
  const names = [...outside.matchAll(/\(\?<([^=!>][^>]*)>/g)].map(([, name = '']) => name);
  const odd = names.find((name) => !/^[A-Za-z_][A-Za-z0-9_]{0,31}$/.test(name));
  if (odd !== undefined) return `PCRE does not allow the group name "${odd}"`;
  if (new Set(names).size < names.length) return 'two groups have the same name';
  if ((outside.match(/\(/g) ?? []).length > MAX_GROUPS) return `it has more than ${MAX_GROUPS} groups`;
  if (/\(\?<[=!][^()]*(?:[*+?{(|]|\\[1-9])/.test(pattern)) return 'lookbehind must have one fixed length';
  const bounds = [...outside.matchAll(/\{(\d+)(?:,(\d*))?\}/g)].map(([, low = '1', high]) =>
    Math.max(Number(low), Number(high ?? low), 1),
  );
  if (bounds.reduce((product, bound) => product * bound, pattern.length) > MAX_COMPILED_CHARACTERS) {
    return `its length times its repetitions is more than ${MAX_COMPILED_CHARACTERS}`;
  }
  return undefined;
}

/** Returns patterns that together match exactly these names, and that a broker takes. */
export function listExactPatterns(names: readonly string[]): readonly string[] {
  const parts: string[][] = [];
  for (const name of names) {
    const last = parts.at(-1);
    const fits = last !== undefined && Buffer.byteLength(exactPattern([...last, name])) <= MAX_PATTERN_BYTES;
    if (fits) last.push(name);
    else parts.push([name]);
  }
  return parts.map(exactPattern);
}
