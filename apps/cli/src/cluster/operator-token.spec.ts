import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterDirectory } from './cluster-directory.js';
import { followOperatorToken, operatorHashIn, withOwnHash } from './operator-token.js';

let directory: ClusterDirectory;
beforeEach(() => void (directory = new ClusterDirectory(mkdtempSync(join(tmpdir(), 'corral-token-')))));
afterEach(() => rmSync(directory.path, { recursive: true }));

it.each<[string, string[], string[], string, string[]]>([
  ['the first host of an upgraded cluster stores its token', [], [], 'a', ['a']],
  ['a new token in the file of a host replaces the old one', ['a'], ['a'], 'b', ['a', 'b']],
  ['a removal from that file revokes the token', ['a'], ['a'], '', ['a', '']],
  ['an old copy of the file brings no token back', ['a', 'b'], ['a', 'b'], 'a', ['a', 'b']],
  ['a host from an old directory changes nothing', ['b'], [], 'a', ['b']],
  ['a host that has missed the new token does not revoke it', ['a', '', 'b'], ['a', ''], '', ['a', '', 'b']],
])('%s', (_name, stored, known, own, expected) => {
  expect(withOwnHash(stored, known, own)).toEqual(expected);
});

it('changes, removes and adds the entry of the operator, and nothing else', () => {
  directory.write('tokens.yaml', '# Ours\ntokens:\n  - { name: ci, sha256: c }\n  - { name: operator, sha256: a }\n');
  for (const hash of ['b', '', 'd']) {
    followOperatorToken(directory, ['a', hash]);
    expect([operatorHashIn(directory), directory.read('tokens.yaml')]).toEqual([
      hash,
      expect.stringMatching(/# Ours[^]*name: ci, sha256: c/),
    ]);
  }
});

it.each(['', 'tokens: [', 'tok'])('takes the half-written file %j for no revocation, and leaves it', (text) => {
  directory.write('tokens.yaml', text);
  followOperatorToken(directory, ['a']);
  expect([operatorHashIn(directory), directory.read('tokens.yaml')]).toEqual([undefined, text]);
});
