import { expect, it } from '@jest/globals';
import { encodeRecord } from '@corral/primitives';
import { type RevokedTokens, withoutRevokedTokens } from './revoked-tokens.js';

const data = Buffer.from(encodeRecord({ tokens: [{ name: 'ann' }, { name: 'pricing' }] }));
const ZNODES = ['/corral/tokens', '/staging/corral/tokens', '/tokens'].map((path) => ({ path, data, version: 3 }));

const leftAfter = (revoked: RevokedTokens): unknown =>
  withoutRevokedTokens(ZNODES, revoked).map((each) => [each.path, String(each.data).match(/ann|pricing/g)]);

it('names the tokens that would come back, and refuses a misspelt answer', () => {
  expect(() => leftAfter(undefined)).toThrow(/the tokens ann, pricing.*--revoked none/);
  expect(() => leftAfter(['anne'])).toThrow('--revoked names anne');
});

it('leaves out the revoked tokens in every root', () => {
  expect(leftAfter(['ann'])).toEqual([
    ['/corral/tokens', ['pricing']],
    ['/staging/corral/tokens', ['pricing']],
  ]);
  expect(leftAfter('all')).toEqual([
    ['/corral/tokens', null],
    ['/staging/corral/tokens', null],
  ]);
});

it('asks nothing about a backup without tokens, and changes nothing if none was revoked', () => {
  expect(withoutRevokedTokens(ZNODES.slice(2), undefined)).toEqual([]);
  expect(leftAfter(['none'])).toEqual([]);
});
