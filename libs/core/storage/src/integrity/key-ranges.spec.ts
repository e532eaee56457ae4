import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { KeyRanges } from './tree-verifier.js';

const keyOf = (at: number): string => String.fromCharCode(0x41 + at);

it('finds the first missing key as a plain set does', () => {
  const range = fc.tuple(fc.nat(15), fc.integer({ min: 1, max: 5 }));
  const property = fc.property(fc.array(range), (added) => {
    const ranges = new KeyRanges();
    const keys = new Set<number>();
    for (const [start, length] of added) {
      ranges.add(keyOf(start), keyOf(start + length));
      for (let at = start; at < start + length; at += 1) keys.add(at);
    }
    for (let from = 0; from < 22; from += 1) {
      let missing = from;
      while (keys.has(missing)) missing += 1;
      expect(ranges.firstMissingFrom(keyOf(from))).toBe(keyOf(missing));
    }
  });
  fc.assert(property, { seed: 1 });
});
