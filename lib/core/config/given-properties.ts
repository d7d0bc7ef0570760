import { ErrorSubject, ValidationError } from '../model/errors';
import { kindOf } from '../model/options/option-kinds';
import { Problems } from '../model/options/problem-collector';
import { describeValue } from '../model/options/unresolved';
import { assertNoPlaceholder } from '../model/secrets/secret';
import { escapePropertyValue } from '../model/text/java-properties';
import { assertExtraLines } from './extra-lines';

/** Properties of a Java server, by name. An `undefined` value counts as unset. */
export type ServerProperties = Readonly<Record<string, string | number | boolean | undefined>>;

/** A property that a user has set. */
export interface GivenProperty {
  readonly name: string;
  /** The value as it goes into the file. */
  readonly value: string;
  /** The option in which the user set it, for error messages. */
  readonly source: string;
}

const NAME = /^[\w.][\w.-]*$/;
const LINE = /^(?<name>[\w.][\w.-]*) *[=:] *(?<value>.*)$/s;
/** Matches an empty line or a comment. */
const NO_PROPERTY = /^(?:$|[#!])/;

/**
 * Reads the user's properties for one kind of server, and drops identical duplicates.
 * @param option the name of the option that holds `record`, for error messages
 * @param lines lines of a Java properties file
 * @param written escapes a string from `record` for its file; by default for Java properties
 * @throws ValidationError listing every invalid line or entry, and every property with two values
 */
export function givenProperties(
  within: ErrorSubject | Problems,
  option: string,
  record: ServerProperties = {},
  lines: readonly string[] = [],
  written: (text: string) => string = escapePropertyValue,
): readonly GivenProperty[] {
  return Problems.gather(within, (collector) => {
    const { subject } = collector;
    const all = [
      ...collector.checkEach(lines, (line) => ofLine(subject, line)),
      ...collector.checkEach(Object.entries(record), (member) => ofMember(subject, option, member, written)),
    ];
    const byName = new Map<string, GivenProperty>();
    for (const property of all.flat()) {
      const first = byName.get(property.name) ?? property;
      if (first.value.trim() !== property.value.trim())
        collector.add(
          `a property must have one value, got ${quoteProperty(first)} and ${quoteProperty(property)}: keep one`,
        );
      byName.set(property.name, first);
    }
    return [...byName.values()];
  });
}

/** Returns the trimmed value of the property `name`, if it is set. */
export function valueOf(given: readonly GivenProperty[], name: string): string | undefined {
  return given.find((property) => property.name === name)?.value.trim();
}

/** Quotes a property for a message. Leaves out a value that holds a password. */
export function quoteProperty({ name, value }: Pick<GivenProperty, 'name' | 'value'>): string {
  return /password|credentials|AuthenticationUser|jaas/i.test(name) ? `"${name}=…"` : `"${name}=${value}"`;
}

function ofLine(subject: ErrorSubject, given: unknown): readonly GivenProperty[] {
  if (typeof given !== 'string')
    throw new ValidationError(subject, `extra line must be a string, got ${kindOf(given)}: write name=value`);
  // Java keeps trailing whitespace in a value.
  const line = given.replace(/\r$/, '').replaceAll('\t', ' ').trimStart();
  if (NO_PROPERTY.test(line) && !/[\r\n]/.test(line)) return [];
  assertExtraLines(subject, [line], problemOf);
  const { name = '', value = '' } = LINE.exec(line)?.groups ?? {};
  return [{ name, value, source: 'extra line' }];
}

function problemOf(line: string): string | undefined {
  if (!LINE.test(line)) return `extra line must be a property, got "${line}": write name=value`;
  return line.replaceAll('\\\\', '').endsWith('\\')
    ? `extra line must not end with a backslash, which joins the next line to it, got "${line}": join the lines, or write two backslashes`
    : undefined;
}

function ofMember(
  subject: ErrorSubject,
  source: string,
  [name, value]: readonly [string, unknown],
  written: (text: string) => string,
): readonly GivenProperty[] {
  if (value === undefined) return [];
  if (!NAME.test(name)) {
    throw new ValidationError(
      subject,
      `a name in ${source} must be letters, digits, _, - and ., got ${JSON.stringify(name)}: write { name: value }`,
    );
  }
  return [{ name, value: written(formatPropertyValue(subject, `${source}.${name}`, value)), source }];
}

function formatPropertyValue(subject: ErrorSubject, option: string, value: unknown): string {
  if (typeof value === 'boolean') return String(value);
  if (typeof value === 'number') {
    if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return String(value);
    throw new ValidationError(
      subject,
      `${option} must be a number that JavaScript holds exactly, got ${describeValue(value)}: pass it as a string`,
    );
  }
  if (typeof value !== 'string') {
    throw new ValidationError(
      subject,
      `${option} must be a string, a number, true or false, got ${kindOf(value)}`,
    );
  }
  if (/\p{Cc}/u.test(value))
    throw new ValidationError(subject, `${option} must not contain control characters: write one line`);
  assertNoPlaceholder(subject, value);
  return value.trim();
}
