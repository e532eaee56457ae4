import { expect, it } from '@jest/globals';
import { isAllLocal } from './own-address.js';

// The resolver turns 0x7f000101 into 127.0.1.1, as Debian's does with the machine's own name.
it.each([
  ['http://localhost:8181', true],
  ['http://0x7f000101:8181', true],
  ['http://0x7f000101:8181,http://192.0.2.1:8181', false],
])('takes Corral at %s for a single machine: %s', async (url, expected) => {
  expect(await isAllLocal({ url })).toBe(expected);
});
