import { expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { rememberedName } from './publish.js';

it('tells files of one name apart, and names a file alike in every checkout', () => {
  const root = mkdtempSync(join(tmpdir(), 'corral-file-name-'));
  const names = (): string[] => ['common', 'web'].map((folder) => rememberedName(join(root, folder, '.env')));
  try {
    for (const folder of ['common', 'web']) mkdirSync(join(root, folder));
    expect(new Set(names()).size).toBe(2);
    execFileSync('git', ['init', '--quiet', root]);
    expect(names()).toEqual([`${basename(root)}:common/.env`, `${basename(root)}:web/.env`]);
    for (const url of ['git@example.test:shop/settings.git', 'https://ci:secret@example.test/shop/settings']) {
      execFileSync('git', ['-C', root, 'config', 'remote.origin.url', url]);
      expect(names()).toEqual(['shop/settings:common/.env', 'shop/settings:web/.env']);
    }
  } finally {
    rmSync(root, { recursive: true });
  }
});

it.each(['-', '/dev/stdin', '/dev/fd/63'])('gives the pipe %s no name', (pipe) => {
  expect(rememberedName(pipe)).toBe('-');
});
