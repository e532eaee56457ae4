import { expect, it } from '@jest/globals';
import { editProperties, removeValues } from './remove-values.js';

it('removes a value and the maps that it leaves empty, and keeps comments and spellings', () => {
  const yaml = '# rates\nrate: 1.10 # net\ndb:\n  host: a\nhosts: [a, b]\n';
  expect(removeValues(yaml, new Set(['db.host', 'hosts[0]', 'hosts[1]']), 'yaml')).toBe('# rates\nrate: 1.10 # net\n');
});

it.each([
  ['an item that others follow', 'hosts: [a, b]', 'hosts[0]'],
  ['a value that another refers to', 'a: &one 1\nb: *one', 'a'],
])('refuses %s', (_what, content, name) => {
  expect(() => removeValues(content, new Set([name]), 'yaml')).toThrow(RangeError);
});

it('edits lines of properties that are continued, repeated or last', () => {
  const edits = new Map([
    ['a', undefined],
    ['b', ' 2'],
    ['d', '4'],
  ]);
  expect(editProperties('# keep\r\na=1\\\r\n  1\r\nb\r\na: 3\nc=3', edits)).toBe('# keep\r\nb=\\ 2\nc=3\nd=4\n');
});
