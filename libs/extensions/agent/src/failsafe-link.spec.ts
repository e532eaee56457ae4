import { createHmac } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { FailsafeLink } from './failsafe-link.js';

const link = new FailsafeLink('127.0.0.1:1', { group: 'db', id: 'b', secret: 'right' });

function answer(secret: string, change: object = {}, kind = 'request'): string | number {
  const message = { group: 'db', to: 'b', id: 'a', timeline: 2, durationMs: 100, nonce: 'n', ...change };
  const text = Buffer.from(JSON.stringify(message)).toString('base64url');
  return link.answer(
    text,
    createHmac('sha256', secret).update(`${kind} ${text}`).digest('hex'),
    ({ timeline }) => timeline === 2,
  );
}

it('promises only to a signed request for this candidate, with a signature that fits no other request', () => {
  expect(answer('right')).toMatch(/^[\da-f]{64}$/);
  expect(answer('right', { nonce: 'other' })).not.toBe(answer('right'));
  expect([answer('wrong'), answer('right', {}, 'promise'), link.answer(undefined, undefined, () => true)]).toEqual([
    401, 401, 401,
  ]);
  expect([{ to: 'c' }, { group: 'other' }, { timeline: 1 }].map((change) => answer('right', change))).toEqual([
    409, 409, 409,
  ]);
});
