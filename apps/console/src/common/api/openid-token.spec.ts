import { expect, it } from '@jest/globals';
import { renewalDelayMs, tokenOf } from './openid-token.js';

const jwt = (claims: object): string => `header.${btoa(JSON.stringify(claims))}.signature`;

it('sends the access token only if it names the audience', () => {
  const sent = (access: string): string => tokenOf({ access_token: access, id_token: 'identity' }, 'corral');
  const mapped = jwt({ aud: ['corral', 'account'] });
  expect([sent(mapped), sent(jwt({ aud: 'account' })), sent('opaque')]).toEqual([mapped, 'identity', 'identity']);
});

it.each([
  ['a minute before its end, whatever the clock says', 300, true, 9_000_000, 240_000],
  ['after half of a short life', 60, true, 1_000_000, 30_000],
  ['by the clock after a reload', 300, false, 1_100_000, 140_000],
  ['at once if it has expired', 300, false, 9_000_000, 0],
])('renews a token %s', (_when, lifetimeS, isNew, nowMs, delayMs) => {
  expect(renewalDelayMs(jwt({ iat: 1000, exp: 1000 + lifetimeS }), { isNew, nowMs })).toBe(delayMs);
});
