import { ErrorSubject } from '../model/errors';
import { Problems } from '../model/options/problem-collector';
import { GivenProperty, quoteProperty } from './given-properties';

/** Lines `key=value`, as Java reads them. */
export type Properties = Readonly<Record<string, string | number | boolean>>;

/** What to use instead of setting a property, by its name. Other generated properties cannot be changed. */
export type Alternatives = Readonly<Record<string, string>>;

/**
 * Renders a properties file. Its lines are sorted, so that another order of the user's restarts nothing.
 * @throws ValidationError as `additionsTo`
 */
export function renderProperties(
  within: ErrorSubject | Problems,
  properties: Properties,
  given: readonly GivenProperty[] = [],
  alternatives: Alternatives = {},
): string {
  const added = additionsTo(within, properties, given, alternatives).map(({ name, value }) => [name, value]);
  return [...Object.entries(properties), ...added]
    .map(([name, value]) => `${name}=${value}\n`)
    .sort()
    .join('');
}

/**
 * Returns the `given` properties that are not in `properties`. Drops those with the same value.
 * @throws ValidationError listing every property that contradicts a generated one
 */
export function additionsTo(
  within: ErrorSubject | Problems,
  properties: Properties,
  given: readonly GivenProperty[],
  alternatives: Alternatives,
): readonly GivenProperty[] {
  return Problems.gather(within, (collector) =>
    given.filter((property) => {
      const { name, value, source } = property;
      if (!Object.hasOwn(properties, name)) return true;
      const own = String(properties[name]);
      // Java reads true and false in any case.
      const said = typeof properties[name] === 'boolean' ? value.toLowerCase() : value;
      if (said.trim() !== own) {
        collector.add(
          `${source} must not contradict ${quoteProperty({ name, value: own })}, got ${quoteProperty(property)}: ` +
            (alternatives[name] ?? 'delete this line, the setting cannot be changed'),
        );
      }
      return false;
    }),
  );
}
