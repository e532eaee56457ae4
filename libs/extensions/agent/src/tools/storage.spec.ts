import { expect, it } from '@jest/globals';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyCannotStore } from './storage.js';

const MORE_THAN_ANY_DISK = 2 ** 62;

it('names a directory whose disk has too little room', () => {
  expect(whyCannotStore([tmpdir()], 1)).toBeUndefined();
  expect(whyCannotStore([tmpdir()], MORE_THAN_ANY_DISK)).toBe(`the disk of ${tmpdir()} is full`);
});

it('passes over a directory that the agent cannot see, and examines the next', () => {
  const unseen = join(tmpdir(), 'corral-no-such-directory');
  expect(whyCannotStore([unseen], MORE_THAN_ANY_DISK)).toBeUndefined();
  expect(whyCannotStore([unseen, tmpdir()], MORE_THAN_ANY_DISK)).toContain('is full');
});
