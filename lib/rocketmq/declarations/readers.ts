import { Permissions } from './acl';

/**
 * Returns which of `topics` the grants let each consumer group read.
 *
 * A grant pairs its topics with its groups. Grants that name only topics or only groups pair with the other
 * such grants of their user. A prefix stands for the `topics` and `groups` that it matches, and a lone `*`
 * for none.
 */
export function findReaders(
  grants: readonly Permissions[],
  topics: readonly string[],
  groups: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const all = grants.map(({ user, rules }) => {
    const resources = rules.filter(({ actions }) => actions.includes('Sub')).map(({ resource }) => resource);
    const listNames = (kind: string): string[] =>
      resources.filter((each) => each.startsWith(kind)).map((each) => each.slice(kind.length));
    return { user, topics: listNames('Topic:'), groups: listNames('Group:') };
  });
  const withoutTopics = all.filter((grant) => grant.topics.length === 0);
  const readers = new Map<string, readonly string[]>();
  for (const grant of all) {
    const partners =
      grant.groups.length > 0 ? [grant] : withoutTopics.filter(({ user }) => user === grant.user);
    const read = expand(grant.topics, topics).filter((name) => topics.includes(name));
    if (read.length === 0) continue;
    for (const group of partners.flatMap((partner) => expand(partner.groups, groups)))
      readers.set(group, [...new Set([...(readers.get(group) ?? []), ...read])]);
  }
  return readers;
}

function expand(patterns: readonly string[], names: readonly string[]): readonly string[] {
  return patterns
    .filter((pattern) => pattern !== '*')
    .flatMap((pattern) =>
      pattern.endsWith('*') ? names.filter((name) => name.startsWith(pattern.slice(0, -1))) : [pattern],
    );
}
