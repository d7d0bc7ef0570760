import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertExtraLines, assertNoContradiction } from '../../core/config/extra-lines';

/** Lines `key=value`, as the servers of RocketMQ read them. */
export type Properties = Readonly<Record<string, string | number | boolean>>;

/**
 * Renders a properties file, with the user's lines after ours.
 * @throws ValidationError as `assertExtraProperties`
 */
export function renderProperties(
  subject: ErrorSubject,
  properties: Properties,
  extra: readonly string[] = [],
  ways: Readonly<Record<string, string>> = {},
): string {
  assertExtraProperties(subject, properties, extra, ways);
  return [...linesOf(properties), ...extra, ''].join('\n');
}

/**
 * Checks the user's `extra` lines against `properties`.
 * @param ways the option to use instead, by property name; other properties are fixed
 * @throws ValidationError for a line that is no property, repeats one, or contradicts ours
 */
export function assertExtraProperties(
  subject: ErrorSubject,
  properties: Properties,
  extra: readonly string[],
  ways: Readonly<Record<string, string>> = {},
): void {
  assertExtraLines(subject, extra, problemOf);
  assertNoContradiction(subject, linesOf(properties), extra, nameOf, ways);
  const twice = extra.find(
    (line, index) => extra.findIndex((other) => nameOf(other) === nameOf(line)) !== index,
  );
  if (twice !== undefined) {
    throw new ValidationError(subject, `extra lines must set a property once, got "${twice}": keep one`);
  }
}

function problemOf(line: string): string | undefined {
  if (!/^[\w.]+=\S.*$/.test(line)) return `extra line must be a property, got "${line}": write name=value`;
  return line.replaceAll('\\\\', '').endsWith('\\')
    ? `extra line must not end with a backslash, which joins the next line to it, got "${line}": write two`
    : undefined;
}

function linesOf(properties: Properties): readonly string[] {
  return Object.entries(properties).map(([name, value]) => `${name}=${value}`);
}

function nameOf(line: string): string {
  return line.slice(0, line.indexOf('='));
}
