import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertExtraLines, assertNoContradiction } from '../../core/config/extra-lines';

/** Lines `key=value`, as the servers of RocketMQ read them. */
export type Properties = Readonly<Record<string, string | number | boolean>>;

/**
 * A file of properties, with the lines of a user after ours.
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
 * @param extra lines of a user, besides `properties`
 * @param ways what sets a computed property instead, by its name; others are fixed
 * @throws ValidationError for a line that is no property, or one that contradicts ours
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
