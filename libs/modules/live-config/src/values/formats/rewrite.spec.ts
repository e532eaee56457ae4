import { describe, expect, it } from '@jest/globals';
import { parseContent } from './parse.js';
import { rewriteStrings } from './rewrite.js';

const upper = (at: string) => (text: string, pointer: string) => (pointer === at ? text.toUpperCase() : text);

describe('texts changed within a document', () => {
  it('keep every other character of YAML', () => {
    const text =
      '# head\ndb:\n  user: me # who\n  password: secret # no\nid: 221109232336896015\nlist:\n  - a\n  - {name: b}\n';
    const expectChanged = (pointer: string, old: string, fresh: string): void =>
      expect(rewriteStrings('yaml', text, 'main', upper(pointer))).toBe(text.replace(old, fresh));
    expectChanged('/db/password', 'secret', '"SECRET"');
    expectChanged('/list/1/name', 'name: b', 'name: "B"');
    expectChanged('/list/0', '- a', '- "A"');
  });

  it.each([
    ['a: &x "b"\nc: *x\n', 'a: &x "B"\nc: *x\n'],
    ["a: 'b'\nc: 1\n", 'a: "B"\nc: 1\n'],
    ['a: |\n  b\n  c\nd: 1\n', 'a: "B\\nC\\n"\nd: 1\n'],
    ['a: >- # why\n  b\n  c\n\nd: 1\n', 'a: "B C"\n\nd: 1\n'],
    ['a: b\n   c\nd: 1\n', 'a: "B C"\nd: 1\n'],
    ['\uFEFFa: b\n', '\uFEFFa: "B"\n'],
    ['a: |-\n  b', 'a: "B"'],
  ])('are in quotes wherever they stood in YAML: %j', (text, changed) => {
    expect(rewriteStrings('yaml', text, 'main', upper('/a'))).toBe(changed);
  });

  it('keep every other character of JSON', () => {
    const text = '\uFEFF{"id": 221109232336896015,"v":1.0,\n  "a": {"b":\t"x"}}';
    expect(rewriteStrings('json', text, 'main', upper('/a/b'))).toBe(text.replace('"x"', '"X"'));
  });

  it('leave a document that has nothing to change byte for byte', () => {
    for (const [format, text] of [
      ['yaml', 'a:   {b: 1}\n'],
      ['json', '{ "a" :1}'],
      ['properties', ' a : b\n'],
    ] as const) {
      expect(rewriteStrings(format, text, 'main', (value) => value)).toBe(text);
    }
  });

  it('keep comments, continuations and order of properties', () => {
    const text = '# head\ndb.password = se\\\n   cret\nother=1\n';
    const changed = rewriteStrings('properties', text, 'main', upper('/db.password'));
    expect(changed).toBe('# head\ndb.password = SECRET\nother=1\n');
  });

  it('are escaped where the format needs it', () => {
    const nasty = ' a\\b\n"c" #:= ä';
    for (const [format, text] of [
      ['yaml', 'v: x\n'],
      ['json', '{"v": "x"}'],
      ['properties', 'v=x\n'],
    ] as const) {
      const changed = rewriteStrings(format, text, 'main', () => nasty);
      expect(parseContent(format, changed, 'main')).toEqual({ v: nasty });
    }
  });

  it('are found by JSON pointer in JSON', () => {
    const seen: string[] = [];
    rewriteStrings('json', '{"a/b": ["x", {"~": "y"}], "n": 1}', 'main', (text, pointer) => {
      seen.push(`${pointer}=${text}`);
      return text;
    });
    expect(seen).toEqual(['/a~1b/0=x', '/a~1b/1/~0=y']);
  });
});
