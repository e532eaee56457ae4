import { expect, it } from '@jest/globals';
import { parseContent } from '../formats/parse.js';
import { editText } from './edit-text.js';
import { editProperties } from './properties-edits.js';

const remove = (content: string, ...names: string[]): string =>
  editText(
    'yaml',
    content,
    names.map((name) => ({ name })),
  ).content;

it('removes a value and the maps that it leaves empty, and keeps comments and spellings', () => {
  const yaml = '# rates\nrate: 1.10 # net\ndb:\n  host: a\nhosts: [a, b]\n';
  expect(remove(yaml, 'db.host', 'hosts[1]', 'hosts[0]')).toBe('# rates\nrate: 1.10 # net\n');
});

it.each([
  ['an item that others follow', 'hosts: [a, b]', 'hosts[0]'],
  ['a value that another refers to', 'a: &one 1\nb: *one', 'a'],
])('refuses %s', (_what, content, name) => {
  expect(() => remove(content, name)).toThrow(RangeError);
});

it('edits lines of properties that are continued, repeated or last', () => {
  const edits = new Map([
    ['a', undefined],
    ['b', ' 2'],
    ['d', '4'],
  ]);
  expect(editProperties('# keep\r\na=1\\\r\n  1\r\nb\r\na: 3\nc=3', edits)).toBe('# keep\r\nb=\\ 2\r\nc=3\r\nd=4\r\n');
});

it.each([
  '# top\nz: 0\na:\n- 1\n# on b\nb: |+\n  text\n\n# end\nc:\n  d: 1\ne: 1',
  '---\r\nb: |\r\n  text\r\na: 1\r\nc.d: 1\r\nc: {}\r\ne: 1\r\n...\r\n',
  '{\nc: {d: 1}, b: 2, e: 1,\na: 1\n}',
  'x: &x {d: 1}\nc: *x\nab: 1\n"a": 1\nb: "one\n  e: 1"\ne: 1\n',
])('returns the values that the whole edited text has: %j', (before) => {
  for (const name of ['a', 'b', 'c.d', 'c.new', 'e', 'new']) {
    for (const json of ['"x, y"', '"two\\nlines"', '["l"]']) {
      const { content, tree } = editText('yaml', before, [{ name, json }]);
      expect(parseContent('yaml', content, 'main')).toEqual(tree);
    }
  }
});
