/** Variables of the synth by which a user confirms a change that a plan would reject. */

/** Names the generated backup keys of which the user has a copy, by their construct paths. */
export const KEY_COPIED_VARIABLE = 'BROKERS_KEY_COPIED';
/** Names the clusters and platforms that are meant to start empty while others are removed. */
export const NEW_VARIABLE = 'BROKERS_NEW';

/** Lists the comma-separated names in the environment variable `variable`. */
export function confirmedIn(variable: string): readonly string[] {
  const names = (process.env[variable] ?? '').split(',').map((name) => name.trim());
  return [...new Set(names)].filter((name) => name !== '');
}
