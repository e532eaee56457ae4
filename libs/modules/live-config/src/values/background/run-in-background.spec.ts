import { pbkdf2 } from 'node:crypto';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { measureThread } from './run-in-background.js';

it('charges a task no more than one thread can have used, whatever other threads do', async () => {
  const startMs = performance.now();
  const usedMs = measureThread();
  const busy = Array.from({ length: 4 }, () => promisify(pbkdf2)('key', 'salt', 200_000, 64, 'sha512'));
  await Promise.all(busy);
  const chargedMs = usedMs();
  expect(chargedMs).toBeLessThanOrEqual(performance.now() - startMs);
});
