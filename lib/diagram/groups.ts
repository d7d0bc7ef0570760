/** At least one item. */
export type Group<Item> = readonly [Item, ...Item[]];

/** Groups the items that have the same key, in their order. The type of `Map.groupBy` allows empty groups. */
export function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Group<Item>[] {
  return [...Map.groupBy(items, keyOf).values()] as [Item, ...Item[]][];
}
