/** A key in a list is only a position. These functions say whether that position still holds the same item. They do no I/O. */

const INDEX = /^\d+$/u;

/** The key without what does not tell secrets apart: positions in lists, and the spellings that Spring takes for one key. */
export function shapeOf(name: string): string {
  const steps = name.split('.').filter((step) => !INDEX.test(step));
  return steps.join('.').toLowerCase().replaceAll(/[-_]/gu, '');
}

/** For each list of a document by its key, the text of each item's values that are no secrets. */
export type ListItems = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Each list that a key leads through, with the position in it and the rest of the key. */
function positionsIn(name: string): { list: string; index: string; rest: string }[] {
  const steps = name.split('.');
  return steps.flatMap((index, at) =>
    INDEX.test(index) ? { list: steps.slice(0, at).join('.'), index, rest: steps.slice(at + 1).join('.') } : [],
  );
}

/** Describes the items of a document from its keys and values. A secret has no text here, because a mask cannot be compared. */
export function listItemsOf(values: Iterable<readonly [name: string, text: string | undefined]>): ListItems {
  const lists = new Map<string, Map<string, string>>();
  // The keys are sorted, because a viewer may get an item's keys in another order.
  for (const [name, text] of [...values].sort(([a], [b]) => (a < b ? -1 : 1))) {
    for (const { index, list, rest } of positionsIn(name)) {
      const items = lists.get(list) ?? new Map<string, string>();
      items.set(index, (items.get(index) ?? '') + (text === undefined ? '' : JSON.stringify([rest, text])));
      lists.set(list, items);
    }
  }
  return lists;
}

/** Whether the key may now belong to another item than before. An item stays the same if it is the only one that is edited. */
export function mayHaveMoved(name: string, before: ListItems, after: ListItems): boolean {
  return positionsIn(name).some(({ index, list }) => {
    const [was, is] = [before.get(list), after.get(list)!];
    if (was === undefined) return true;
    const item = is.get(index);
    // Items that have nothing but secrets look alike, so the removal of any of them would go unnoticed.
    if (item === was.get(index)) return item === '' && is.size < was.size;
    return is.size !== was.size || [...was.values()].includes(item!) || changedCount(was, is) > 1;
  });
}

function changedCount(was: ReadonlyMap<string, string>, is: ReadonlyMap<string, string>): number {
  return [...is].filter(([index, item]) => item !== was.get(index)).length;
}
