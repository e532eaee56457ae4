import { describe, expect, it } from '@jest/globals';
import { ParseError, TooLargeError } from '../errors.js';
import { parseContent } from './parse.js';

const failure = (format: 'json' | 'yaml' | 'properties', text: string): ParseError => {
  try {
    parseContent(format, text, 'main');
  } catch (error) {
    if (error instanceof ParseError) return error;
    throw error;
  }
  throw new Error(`${JSON.stringify(text)} was read`);
};
const place = (format: 'json' | 'yaml' | 'properties', text: string): [number, number] => {
  const { line, column } = failure(format, text);
  return [line, column];
};

describe('JSON', () => {
  it('is read as it is; nothing is an empty tree', () => {
    expect(parseContent('json', '{"a": [1, 2.5e3, "x\\u00e4", null, true]}', 'main')).toEqual({
      a: [1, 2500, 'xä', null, true],
    });
    expect(parseContent('json', ' \n', 'main')).toEqual({});
    // Releases of earlier versions may have such documents.
    expect(parseContent('json', '{"a": 1, "a": 2}', 'main')).toEqual({ a: 2 });
    expect(parseContent('json', '\uFEFF{"a": 1}', 'main')).toEqual({ a: 1 });
  });

  it.each<[string, number, number, string]>([
    ['{\n  "a": 1,\n}', 3, 1, 'expected a key in double quotes, not "}"'],
    ['{"a" 1}', 1, 6, 'expected ":", not "1"'],
    ['{"a": 1 "b": 2}', 1, 9, 'expected "," or "}", not "\\""'],
    ['[1, 2', 1, 6, 'expected "," or "]", not the end'],
    ['{"a": nope}', 1, 7, 'expected a value, not "n"'],
    ['{"a": 01}', 1, 7, 'expected a value'],
    ['{} x', 1, 4, 'unexpected "x" after the end'],
    ['{"a": "b\nc"}', 1, 9, 'a string is not closed on its line'],
    ['{"a": "\\x"}', 1, 8, 'not an escape that JSON knows'],
    ["{'a': 1}", 1, 2, 'expected a key in double quotes, not "\'"'],
  ])('%j fails at line %i, column %i', (text, line, column, reason) => {
    expect(place('json', text)).toEqual([line, column]);
    expect(failure('json', text).reason).toContain(reason);
    expect(failure('json', text).message).toContain(`main:${line}:${column}: `);
  });
});

