import { describe, expect, it } from '@jest/globals';
import { valueAt } from './look-up.js';
import { merge, mergeTrees, settleNames } from './merge.js';
import type { ConfigTree, ConfigValue } from './tree.js';

describe('merge', () => {
  it.each<[ConfigValue, ConfigValue, ConfigValue]>([
    [{ a: 1, b: { c: 2, d: 3 } }, { b: { d: 4, e: 5 } }, { a: 1, b: { c: 2, d: 4, e: 5 } }],
    [{ list: [1, 2, 3] }, { list: [9] }, { list: [9] }],
    [{ a: 1 }, { a: null }, { a: null }],
    [{ a: 1 }, { a: {} }, { a: 1 }],
    [{ a: {} }, { a: 1 }, { a: 1 }],
    [{ a: 1 }, 'text', 'text'],
    [[1], { a: 1 }, { a: 1 }],
  ])('of %j under %j is %j', (under, over, merged) => {
    expect(merge(under, over)).toEqual(merged);
  });

  it.each<[ConfigTree, ConfigTree, ConfigTree]>([
    [{ 'a.b': 1 }, { a: { b: 2 } }, { 'a.b': 2 }],
    [{ a: { b: 1 } }, { 'a.b': 2 }, { a: { b: 2 } }],
    [{ 'a.b.c': 1, 'a.b.d': 1 }, { a: { 'b.c': 2 } }, { 'a.b.c': 2, 'a.b.d': 1 }],
    [{ 'a.b': 1 }, { a: { b: 2, c: 3 } }, { 'a.b': 2, a: { c: 3 } }],
    [{ 'a.b': { c: 1 } }, { a: { b: { c: 2 } } }, { 'a.b': { c: 2 } }],
    [{ x: { 'a.b': 1 } }, { x: { a: { b: 2 } } }, { x: { 'a.b': 2 } }],
  ])('of %j under %j puts each value where it was written first: %j', (under, over, merged) => {
    expect(merge(under, over)).toEqual(merged);
  });

  it.each<[ConfigTree, ConfigTree, ConfigTree]>([
    [{ a: 1 }, { a: { b: 2 } }, { a: 1, 'a.b': 2 }],
    [{ a: { b: 2, c: { d: 3 } } }, { a: 1 }, { a: 1, 'a.b': 2, 'a.c': { d: 3 } }],
    [{ a: { b: 2 } }, { a: null }, { a: null, 'a.b': 2 }],
    [{ a: { b: { c: 3 } } }, { a: { b: 2 }, 'a.x': 1 }, { a: { b: 2, 'b.c': 3 }, 'a.x': 1 }],
    [{ a: [1] }, { a: { b: 2 } }, { a: [1], 'a.b': 2 }],
    [{ a: 1, 'a.b': 2 }, { a: { b: 3, c: 4 } }, { a: 1, 'a.b': 3, 'a.c': 4 }],
  ])('of %j under %j loses neither the value nor the names below it: %j', (under, over, merged) => {
    expect(merge(under, over)).toEqual(merged);
  });

  it.each<[ConfigTree, ConfigTree, ConfigTree]>([
    [{ 'x.y': 1 }, { a: {} }, { 'x.y': 1, a: {} }],
    [{ 'x.y': 1, a: 1 }, { a: {} }, { 'x.y': 1, a: 1 }],
    [{ 'a.b': 1 }, { a: {} }, { 'a.b': 1 }],
  ])('of %j under %j keeps an empty section only where nothing else is: %j', (under, over, merged) => {
    expect(merge(under, over)).toEqual(merged);
  });

  it('keeps keys that have dots and are no name of another', () => {
    const loggers = { root: { level: 'WARN' }, 'root.db': { level: 'INFO' }, 'org.example': { level: 'DEBUG' } };
    expect(merge({ loggers }, { loggers: { 'org.example': { size: 1 } } })).toEqual({
      loggers: { ...loggers, 'org.example': { level: 'DEBUG', size: 1 } },
    });
  });

  it('changes neither side, and shares what is equal', () => {
    const under = { a: { b: 1 }, same: { x: 1 } };
    const over = { a: { c: 2 } };
    const merged = mergeTrees([under, over]);
    expect([under, over]).toEqual([{ a: { b: 1 }, same: { x: 1 } }, { a: { c: 2 } }]);
    expect(merged['same']).toBe(under.same);
  });

  it('takes a key called constructor for a key', () => {
    const merged = merge({ constructor: { a: 1 } }, { constructor: { b: 2 }, toString: 'x' });
    expect(merged).toEqual({ constructor: { a: 1, b: 2 }, toString: 'x' });
    expect(({} as { a?: unknown }).a).toBeUndefined();
  });

  it('takes many keys with dots, and one with very many dots, in one go', () => {
    const wide = (value: number): ConfigTree =>
      Object.fromEntries(Array.from({ length: 50_000 }, (_, i) => [`a.b${i}`, value]));
    const merged = mergeTrees([wide(1), wide(2), { ['.'.repeat(1_000_000)]: 3 }]);
    expect([Object.keys(merged).length, merged['a.b7'], valueAt(merged, 'a.b7')]).toEqual([50_001, 2, 2]);
  });
});

describe('a document that writes one name in two ways', () => {
  it.each<[ConfigTree, ConfigTree]>([
    [{ a: { b: 1 }, 'a.b': 2 }, { a: { b: 2 } }],
    [
      { 'a.b': 2, a: { b: 1, c: 1 } },
      { 'a.b': 1, a: { c: 1 } },
    ],
    [{ x: [{ 'a.b': 2, a: { b: 1 } }] }, { x: [{ 'a.b': 1 }] }],
    [
      { y: 1, x: [0, { a: { b: 1 }, 'a.b': 2 }] },
      { y: 1, x: [0, { a: { b: 2 } }] },
    ],
  ])('%j means what is written last: %j', (written, settled) => {
    expect(settleNames(written)).toEqual(settled);
  });

  it('is the same document when it does not', () => {
    const plain = { a: { b: 1 }, 'x.y': [{ c: 1 }] };
    expect(settleNames(plain)).toBe(plain);
  });
});
