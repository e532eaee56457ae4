import { describe, expect, it } from '@jest/globals';
import { ScopePasses } from './damage-scan.js';

describe('passes over all scopes', () => {
  it('visit each scope once, in slices of a fixed size, and rest for the remainder of their interval', async () => {
    const all = Array.from({ length: 250 }, (_, index) => ({ namespace: 'shop', application: `a${index}` }));
    const passes = new ScopePasses(() => Promise.resolve([...all]), { passMs: 5000 });
    const slices = [];
    for (let nowMs = 5000; nowMs <= 10_000; nowMs += 1000) {
      slices.push(await passes.next(nowMs, new AbortController().signal));
    }
    expect(slices.map((slice) => slice?.scopes.length)).toEqual([100, 100, 50, undefined, undefined, 100]);
    expect(slices.map((slice) => slice?.beginsPass === true)).toEqual([true, false, false, false, false, true]);
    expect(slices.slice(0, 3).flatMap((slice) => slice!.scopes)).toEqual(all);
  });

  it.each([100, 5000])('cost the same for %i scopes if their slices have an interval', async (length) => {
    const all = Array.from({ length }, (_, index) => ({ namespace: 'shop', application: `a${index}` }));
    const passes = new ScopePasses(() => Promise.resolve([...all]), { sliceMs: 10_000 });
    const visited = [];
    for (let nowMs = 0; nowMs < 500_000; nowMs += 1000)
      visited.push(...((await passes.next(nowMs, new AbortController().signal))?.scopes ?? []));
    expect([visited.length, new Set(visited).size]).toEqual([5000, length]);
  });
});