describe('YAML', () => {
  it('is read by version 1.2: no is a text, dates are texts, anchors are resolved', () => {
    const text = 'a: no\nb: 2001-01-01\nc: &x {d: 1}\ne: *x\nf: 0o17\n';
    expect(parseContent('yaml', text, 'main')).toEqual({ a: 'no', b: '2001-01-01', c: { d: 1 }, e: { d: 1 }, f: 15 });
    expect(parseContent('yaml', '# nothing\n', 'main')).toEqual({});
    expect(parseContent('yaml', '&name a: 1\nb: *name\n', 'main')).toEqual({ a: 1, b: 'a' });
  });

  it('merges what a merge key refers to, under what stands beside it', () => {
    const bases = 'a: &a {x: 1, y: 1, z: {p: 1}}\nb: &b {y: 2, w: 2}\n';
    const merged = (map: string): unknown => (parseContent('yaml', `${bases}c: ${map}`, 'main') as { c: unknown }).c;
    expect(merged('{<<: *a, y: 3}')).toEqual({ x: 1, y: 3, z: { p: 1 } });
    expect(merged('{y: 3, <<: *a, z: {q: 1}}')).toEqual({ x: 1, y: 3, z: { q: 1 } });
    expect(merged('{<<: [*b, *a]}')).toEqual({ x: 1, y: 2, z: { p: 1 }, w: 2 });
    expect(merged('{<<: *b, "<<": 1, <<: *a}')).toEqual({ x: 1, y: 2, z: { p: 1 }, w: 2, '<<': 1 });
  });

  it('may begin and end with separators, and begin with a byte order mark', () => {
    for (const text of ['---\na: 1\n---\n', '# x\n---\n---\na: 1\n...\n---\n# nothing\n', '\uFEFFa: 1']) {
      expect(parseContent('yaml', text, 'main')).toEqual({ a: 1 });
    }
  });

  it('may have the line ends of any system', () => {
    for (const text of ['# x\ra: 1\rb: 2', '# x\r\na: 1\r\nb: 2\r\n', '# x\na: 1\r\nb: 2\r']) {
      expect(parseContent('yaml', text, 'main')).toEqual({ a: 1, b: 2 });
    }
  });

  it('names a no-break space, which looks like any other', () => {
    expect(() => parseContent('yaml', 'a: 1\nb:\u00a02\nc: 3', 'main')).toThrow('no-break space');
  });

  it('ends a text where the document ends', () => {
    const endOf = (text: string): unknown => (parseContent('yaml', text, 'main') as { a: unknown }).a;
    expect(['a: |\n  b', 'a: >\n  b\n  c', 'a: |+\n  b'].map(endOf)).toEqual(['b', 'b c', 'b']);
    expect(['a: |\n  b\n', 'a: |\n  b\n  ', 'a: |+\n  b\n\n'].map(endOf)).toEqual(['b\n', 'b\n', 'b\n\n']);
  });

  it('may refer to one anchor as often as it likes', () => {
    const text = `a: &a 30s\nb:\n${'  - *a\n'.repeat(20_000)}`;
    const { b } = parseContent('yaml', text, 'main') as { b: string[] };
    expect([b.length, new Set(b)]).toEqual([20_000, new Set(['30s'])]);
  });

  it.each<[string, number, number]>([
    ['a: 1\nb: [1, 2\nc: 3\n', 3, 1],
    ['a: 1\na: 2\n', 2, 1],
    ['a:\n\t- b\n', 2, 1],
    ['a: 1\n---\nb: 2\n', 2, 1],
  ])('%j fails at line %i, column %i', (text, line, column) => {
    expect(place('yaml', text)).toEqual([line, column]);
  });

  it('refuses a document that grows by references to references', () => {
    const bomb = [
      'a: &a [x,x,x,x,x,x,x,x,x]',
      ...'bcdefgh'.split('').map((name, i) => {
        const under = 'abcdefg'[i]!;
        return `${name}: &${name} [${Array.from({ length: 9 }, () => `*${under}`).join(',')}]`;
      }),
    ].join('\n');
    expect(() => parseContent('yaml', bomb, 'main')).toThrow('number of values in main');
    const merges = `a: &a {${Array.from({ length: 1000 }, (_, i) => `k${i}: 1`).join(', ')}}\n`;
    const merged = `${merges}b: [${Array.from({ length: 101 }, () => '{<<: *a}').join(', ')}]\n`;
    expect(() => parseContent('yaml', merged, 'main')).toThrow('number of merged keys in main');
  });

  it('refuses what references repeat until it is too large', () => {
    const text = `a: &a "${'x'.repeat(1_000_000)}"\nb: [${Array.from({ length: 9 }, () => '*a').join(',')}]`;
    expect(() => parseContent('yaml', text, 'main')).toThrow('number of characters in main');
  });

  it('refuses a reference to nothing, and to what it is a part of', () => {
    expect(failure('yaml', 'a: *nothing\n').reason).toMatch(/nothing/u);
    expect(place('yaml', 'a: &a\n  b: *a\n')).toEqual([2, 6]);
  });

  it('refuses a key that would become a prototype', () => {
    expect(() => parseContent('yaml', '__proto__: {admin: true}\n', 'main')).toThrow('__proto__');
  });
});

