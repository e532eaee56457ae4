import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { readEnsembleSecret } from './ensemble-secret.js';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-secret-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function secretOf(text: string): ReturnType<typeof readEnsembleSecret> {
  const file = join(directory, 'secret');
  writeFileSync(file, text);
  return readEnsembleSecret({ ensembleSecretFile: file, ensembleSecretRequired: true });
}

it('gives all members the same keys, and each purpose its own', () => {
  const one = secretOf('s'.repeat(32));
  const other = secretOf(`${'s'.repeat(32)}\n`);
  expect(one?.keyFor('a')).toEqual(other?.keyFor('a'));
  expect(one?.keyFor('a')).not.toEqual(one?.keyFor('b'));
  expect(secretOf('t'.repeat(32))?.keyFor('a')).not.toEqual(one?.keyFor('a'));
});

it('refuses a short secret and a missing file, and says what would be right', () => {
  expect(() => secretOf('short')).toThrow(/5 characters; allowed: 32 or more/);
  const missing = { ensembleSecretFile: join(directory, 'missing'), ensembleSecretRequired: true };
  expect(() => readEnsembleSecret(missing)).toThrow(/failed to read the ensemble secret: .*missing/);
});
