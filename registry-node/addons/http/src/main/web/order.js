// The order of names in all lists and tables.

/** Compares two texts. Numbers in them count as numbers, so mq-9 comes before mq-10. */
export const compare = new Intl.Collator('en', {numeric: true}).compare;

/** The first items in an order. With 10,000 items this is much quicker than sorting them all. */
export function first(count, items, order = compare) {
  const found = [];
  for (const item of items) {
    if (found.length === count && order(item, found.at(-1)) >= 0) continue;
    found.splice(found.findLastIndex((it) => order(it, item) <= 0) + 1, 0, item);
    if (found.length > count) found.pop();
  }
  return found;
}
