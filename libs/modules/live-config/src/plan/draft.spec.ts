import { expect, it } from '@jest/globals';
import { type DocumentEntry, EMPTY_RECORD } from '../records/record.js';
import { applyChanges, type PreparedChange } from './draft.js';

const entryOf = (name: string, mebibytes: number): DocumentEntry => ({
  name,
  format: 'json',
  encrypted: false,
  content: { hash: name, sizeBytes: mebibytes * 2 ** 20, encoding: 'plain', parts: 1 },
});
const change = (stored: number[], name: string, mebibytes: number) => () => {
  const entry = entryOf(name, mebibytes);
  const documents = stored.map((size, i) => entryOf(`d${i}`, size));
  return applyChanges({ ...EMPTY_RECORD, documents }, [
    { id: name, entry, content: { ref: entry.content } } as PreparedChange,
  ]);
};

it('limits the size of all documents of a scope, and lets a larger one be edited', () => {
  expect(change([8], 'new', 8)().documents).toHaveLength(2);
  expect(change([8, 8], 'new', 1)).toThrow('size of all documents');
  expect(change([8, 8, 7], 'd2', 7)().documents).toHaveLength(3);
  expect(change([8, 8, 7], 'main', 1 / 1024)().documents).toHaveLength(4);
  expect(change([8, 8, 7], 'd2', 8)).toThrow('size of all documents');
});
