import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { isDeepStrictEqual } from 'node:util';
import { settleNames } from '../merge.js';
import type { ConfigValue } from '../tree.js';
import { changedKeysOf, flatKeysOf } from './key-names.js';

const treeOf = (values: fc.Arbitrary<ConfigValue>): fc.Arbitrary<ConfigValue> =>
  fc.dictionary(fc.constantFrom('a', 'b', 'a.b', 'constructor'), values, { maxKeys: 3, noNullPrototype: true });
const leaf = fc.constantFrom<ConfigValue>(1, null, '1', [], [1], [{ a: 1 }], [{ a: 1, b: 1 }]);
const tree = treeOf(fc.oneof(leaf, treeOf(fc.oneof(leaf, treeOf(leaf))))).map(settleNames);

it('finds the same changed keys as a comparison of all keys', () => {
  fc.assert(
    fc.property(tree, tree, (before, after) => {
      const olds = flatKeysOf(before);
      const all = [...flatKeysOf(after)].map(([name, value]) => ({ name, value, old: olds.get(name) }));
      expect(changedKeysOf(before, after)).toEqual(all.filter(({ old, value }) => !isDeepStrictEqual(old, value)));
    }),
    { numRuns: 1000 },
  );
});
