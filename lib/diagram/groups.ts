/** At least one item. */
export type Group<Item> = readonly [Item, ...Item[]];

/** Groups the items that have the same key, in their order. The type of `Map.groupBy` allows empty groups. */
export function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Group<Item>[] {
  const groups = new Map<string, Group<Item>>();
  for (const item of items) {
    const key = keyOf(item);
    groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  return [...groups.values()];
}
