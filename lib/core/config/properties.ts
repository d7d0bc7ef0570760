import { ErrorSubject } from '../model/errors';
import { Refusals } from '../model/refusals';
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
  within: ErrorSubject | Refusals,
  properties: Properties,
  given: readonly GivenProperty[] = [],
  ways: Ways = {},
): string {
  const added = additionsTo(within, properties, given, ways).map(({ name, value }) => [name, value]);
  return [...Object.entries(properties), ...added].map(([name, value]) => `${name}=${value}\n`).join('');
}

/**
 * Returns those of `given` that `properties` lack. Drops those that say the same.
 * @throws ValidationError with each property that contradicts ours
 */
export function additionsTo(
  within: ErrorSubject | Refusals,
  properties: Properties,
  given: readonly GivenProperty[],
  ways: Ways,
): readonly GivenProperty[] {
  return Refusals.gather(within, (refusals) =>
    given.filter((property) => {
      const { name, value, source } = property;
      if (!Object.hasOwn(properties, name)) return true;
      const own = String(properties[name]);
      // Java reads true and false in any case.
      const said = typeof properties[name] === 'boolean' ? value.toLowerCase() : value;
      if (said.trim() !== own) {
        refusals.add(
          `${source} must not contradict ${quoted({ name, value: own })}, got ${quoted(property)}: ` +
            (ways[name] ?? 'leave it out, it is fixed'),
        );
      }
      return false;
    }),
  );
}
