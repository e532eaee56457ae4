import { describe, expect, it } from '@jest/globals';
import { hashOf, mergedIndex, nextIndex } from './query-index.js';

describe('the index of a query', () => {
  const own = nextIndex(0n, 100, 255);

  it('rises without a transaction, also to a lower hash', () => {
    expect(nextIndex(own, 100, 0)).toBeGreaterThan(own);
  });

  it("fits Java's long at the highest zxid", () => {
    expect(nextIndex(0n, Number.MAX_SAFE_INTEGER, 255)).toBeLessThan(2n ** 63n);
  });

  it('passes the higher index of another result, and keeps its hash', () => {
    const seen = nextIndex(0n, 120, 7);
    const merged = mergedIndex(own, seen, 120);
    expect([merged > seen, hashOf(merged)]).toEqual([true, 255]);
  });
});
