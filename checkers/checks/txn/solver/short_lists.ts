/**
 * Stores a list for each transaction or moment. Most have only a few items.
 *
 * @module
 */

/** The length below which a list is copied, because `push` reserves 16 slots. */
const SHORT = 8;

export function emptyLists<Item>(length: number): Item[][] {
  return Array.from({ length }, () => []);
}

/** Appends an item to one of the lists, which it may replace with a copy. */
export function addTo<Item>(lists: Item[][], index: number, item: Item): void {
  const list = lists[index];
  if (list.length < SHORT) lists[index] = list.toSpliced(list.length, 0, item);
  else list.push(item);
}
