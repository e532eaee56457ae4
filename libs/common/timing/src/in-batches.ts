/** So many reads of the ensemble are under way at once: an installation may have thousands of applications or groups. */
const BATCH_SIZE = 50;

/** Like `Promise.all(items.map(read))`, in bounded batches. */
export async function inBatches<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
  size = BATCH_SIZE,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += size) {
    results.push(...(await Promise.all(items.slice(from, from + size).map(read))));
  }
  return results;
}

/** Yields each item with what was read for it, in their order. It reads a batch at once, and holds no more than that. */
export async function* readAhead<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result]> {
  for (let from = 0; from < items.length; from += BATCH_SIZE)
    yield* await Promise.all(
      items.slice(from, from + BATCH_SIZE).map(async (item) => [item, await read(item)] as const),
    );
}
