/**
 * Keeps `plainNames` as it was deployed. The key decides the addresses of a cluster's front end and the names
 * of its secrets. No release has recorded it, but the outputs in every state show it.
 */

/** An output that every cluster of an environment has had in every release. */
export const ADMINISTRATOR_OUTPUT = 'administrator_name';

/** An entry of `clusters`. */
export interface ClusterNaming {
  readonly name: string;
  readonly product: string;
  readonly plainNames: boolean;
}

const CONSEQUENCE = 'This plan would replace its front end, and change the names of its secrets and outputs.';

/**
 * Says which line to add or remove if a plan would give a deployed cluster the other kind of names.
 * @param declared the outputs of the stack
 * @param stored the outputs in its state
 */
export function findNamingChange(
  clusters: readonly ClusterNaming[],
  declared: readonly string[],
  stored: readonly string[],
): string | undefined {
  const outputOf = (name: string, isPlain: boolean) =>
    isPlain ? ADMINISTRATOR_OUTPUT : `${name}_${ADMINISTRATOR_OUTPUT}`;
  const removed = stored.filter((output) => !declared.includes(output));
  const changed = clusters.filter(
    ({ name, plainNames }) =>
      !stored.includes(outputOf(name, plainNames)) && removed.includes(outputOf(name, !plainNames)),
  );
  const cluster = changed.find(({ name, product }) => name === product) ?? changed[0];
  if (cluster === undefined) return undefined;
  const { name, product, plainNames } = cluster;
  if (plainNames)
    return `The cluster ${name} was deployed without plainNames. ${CONSEQUENCE} Remove this line from clusters.${name}:\n\n  plainNames: true`;
  const rename = name === product ? '' : `Rename clusters.${name} to clusters.${product}. `;
  return (
    `The deployed cluster has plain names, as in a file without clusters. ${CONSEQUENCE} ` +
    `${rename}Add this line to clusters.${product}:\n\n  plainNames: true`
  );
}
