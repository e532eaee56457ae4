import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterDirectory } from './cluster-directory.js';
import { followOperatorToken, listedHashIn } from './operator-token.js';

let directory: ClusterDirectory;
beforeEach(() => void (directory = new ClusterDirectory(mkdtempSync(join(tmpdir(), 'corral-token-')))));
afterEach(() => rmSync(directory.path, { recursive: true }));

it.each<[string, string | undefined, string[], string[], string | undefined]>([
  ['takes a new token', 'a', ['a', 'b'], [], 'b'],
  ['takes a new token in place of one that was set by hand', 'x', ['a', 'b'], [], 'b'],
  ['takes a new token although it has none', undefined, ['a', 'b'], [], 'b'],
  ['loses a revoked token that an old copy has brought back', 'a', ['a', 'b'], ['a', 'b'], 'b'],
  ['keeps a token that was set by hand afterwards', 'x', ['a', 'b'], ['a', 'b'], 'x'],
  ['stays without a token that was removed by hand', undefined, ['a', 'b'], ['a', 'b'], undefined],
  ['is left alone before the first rotation', 'x', [], [], 'x'],
])('a token file %s, and keeps its other entries', (_name, own, hashes, known, expected) => {
  const entry = own === undefined ? '' : `  - { name: operator, sha256: ${own} }\n`;
  directory.write('tokens.yaml', `# Ours\ntokens:\n  - { name: ci, sha256: c }\n${entry}`);
  followOperatorToken(directory, hashes, known);
  expect([listedHashIn(directory), directory.read('tokens.yaml')]).toEqual([
    expected,
    expect.stringMatching(/# Ours[^]*name: ci, sha256: c/),
  ]);
});

it('does not overwrite an invalid file', () => {
  directory.write('tokens.yaml', 'tokens: [');
  expect(() => followOperatorToken(directory, ['a'], [])).toThrow('is invalid');
});
