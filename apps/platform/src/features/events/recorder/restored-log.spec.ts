import { zxidOf } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { idsToSkip } from './log-writer.js';

const BACKUP = { zxid: zxidOf(7, 100), atMs: 5000 };

it('leaves out no id after elections', () => {
  expect(idsToSkip(BACKUP, zxidOf(900, 1), 9000)).toBe(0);
});

it('leaves out more ids at a second restore of a backup than the first can have used', () => {
  const [first, second] = [idsToSkip(BACKUP, zxidOf(1007, 1), 9000), idsToSkip(BACKUP, zxidOf(2007, 1), 69_000)];
  expect(first).toBeGreaterThan(1_000_000);
  expect(second - first).toBe(60_000);
});
