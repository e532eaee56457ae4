import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { createEndpoints } from './endpoints.js';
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

it('without a secret, exchanges a promise only between the keys that the record has', async () => {
  const keys = new Map<string, string | undefined>();
  const linkOf = (id: string): FailsafeLink =>
    new FailsafeLink('', { group: 'db', id, keyOf: (each) => keys.get(each) });
  const [primary, standby] = [linkOf('a'), linkOf('b')];
  const server = createEndpoints({ group: 'db', failsafe: standby, confirm: () => true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const peer = { id: 'b', address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const ask = (a: string | undefined, b: string | undefined): Promise<boolean> => {
    keys.set('a', a).set('b', b);
    return primary.ask(peer, { id: 'a', timeline: 2, durationMs: 100 }, new AbortController().signal);
  };
  try {
    const other = linkOf('c').key;
    expect(await ask(primary.key, standby.key)).toBe(true);
    expect([await ask(other, standby.key), await ask(primary.key, other)]).toEqual([false, false]);
    expect([await ask(undefined, standby.key), await ask(primary.key, 'damaged')]).toEqual([false, false]);
  } finally {
    server.close().closeAllConnections();
  }
});