describe('properties', () => {
  const read = (text: string): unknown => parseContent('properties', text, 'main');

  it.each<[string, unknown]>([
    ['a=1\nb:2\nc 3\nd', { a: '1', b: '2', c: '3', d: '' }],
    ['  a  =  1  ', { a: '1  ' }],
    ['# note\n! note\n\n \t\na=1', { a: '1' }],
    ['a=b=c:d', { a: 'b=c:d' }],
    ['a\\=b\\:c\\ d=1', { 'a=b:c d': '1' }],
    ['a = one \\\n    two \\\r\n  three', { a: 'one two three' }],
    ['a\\\n  b=1', { ab: '1' }],
    ['a=x\\\\\nb=2', { a: 'x\\', b: '2' }],
    ['a=\\u00e4\\t\\n\\q', { a: 'ä\t\nq' }],
    ['a=ä€😀', { a: 'ä€😀' }],
    ['a=1\r\nb=2\rc=3', { a: '1', b: '2', c: '3' }],
    ['a=1\na=2', { a: '2' }],
    ['db.url=x\ndb.pool.size=3', { db: { url: 'x', pool: { size: '3' } } }],
    ['list[0]=x\nlist[1].name=y', { list: ['x', { name: 'y' }] }],
    ['m[0][0]=x\nm[0][1]=y', { m: [['x', 'y']] }],
    ['a.[b].c=x', { 'a.[b]': { c: 'x' } }],
    ['[0]=x\na[b]=y\nc[]=z', { '[0]': 'x', 'a[b]': 'y', 'c[]': 'z' }],
    ['a=1\na.b=2\na.c.d=3', { a: '1', 'a.b': '2', 'a.c': { d: '3' } }],
    ['a.b.c=3\na.b=2\na=1', { a: '1', 'a.b': '2', 'a.b.c': '3' }],
    ['l[1]=x\nl[3].a=y', { 'l[1]': 'x', 'l[3]': { a: 'y' } }],
    ['l[0]=x\nl=y\nl.a=z', { l: 'y', 'l.a': 'z', 'l[0]': 'x' }],
    ['l[0]=x\nl[0].a=y', { 'l[0]': 'x', 'l[0].a': 'y' }],
    ['\uFEFFa=1\nb=2', { a: '1', b: '2' }],
    ['a=#x', { a: '#x' }],
    ['a=\\\n', { a: '' }],
    ['', {}],
  ])('%j is %j', (text, value) => {
    expect(read(text)).toEqual(value);
  });

  it.each<[string, number, number, string]>([['a=1\nb=\\u00g1', 2, 3, 'four hexadecimal digits']])(
    '%j fails at line %i, column %i',
    (text, line, column, reason) => {
      expect(place('properties', text)).toEqual([line, column]);
      expect(failure('properties', text).reason).toContain(reason);
    },
  );

  it('do not reach the prototype of objects', () => {
    expect(() => read('__proto__.admin=true')).toThrow('__proto__');
    expect(({} as { admin?: unknown }).admin).toBeUndefined();
  });
});

describe('what nests deeper than a tree may', () => {
  const deep = 100_000;

  it.each([
    ['yaml', '['.repeat(deep)],
    ['yaml', '['.repeat(5000) + ']'.repeat(5000)],
    ['yaml', '- '.repeat(deep)],
    ['yaml', Array.from({ length: 100 }, (_, i) => `${' '.repeat(i)}a:`).join('\n')],
    ['json', '['.repeat(deep)],
    ['properties', `${'a.'.repeat(deep)}b=1`],
  ] as const)('is refused as %s', (format, text) => {
    expect(() => parseContent(format, text, 'main')).toThrow(TooLargeError);
  });

  it('is let through at 64 levels', () => {
    const levels = (open: string, close: string): string => open.repeat(64) + close.repeat(64);
    expect(JSON.stringify(parseContent('yaml', levels('[', ']'), 'main'))).toBe(levels('[', ']'));
    expect(parseContent('json', `[${levels('[', ']')}]`, 'main')).toHaveLength(1);
    const block = Array.from({ length: 64 }, (_, i) => `${' '.repeat(i)}a:`).join('\n');
    expect(JSON.stringify(parseContent('yaml', `${block} 1`, 'main'))).toBe(`${'{"a":'.repeat(64)}1${'}'.repeat(64)}`);
  });
});

describe('a document that is made to take long', () => {
  // Each of these took minutes when it was read by comparing each part with each.
  it.each([
    ['yaml', Array.from({ length: 50_000 }, (_, i) => `k${i}: 1`).join('\n')],
    ['properties', `${'[1]'.repeat(300_000)}x=1`],
  ] as const)('is read in one go as %s', (format, text) => {
    expect(Object.keys(parseContent(format, text, 'main') as object)).not.toHaveLength(0);
  });
});

describe('text', () => {
  it('is its own value', () => {
    expect(parseContent('text', '{ not json', 'main')).toBe('{ not json');
  });
});
