import { describe, expect, it } from '@jest/globals';
import { hash32, hash64 } from './text-hash.js';

describe('the hash of 64 bits', () => {
  it.each(['', 'instance-1', '{"zone":"élevé 😀"}'])('of %j has the halves that revisions are made of', (text) => {
    expect(hash64(text)).toEqual([hash32(text), hash32(`high:${text}`)]);
  });
});
