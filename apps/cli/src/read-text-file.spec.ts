import { expect, it } from '@jest/globals';
import { readTextFile } from './read-text-file.js';

it('reads UTF-16 only if its byte order mark says so', () => {
  const marked = (): Buffer => Buffer.from('\ufeffa: ß😀', 'utf16le');
  expect([marked(), marked().swap16()].map((bytes) => readTextFile('a', bytes))).toEqual(['a: ß😀', 'a: ß😀']);
  expect(() => readTextFile('a', Buffer.from('a: 1', 'utf16le'))).toThrow('is not UTF-8');
});
