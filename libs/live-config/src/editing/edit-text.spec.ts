import { expect, it } from '@jest/globals';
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
