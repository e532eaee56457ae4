import { expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rememberedName } from './file-name.js';

it('tells files of one name apart, and names a file alike in every checkout', () => {
  const root = mkdtempSync(join(tmpdir(), 'corral-file-name-'));
  const names = (): string[] => ['common', 'web'].map((folder) => rememberedName(join(root, folder, '.env')));
  try {
    for (const folder of ['common', 'web']) mkdirSync(join(root, folder));
    expect(new Set(names()).size).toBe(2);
    execFileSync('git', ['init', '--quiet', root]);
    expect(names()).toEqual(['common/.env', 'web/.env']);
  } finally {
    rmSync(root, { recursive: true });
  }
});
