import { ErrorSubject, ValidationError } from '../model/errors';
import { GivenProperty, quoted } from './given-properties';

/** Lines `key=value`, as Java reads them. */
export type Properties = Readonly<Record<string, string | number | boolean>>;

/** What to do instead of setting a property, by its name. Other properties are fixed. */
export type Ways = Readonly<Record<string, string>>;

/**
 * Renders a properties file, with the user's properties after ours.
 * @throws ValidationError as `additionsTo`
 */
export function renderProperties(
  subject: ErrorSubject,
  properties: Properties,
  given: readonly GivenProperty[] = [],
  ways: Ways = {},
): string {
  const added = additionsTo(subject, properties, given, ways).map(({ name, value }) => [name, value]);
  return [...Object.entries(properties), ...added].map(([name, value]) => `${name}=${value}\n`).join('');
}

/**
 * Returns those of `given` that `properties` lack. Drops those that say the same.
 * @throws ValidationError for a property that contradicts ours
 */
export function additionsTo(
  subject: ErrorSubject,
  properties: Properties,
  given: readonly GivenProperty[],
  ways: Ways,
): readonly GivenProperty[] {
  return given.filter((property) => {
    const { name, value, source } = property;
    if (!Object.hasOwn(properties, name)) return true;
    const own = String(properties[name]);
    // Java reads true and false in any case.
    const said = typeof properties[name] === 'boolean' ? value.toLowerCase() : value;
    if (said.trim() === own) return false;
    throw new ValidationError(
      subject,
      `${source} must not contradict ${quoted({ name, value: own })}, got ${quoted(property)}: ` +
        (ways[name] ?? 'leave it out, it is fixed'),
    );
  });
}
