import { describe, expect, it } from '@jest/globals';
import { decodeAck, encodeAck } from '../../records/ack.js';
import { ackName } from '../../records/paths.js';
import type { SubscriberInfo } from '../../records/types.js';
import { answerOf, reportOf } from './acknowledgement.js';

const scope = { namespace: 'shop', application: 'cart' };
const subscriber = (instanceId: string, release: number, failed?: number): SubscriberInfo => ({
  instanceId,
  profiles: [],
  labels: {},
  release,
  defaultsRelease: 0,
  ...(failed === undefined ? {} : { failed: { release: failed, defaultsRelease: 0, error: 'port is taken' } }),
});

describe('acknowledgements', () => {
  it('of a release are those of exactly it; a newer one supersedes it', () => {
    expect(answerOf(subscriber('a', 5), scope, 5)).toBe('acknowledged');
    expect(answerOf(subscriber('a', 6), scope, 5)).toBe('superseded');
    expect(answerOf(subscriber('a', 4), scope, 5)).toBe('lagging');
    expect(answerOf(subscriber('a', 4, 5), scope, 5)).toBe('failed');
    expect(answerOf(subscriber('a', 3, 4), scope, 5)).toBe('lagging');
  });

  it('of the defaults are counted by their own number', () => {
    expect(answerOf({ ...subscriber('a', 9), defaultsRelease: 2 }, { namespace: 'shop' }, 3)).toBe('lagging');
    expect(answerOf({ ...subscriber('a', 0), defaultsRelease: 3 }, { namespace: 'shop' }, 3)).toBe('acknowledged');
  });

  it('are summed up with the names of those that lag or failed, and their errors', () => {
    const all = [subscriber('a', 5), subscriber('b', 4), subscriber('c', 4, 5), subscriber('d', 5)];
    expect(reportOf(scope, 5, all, 0.5)).toEqual({
      summary:
        'release 5 of shop/cart is applied by 2 of 4 subscribers; no answer from b; rejected by c (port is taken); publish a valid release, or roll back to release 4',
      release: 5,
      subscribers: 4,
      acknowledged: 2,
      reached: false,
      lagging: ['b'],
      failed: [{ instanceId: 'c', error: 'port is taken' }],
      rollbackTo: 4,
      laggingCount: 1,
      failedCount: 1,
    });
    const unrejected = all.with(2, subscriber('c', 4));
    expect([0.5, 0.51].map((share) => reportOf(scope, 5, unrejected, share).reached)).toEqual([true, false]);
    expect(reportOf(scope, 5, [], 1)).toMatchObject({ reached: true, subscribers: 0 });
  });

  it('name a bounded number and count all', () => {
    const report = reportOf(
      scope,
      5,
      Array.from({ length: 500 }, (_, i) => subscriber(`i${i}`, 4)),
      1,
    );
    expect([report.lagging.length, report.laggingCount]).toEqual([100, 500]);
    expect(report.summary).toContain('no answer from i0, i1, i2 and 497 more');
  });

  it('are read back from their znode; one that cannot be read says nothing', () => {
    const data = { release: 3, defaultsRelease: 1, labels: { zone: 'eu' }, failed: undefined };
    const name = ackName(['dev', 'eu'], 'cart-1');
    expect(decodeAck(name, Buffer.from(encodeAck(data)))).toMatchObject({
      instanceId: 'cart-1',
      profiles: ['dev', 'eu'],
      release: 3,
    });
    expect(decodeAck(name, Buffer.from('{'))).toMatchObject({ instanceId: 'cart-1', release: 0 });
    const long = encodeAck({ ...data, failed: { release: 4, defaultsRelease: 1, error: 'x'.repeat(5000) } });
    expect(long.length).toBeLessThan(1200);
  });

  const numbers = { release: 4, defaultsRelease: 1 };
  const readBack = (reason: object): unknown =>
    decodeAck('cart-1', Buffer.from(JSON.stringify({ failed: { ...numbers, ...reason } }))).failed;

  it.each([
    ['needs a restart to apply DB_PORT, jwt', { needsRestart: true, waitingKeys: ['DB_PORT', 'jwt'] }],
    ['needs a restart to apply A, and no other replica serves', { needsRestart: true, waitingKeys: ['A'] }],
    ['needs a restart without A in its environment, which wins over the release', { needsRestart: true }],
    ['shop/cart needs the key "b", which is not in the key ring', { keyMissing: true }],
    [
      'a: the key differs from the one that encrypted the value, or the value was moved or changed',
      { keyMissing: true },
    ],
    ['port must be a number', {}],
  ])('get their fields from the text in the format of 0.6.0: %s', (error, fields) => {
    expect(readBack({ error })).toEqual({ ...numbers, error, ...fields });
  });

  it('carry the wait for a restart in fields, whatever their text, and drop names that are no texts', () => {
    const failed = { ...numbers, error: 'later', needsRestart: true, waitingKeys: ['a, b'] };
    const ack = decodeAck('cart-1', Buffer.from(encodeAck({ release: 3, defaultsRelease: 1, labels: {}, failed })));
    expect(ack.failed).toEqual(failed);
    expect(reportOf(scope, 4, [ack], 1).summary).toMatch(/; cart-1 later$/);
    expect(readBack({ ...failed, waitingKeys: [7] })).toEqual({ ...failed, waitingKeys: undefined });
  });
});
