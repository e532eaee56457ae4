import { expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RestoredEpoch } from './restore-data-directory.js';

it('knows the restores of the other backups in its directory', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-epoch-'));
  const [older, newer] = ['a.backup', 'b.backup'].map((name) => {
    writeFileSync(join(directory, name), '');
    return new RestoredEpoch(join(directory, name));
  });
  expect(older!.read()).toBe(0);
  older!.write(5);
  newer!.write(7);
  expect(older!.read()).toBe(7);
  rmSync(directory, { recursive: true });
});
