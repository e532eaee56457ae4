import { expect, it } from '@jest/globals';
import { readAhead } from './in-batches.js';

it('reads one batch ahead, and yields every item in its order', async () => {
  const items = Array.from({ length: 120 }, (_, index) => index);
  let readCount = 0;
  const read = (item: number): Promise<number> => {
    readCount += 1;
    return Promise.resolve(-item);
  };
  const seen: (readonly [number, number])[] = [];
  const readCounts = new Set<number>();
  for await (const pair of readAhead(items, read)) {
    seen.push(pair);
    readCounts.add(readCount);
  }
  expect(seen).toEqual(items.map((item) => [item, -item]));
  expect([...readCounts]).toEqual([50, 100, 120]);
});
